/// The servers of the temporary cluster, and the definitions that it shares with the launcher. Not
/// an API for applications.
@NullMarked
package io.kvasir.embedded.internal;

import org.jspecify.annotations.NullMarked;
