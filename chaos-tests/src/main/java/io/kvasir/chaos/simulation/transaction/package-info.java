/// The simulations of transactions and backups: the real coordinators, recoveries and backup jobs
/// on simulated nodes. Routers die between any two steps.
@NullMarked
package io.kvasir.chaos.simulation.transaction;

import org.jspecify.annotations.NullMarked;
