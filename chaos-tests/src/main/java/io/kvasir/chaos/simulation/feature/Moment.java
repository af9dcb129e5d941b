package io.kvasir.chaos.simulation.feature;

/// A point in a run.
///
/// @param nanos the time of the simulation, which orders events
/// @param ms the true time since 1970, which also includes the jumps of all clocks
record Moment(long nanos, long ms) {}
