/// The deterministic simulations of `verify --simulate`: their workloads, faults and checkers. Each
/// seed determines one run.
@NullMarked
package io.kvasir.chaos.simulation;

import org.jspecify.annotations.NullMarked;
