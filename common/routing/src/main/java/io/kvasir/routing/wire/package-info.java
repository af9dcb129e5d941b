/// The methods of the public data protocol, and the conversion between their messages and the data
/// plane's types. It does no I/O of its own.
@NullMarked
package io.kvasir.routing.wire;

import org.jspecify.annotations.NullMarked;
