/// `kvasir stream run` and `stream failed`, and the encoding of their events, which is the
/// router's.
@NullMarked
package io.kvasir.cli.trigger;

import org.jspecify.annotations.NullMarked;
