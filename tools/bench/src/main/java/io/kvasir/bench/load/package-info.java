/// Load generators and their statistics. Each generator answers another question:
///
/// - `ClosedLoop`: what is the highest throughput? A fixed number of callers block on their calls.
/// - `OpenLoop`: what do requests suffer beside other work? Blocking calls start at even intervals.
/// - `PoissonLoad`: what latency do independent users see? Operations arrive at random, and start
///   without a thread of their own, whose wake-up would be part of the latency.
/// - `Flood`: what happens under overload? It sends prepared requests without a client library, so
///   that it can offer more than the cluster accepts on the same cores.
@NullMarked
package io.kvasir.bench.load;

import org.jspecify.annotations.NullMarked;
