/// The `user` command, which edits and queries the users of a cluster or of a users file.
@NullMarked
package io.kvasir.cli.user;

import org.jspecify.annotations.NullMarked;
