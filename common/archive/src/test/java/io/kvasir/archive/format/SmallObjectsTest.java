package io.kvasir.archive.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.common.collect.ImmutableList;
import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import io.kvasir.archive.store.MemoryObjectStore;
import io.kvasir.archive.store.ObjectStore;
import io.kvasir.proto.internal.v1.ArchiveFile;
import io.kvasir.proto.internal.v1.ArchiveRecord;
import io.kvasir.proto.internal.v1.RecoveryManifest;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The reads and the merge of a log that has an object for each change.
class SmallObjectsTest {
    private static final Span MERGED = new Span(Span.Kind.LOG, 1, 20);

    private final MemoryObjectStore objects = new MemoryObjectStore();
    private final BackupStore store = new BackupStore(objects, ArchiveKeys.NONE);
    private final TableArchive table = new TableArchive(store, "id");
    private final Random random = new Random(1);

    @BeforeEach
    void archive() {
        table.register("");
        table.commit(new Span(Span.Kind.BASE, 1, 1), RecoveryManifest.getDefaultInstance());
        commit(MERGED);
        LongStream.range(20, 30).forEach(from -> commit(new Span(Span.Kind.LOG, from, from + 1)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"/data/", "/manifests/log-"})
    void aRestoreReadsConcurrently(String kind) {
        CountDownLatch reads = new CountDownLatch(8);
        BackupStore slow =
                observed(key -> {
                    if (key.contains(kind)) {
                        reads.countDown();
                        assertThat(
                                        Uninterruptibles.awaitUninterruptibly(
                                                reads, Duration.ofSeconds(30)))
                                .as("8 reads at once")
                                .isTrue();
                    }
                });

        assertThat(items(new TableArchive(slow.with(new ReadAhead(32)), "id"), 30))
                .isEqualTo(items(table, 30))
                .isNotEmpty();
    }

    @Test
    void aMergeKeepsEveryVersionWhereverItCrashes() {
        List<List<ArchiveRecord>> before = history(table);
        for (int writes = 0; writes <= 2; writes++) {
            AtomicInteger left = new AtomicInteger(writes);
            BackupStore crashing =
                    store.guardedBy(() -> assertThat(left.getAndDecrement()).isPositive());
            Throwable crash =
                    catchThrowable(() ->
                            new TableArchive(crashing, "id").mergeSmallObjects(MERGED, random));

            assertThat(crash == null).isEqualTo(writes == 2);
            assertThat(history(table)).isEqualTo(before);
            assertThat(ArchiveVerifier.verify(store, Optional.empty(), _ -> {}).problems())
                    .isEmpty();
        }
        // The large object is left as it is.
        assertThat(table.manifest(MERGED).getFilesList())
                .map(ArchiveFile::getRecords)
                .containsExactly(1L, 18L);

        assertThat(table.collectGarbage(31, 0, false)).isEqualTo(TableArchive.Remains.NOTHING);
        assertThat(objects.list("recovery/")).isEmpty();
    }

    @Test
    void aRunningRestoreAndAStaleWorkerStillFindTheSmallObjects() {
        List<List<ArchiveRecord>> before = history(table);
        RecoveryManifest stale = table.manifest(MERGED);
        BackupStore overtaken =
                observed(key -> {
                    if (key.contains("/data/")) {
                        table.mergeSmallObjects(MERGED, random);
                        var _ = table.collectGarbage(1, 0, true);
                    }
                });
        assertThat(items(new TableArchive(overtaken, "id"), 30)).isEqualTo(before.getLast());
        assertThat(table.manifest(MERGED)).isNotEqualTo(stale);

        table.commit(MERGED, stale);
        assertThat(history(table)).isEqualTo(before);
    }

    @Test
    void aMergeDoesNotHideALostObject() {
        RecoveryManifest before = table.manifest(MERGED);
        objects.delete(before.getFiles(3).getName());

        assertThat(catchThrowable(() -> table.mergeSmallObjects(MERGED, random)))
                .isInstanceOf(CorruptArchiveException.class);
        assertThat(table.manifest(MERGED)).isEqualTo(before);
    }

    /// Version 10 writes a large item, and every seventh deletes one.
    private void commit(Span segment) {
        List<ArchiveFile> files = new ArrayList<>();
        for (long version = segment.from() + 1; version <= segment.to(); version++) {
            byte[] item = new byte[version == 10 ? 100_000 : 10];
            random.nextBytes(item);
            var change =
                    ArchiveRecord.newBuilder()
                            .setKey(ByteString.copyFromUtf8("key" + version % 3))
                            .setVersion(version);
            DataWriter writer = table.writer(version, List.of(), random);
            writer.add(
                    (version % 7 == 0 ? change : change.setItem(ByteString.copyFrom(item)))
                            .build());
            files.addAll(writer.flush());
        }
        table.commit(segment, RecoveryManifest.newBuilder().addAllFiles(files).build());
    }

    private BackupStore observed(Consumer<String> beforeCall) {
        Object proxy =
                Proxy.newProxyInstance(
                        getClass().getClassLoader(),
                        new Class<?>[] {ObjectStore.class},
                        (_, method, arguments) -> {
                            beforeCall.accept((String) arguments[0]);
                            return method.invoke(objects, arguments);
                        });
        return new BackupStore((ObjectStore) proxy, ArchiveKeys.NONE);
    }

    private static List<List<ArchiveRecord>> history(TableArchive table) {
        return LongStream.rangeClosed(1, 30).mapToObj(version -> items(table, version)).toList();
    }

    private static List<ArchiveRecord> items(TableArchive table, long version) {
        try (Cursor<ArchiveRecord> items = table.items(version, KeySelection.ALL)) {
            return ImmutableList.copyOf(items);
        }
    }
}
