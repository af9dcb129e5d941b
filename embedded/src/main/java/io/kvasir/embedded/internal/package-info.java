/// Definitions that the temporary cluster shares with the launcher. Not an API for applications.
@NullMarked
package io.kvasir.embedded.internal;

import org.jspecify.annotations.NullMarked;
