/// The simulated world with all features: its tables, and the workload and checkers of each
/// feature. Everything random comes from the run's seed.
@NullMarked
package io.kvasir.chaos.simulation.feature;

import org.jspecify.annotations.NullMarked;
