package io.kvasir.jobs.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Deadline;
import io.kvasir.archive.format.ArchiveKeys;
import io.kvasir.archive.format.BackupStore;
import io.kvasir.archive.store.MemoryObjectStore;
import io.kvasir.archive.store.ObjectStore;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.proto.internal.v1.ArchiveFile;
import io.kvasir.proto.internal.v1.CaptureTarget;
import io.kvasir.proto.internal.v1.ItemRecord;
import io.kvasir.proto.internal.v1.LoadOutcome;
import io.kvasir.proto.internal.v1.LogCopy;
import io.kvasir.proto.internal.v1.LogRecord;
import io.kvasir.proto.internal.v1.RewindFence;
import io.kvasir.routing.bulk.BulkStorage;
import io.kvasir.routing.bulk.Cut;
import io.kvasir.routing.bulk.LogPage;
import io.kvasir.routing.bulk.LogRead;
import io.kvasir.routing.bulk.Rewound;
import io.kvasir.routing.bulk.ScanPage;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RangeCopierTest {
    private static final int CHANGES = 10;

    private final ObjectStore objects = new MemoryObjectStore();
    private LogCopy checkpoint =
            LogCopy.newBuilder()
                    .setTo(CHANGES)
                    .setPositionMax(CHANGES)
                    .addReads(RangeCopier.read(GlobalKey.keyspaceRange(new KeyspaceId(1)), 0))
                    .build();

    @Test
    void catchUpKeepsItsProgressAcrossFailures() throws IOException {
        BackupStore oneChangePerObject = new BackupStore(objects, ArchiveKeys.NONE, 1);
        var context =
                new BackupContext(
                        null,
                        new FlakyLog(),
                        null,
                        new TreeMap<>(Map.of("main", oneChangePerObject)),
                        new Random(1),
                        Duration.ZERO,
                        _ -> 1);
        var copier =
                new RangeCopier(
                        context, CaptureTarget.newBuilder().setTableId("t").build(), () -> null);

        for (int attempt = 0; attempt < 3; attempt++) {
            assertThatThrownBy(() -> copier.copy(checkpoint, copy -> checkpoint = copy))
                    .hasMessageContaining("outage");
        }
        LogCopy complete = copier.copy(checkpoint, _ -> {});

        assertThat(complete.getFilesList())
                .map(ArchiveFile::getVersionMax)
                .containsExactlyElementsOf(LongStream.rangeClosed(1, CHANGES).boxed().toList());
        assertThat(objects.list("")).hasSize(CHANGES);
    }

    /// A log with one change per page, of which every fourth read fails.
    private static final class FlakyLog implements BulkStorage {
        private int reads;

        @Override
        public List<Cut> mark(KeyRange range, long version, long confirmed, Deadline deadline) {
            throw new AssertionError();
        }

        @Override
        public Map<KeyspaceId, Long> cutIdle(
                Map<KeyspaceId, Long> positions, boolean areMarkers, Deadline deadline) {
            throw new AssertionError();
        }

        @Override
        public Set<KeyspaceId> awaitChanges(
                Map<KeyspaceId, Long> positions, Duration waitMax, Deadline deadline) {
            throw new AssertionError();
        }

        @Override
        public LogPage readLog(LogRead read, Deadline deadline) {
            if (++reads % 4 == 0) {
                throw new RequestFailedException(ErrorCode.UNAVAILABLE, "outage");
            }
            long version = read.after() + 1;
            LogRecord.Builder change = LogRecord.newBuilder().setCommit(version);
            change.getStateBuilder().setKey(ByteString.copyFromUtf8("a key with a hash"));
            return new LogPage(read.range(), List.of(change.build()), version, version < CHANGES);
        }

        @Override
        public List<Cut> cut(
                KeyRange range, long closedMin, long rulesVersionMin, Deadline deadline) {
            throw new AssertionError();
        }

        @Override
        public ScanPage scan(KeyRange range, long above, boolean tombstones, Deadline deadline) {
            throw new AssertionError();
        }

        @Override
        public Rewound rewind(RewindFence fence, List<ItemRecord> records, Deadline deadline) {
            throw new UnsupportedOperationException();
        }

        @Override
        public int fill(List<ItemRecord> records, Deadline deadline) {
            throw new AssertionError();
        }

        @Override
        public List<LoadOutcome> replicate(
                long generation, List<ItemRecord> records, Deadline deadline) {
            throw new AssertionError();
        }
    }
}
