package io.kvasir.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.ListenableFuture;
import io.kvasir.model.Bytes;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.replica.SplitSteps;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.KeysRead;
import io.kvasir.proto.internal.v1.ReadRequest;
import io.kvasir.proto.internal.v1.ReadResponse;
import io.kvasir.proto.internal.v1.StorageGrpc;
import io.kvasir.proto.v1.Consistency;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests of requests that arrive while a split's child is being created. If rejected, they would
/// retry with growing backoff.
class AwaitedChildIT {
    private static final PartitionId PARENT = new PartitionId(7);
    private static final PartitionId CHILD = new PartitionId(8);
    private static final String[] ALL = {"n1", "n2", "n3"};

    @TempDir Path directory;
    private TestNodes nodes;
    private final Map<String, HeldSplit> splits = new TreeMap<>();

    @BeforeEach
    void start() {
        nodes = new TestNodes(directory, Duration.ofSeconds(3));
        for (String name : ALL) {
            HeldSplit split = new HeldSplit(SplitSteps.Step.SEEDED);
            splits.put(name, split);
            nodes.start(name, StorageNode.Hooks.NONE.withSplitSteps(split).withLosesMemory(true));
        }
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    @Test
    void waitsForChildBeingCreatedAndItsLeader() throws Exception {
        nodes.bootstrap(PARENT, ALL);
        String leader = nodes.leader(PARENT);
        // All of them: two would elect a leader of their own.
        splits.values().forEach(HeldSplit::hold);
        nodes.split(PARENT, CHILD, Bytes.utf8("m"), ALL);
        splits.values().forEach(HeldSplit::awaitReached);
        ListenableFuture<ReadResponse> early =
                StorageGrpc.newFutureStub(nodes.stub(leader).getChannel())
                        .read(strongRead(CHILD, 1, "x"));
        // Same connection, so the previous request has arrived when this one returns.
        ReadResponse other = nodes.stub(leader).read(strongRead(PARENT, 2, "a"));
        assertThat(other.hasError()).as("the parent serves meanwhile: %s", other).isFalse();
        splits.values().forEach(HeldSplit::release);
        splits.values().forEach(HeldSplit::goOn);
        ReadResponse response = early.get(1, TimeUnit.MINUTES);
        assertThat(response.hasError()).as("%s", response).isFalse();
    }

    private static ReadRequest strongRead(PartitionId partition, long epoch, String key) {
        return ReadRequest.newBuilder()
                .setPartition(TestNodes.reference(partition, epoch))
                .setConsistency(Consistency.STRONG)
                .setKeys(
                        KeysRead.newBuilder()
                                .addAllKeys(List.of(ItemCodec.toWire(Bytes.utf8(key)))))
                .build();
    }
}
