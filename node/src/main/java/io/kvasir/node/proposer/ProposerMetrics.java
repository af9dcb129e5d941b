package io.kvasir.node.proposer;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;

/// The metrics shared by all proposers of a node.
public final class ProposerMetrics {
    final DistributionSummary batchOperations;
    final DistributionSummary entryBytes;
    final Timer commit;
    final Counter repeated;
    final Counter rejectedFull;
    final Counter expired;
    final Counter prefetched;
    final Counter elections;

    public ProposerMetrics(MeterRegistry registry) {
        elections =
                Counter.builder("kvasir.raft.elections")
                        .description("Elections won here, including leadership transfers")
                        .register(registry);
        batchOperations =
                DistributionSummary.builder("kvasir.proposer.batch.operations")
                        .description("Operations in one entry")
                        .serviceLevelObjectives(1, 2, 4, 8, 16, 32, 64, 128, 256)
                        .register(registry);
        entryBytes =
                DistributionSummary.builder("kvasir.proposer.entry.bytes")
                        .description("Encoded size of an entry")
                        .serviceLevelObjectives(256, 1024, 4096, 16_384, 65_536, 262_144, 1_048_576)
                        .register(registry);
        commit =
                Timer.builder("kvasir.proposer.commit")
                        .description("Time from proposing an entry to applying it on the leader")
                        .publishPercentileHistogram()
                        .register(registry);
        repeated =
                Counter.builder("kvasir.proposer.evaluated.again")
                        .description("Operations of entries that took no effect, evaluated again")
                        .register(registry);
        rejectedFull =
                Counter.builder("kvasir.proposer.queue.full")
                        .description("Operations rejected because a partition's queue was full")
                        .register(registry);
        prefetched =
                Counter.builder("kvasir.proposer.prefetched")
                        .description("Operations that waited for records that were not cached")
                        .register(registry);
        expired =
                Counter.builder("kvasir.proposer.expired")
                        .description("Operations dropped because their deadline had passed")
                        .register(registry);
    }
}
