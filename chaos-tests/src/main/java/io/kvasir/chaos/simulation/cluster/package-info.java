/// The simulator: real storage nodes on testkit's simulated log, with in-memory disks, a network
/// for routers' calls, and the loop that injects faults. It knows no workload.
@NullMarked
package io.kvasir.chaos.simulation.cluster;

import org.jspecify.annotations.NullMarked;
