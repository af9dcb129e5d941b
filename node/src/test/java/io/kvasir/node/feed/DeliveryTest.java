package io.kvasir.node.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.Partition;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.feed.Delivery.PartitionResult;
import io.kvasir.node.feed.IndexPartitions.StepResult;
import io.kvasir.node.partition.FeedSession;
import io.kvasir.node.partition.command.FeedStep;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class DeliveryTest {
    private static final Bytes FIRST = Bytes.utf8("b");
    private static final Bytes SECOND = Bytes.utf8("m");
    private static final Partition BEFORE_MERGE =
            partition(new Epoch(1), new KeyRange(Bytes.EMPTY, SECOND));
    private static final Partition MERGED = partition(new Epoch(2), KeyRange.ALL);

    private static Partition partition(Epoch epoch, KeyRange range) {
        return new Partition(new PartitionId(7), epoch, range, List.of(), Optional.empty());
    }

    @Test
    void sendsOnlyKeysWithinReportedRange() {
        List<Bytes> unaccounted = new ArrayList<>(List.of(FIRST, SECOND));
        IndexPartitions mergedMeanwhile =
                new IndexPartitions() {
                    @Override
                    public Optional<Partition> at(Bytes key) {
                        return Optional.of(key.equals(FIRST) ? BEFORE_MERGE : MERGED);
                    }

                    @Override
                    public CompletableFuture<StepResult> send(Partition partition, FeedStep step) {
                        assertThat(step.keys()).allMatch(partition.range()::contains);
                        return CompletableFuture.completedFuture(
                                partition.equals(MERGED)
                                        ? StepResult.FAILED
                                        : StepResult.REDIRECTED);
                    }
                };
        Delivery delivery =
                new Delivery(
                        mergedMeanwhile,
                        KeyspaceId.ofCounter(2),
                        new FeedSession(KeyRange.ALL, 1),
                        () -> 0);

        List<PartitionResult> results = delivery.delete(List.of(FIRST, SECOND)).join();

        results.forEach(each -> unaccounted.removeIf(each.keys()::contains));
        assertThat(unaccounted).isEmpty();
    }
}
