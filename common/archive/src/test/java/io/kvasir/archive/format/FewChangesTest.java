package io.kvasir.archive.format;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import io.kvasir.archive.store.MemoryObjectStore;
import io.kvasir.proto.internal.v1.ArchiveFile;
import io.kvasir.proto.internal.v1.ArchiveRecord;
import io.kvasir.proto.internal.v1.RecoveryManifest;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FewChangesTest {

    private static final int OBJECTS = 5;

    private final MemoryObjectStore objects = new MemoryObjectStore();
    private final TableArchive table =
            new TableArchive(new BackupStore(objects, ArchiveKeys.NONE), "id");
    private final RandomGenerator random = new Random(1);

    /// Half of the hashes are negative as signed numbers.
    private static ArchiveRecord record(int hash, long version, String item) {
        return ArchiveRecord.newBuilder()
                .setKey(
                        ByteString.copyFrom(Longs.toByteArray((long) hash << 61))
                                .concat(ByteString.copyFromUtf8("key")))
                .setVersion(version)
                .setItem(ByteString.copyFromUtf8(item))
                .build();
    }

    private static String shown(ItemChange change) {
        return change.oldItem().orElse(ByteString.EMPTY).toStringUtf8()
                + ">"
                + change.newItem().orElse(ByteString.EMPTY).toStringUtf8();
    }

    @Test
    void readsOnlyTheObjectsOfABaseThatHoldChangedKeys() throws IOException {
        DataWriter base = table.writer(10, List.of(), random);
        for (int hash = 0; hash < OBJECTS; hash++) {
            base.add(record(hash, 0, "old" + hash));
            base.flush();
        }
        List<ArchiveFile> files = base.flush();
        table.commit(
                new Span(Span.Kind.BASE, 10, 11),
                RecoveryManifest.newBuilder().addAllFiles(files).build());
        DataWriter log = table.writer(30, List.of(), random);
        IntStream.of(5, 4, 1).forEach(hash -> log.add(record(hash, 20, "new")));
        table.commit(
                new Span(Span.Kind.LOG, 5, 30),
                RecoveryManifest.newBuilder().addAllFiles(log.flush()).build());
        for (int unneeded : List.of(0, 2, 3)) {
            objects.delete(files.get(unneeded).getName());
        }

        try (Cursor<ItemChange> changes = table.changes(15, 30, KeySelection.ALL)) {
            assertThat(Lists.newArrayList(changes))
                    .map(FewChangesTest::shown)
                    .containsExactly("old1>new", "old4>new", ">new");
        }
    }

    @Test
    void pairsTheItemsOfTwoStates() {
        List<ArchiveRecord> before =
                List.of(record(0, 0, "a"), record(2, 0, "b"), record(7, 0, "c"));
        List<ArchiveRecord> after = List.of(record(2, 0, "B"), record(4, 0, "D"));
        assertThat(Lists.newArrayList(ItemChange.between(before.iterator(), after.iterator())))
                .map(FewChangesTest::shown)
                .containsExactly("a>", "b>B", ">D", "c>");
    }
}
