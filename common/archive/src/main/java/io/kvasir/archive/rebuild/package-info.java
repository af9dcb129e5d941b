/// Decides the next step of `kvasir backup rebuild`. Pure: an observation in, a step out; no clock,
/// no I/O.
@NullMarked
package io.kvasir.archive.rebuild;

import org.jspecify.annotations.NullMarked;
