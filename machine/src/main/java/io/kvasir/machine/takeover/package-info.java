/// Decides what `kvasir machine take-over` gives up, and which step comes next. Pure: observations
/// in, a plan or a step out; no clock, no I/O.
@NullMarked
package io.kvasir.machine.takeover;

import org.jspecify.annotations.NullMarked;
