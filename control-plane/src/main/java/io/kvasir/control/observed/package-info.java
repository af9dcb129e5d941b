/// The latest node reports and the liveness derived from them. Pure: the leader's clock is an
/// argument, and nothing here survives a leader change.
@NullMarked
package io.kvasir.control.observed;

import org.jspecify.annotations.NullMarked;
