/// Client-side checks that secondary indexes match their tables. Uses only the public client API.
@NullMarked
package io.kvasir.cli.index;

import org.jspecify.annotations.NullMarked;
