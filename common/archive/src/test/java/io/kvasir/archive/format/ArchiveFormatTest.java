package io.kvasir.archive.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.kvasir.archive.store.MemoryObjectStore;
import io.kvasir.archive.store.ObjectStore;
import io.kvasir.model.Versions;
import io.kvasir.proto.internal.v1.ArchiveFile;
import io.kvasir.proto.internal.v1.ArchiveRecord;
import io.kvasir.proto.internal.v1.BackupManifest;
import io.kvasir.proto.internal.v1.RecoveryManifest;
import io.kvasir.proto.v1.Backup;
import io.kvasir.proto.v1.MapUpdate;
import io.kvasir.proto.v1.Table;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ArchiveFormatTest {
    private static final String BACKUP = "01700000000000-0123abcd";
    private static final String KEY = "0123456789abcdef".repeat(4);
    private static final Table TABLE = Table.newBuilder().setName("Orders").setId("id-1").build();

    @TempDir Path directory;

    private final MemoryObjectStore objects = new MemoryObjectStore();
    private final BackupStore plain = new BackupStore(objects, ArchiveKeys.NONE);
    private final TableArchive table = new TableArchive(plain, TABLE.getId());
    private final RandomGenerator random = new Random(1);

    /// The golden files hold one object per line, in base64. They never change.
    @ParameterizedTest
    @ValueSource(strings = {"plain", "encrypted"})
    void readsGoldenFiles(String kind) throws IOException {

        try (InputStream in = getClass().getResourceAsStream("format-1-" + kind + ".txt")) {
            for (String line :
                    new String(in.readAllBytes(), StandardCharsets.US_ASCII).lines().toList()) {
                String[] parts = line.split(" ", 2);
                objects.put(parts[0], Base64.getDecoder().decode(parts[1]));
            }
        }

        BackupStore encrypted = new BackupStore(objects, keys(KEY));
        SealTest.seal(encrypted, "seal");
        assertHoldsSample(encrypted);
    }

    @Test
    void aKeyAcceptsUnencryptedObjectsOnlyOnceTheyAreSealed() throws IOException {
        writeSample(plain);
        BackupStore encrypted = new BackupStore(objects, keys(KEY));

        assertThat(problems(encrypted)).isNotEmpty().allMatch(each -> each.contains("forged"));
        assertThatThrownBy(() -> assertHoldsSample(encrypted)).hasMessageContaining("forged");
        assertHoldsSample(encrypted.with(PlainObjects.ALL));

        SealTest.seal(encrypted, "seal");
        assertHoldsSample(new BackupStore(objects, keys("f".repeat(64) + "\n" + KEY)));
        assertThat(problems(encrypted)).isEmpty();
    }

    @Test
    void decryptsOnlyWithItsKeyAlsoAfterRotation() throws IOException {
        String newer = "f".repeat(64);
        writeSample(new BackupStore(objects, keys(KEY)));

        assertHoldsSample(new BackupStore(objects, keys(newer + "\r\n" + KEY + "\n")));
        assertThat(problems(plain))
                .isNotEmpty()
                .allMatch(problem -> problem.contains("no key file"));
        assertThat(problems(new BackupStore(objects, keys(newer))))
                .isNotEmpty()
                .allMatch(problem -> problem.contains("not in the key file"));
        assertThatThrownBy(() -> keys("hunter2"))
                .hasMessageContaining("64 hexadecimal digits")
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void namesEachCorruptTruncatedOrSwappedObject() throws IOException {
        writeSample(plain);
        byte[] other = objects.get(objects.list("tables/").getFirst().key(), Integer.MAX_VALUE);
        for (String name : names("(?!.*/of-)(backup|recovery|maps).*(?<!/complete)")) {
            byte[] intact = objects.get(name, Integer.MAX_VALUE);
            byte[] flipped = intact.clone();
            flipped[random.nextInt(flipped.length)] ^= 1;
            for (byte[] bad :
                    List.of(
                            flipped,
                            Arrays.copyOf(intact, intact.length - 1),
                            new byte[0],
                            other)) {
                objects.put(name, bad);
                assertThat(problems(plain)).singleElement().asString().contains(name, "corrupt");
            }
            objects.put(name, intact);
        }
    }

    @Test
    void namesEachMissingObject() throws IOException {
        writeSample(plain);
        for (String name : names(".*(data/|/manifest$|base-|log-0+a-).*")) {
            byte[] intact = objects.get(name, Integer.MAX_VALUE);
            objects.delete(name);
            assertThat(problems(plain)).containsExactly("archive object " + name + " is missing");
            assertThatThrownBy(() -> assertHoldsSample(plain))
                    .isInstanceOf(CorruptArchiveException.class)
                    .hasMessageContaining(name);
            objects.put(name, intact);
        }
    }

    @Test
    void namesALostTableEntry() {
        writeSample(plain);
        String entry = objects.list("tables/").getFirst().key();
        objects.delete(entry);

        assertThat(problems(plain)).containsExactly("archive object " + entry + " is missing");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"recovery/id-1/manifests/log-", "recovery/id-1/manifests/", "recovery/"})
    void namesALogThatIsLostEntirely(String prefix) {
        writeSample(plain);
        objects.list(prefix).forEach(entry -> objects.delete(entry.key()));

        assertThat(problems(plain))
                .containsExactly("archive object recovery/id-1/manifests/log-* is missing");
    }

    @Test
    void namesALostOldestBaseButNotAnExpiredOne() {
        writeSample(plain);
        Span newer = new Span(Span.Kind.BASE, 35, 36);
        commit(table, newer, RecoveryManifest.newBuilder());
        commit(
                table,
                new Span(Span.Kind.LOG, 30, 40),
                RecoveryManifest.newBuilder().setBase(newer.name()));
        String oldest = table.name(new Span(Span.Kind.BASE, 10, 12));
        objects.delete(oldest);
        assertThat(problems(plain)).containsExactly("archive object " + oldest + " is missing");

        table.collectGarbage(38, 0, true);
        assertThat(problems(plain)).isEmpty();
    }

    /// A garbage collection that is interrupted after the base leaves its log.
    @ParameterizedTest
    @CsvSource({"1, 0", "2, 1"})
    void baseIsLostOnlyIfItServesTimesInTheRecoveryPeriod(int days, int lost) {
        writeSample(plain);
        Span newer = new Span(Span.Kind.BASE, 35, 36);
        commit(table, newer, RecoveryManifest.newBuilder());
        table.commit(
                new Span(Span.Kind.LOG, 30, Versions.endOf(Duration.ofHours(25).toMillis())),
                RecoveryManifest.newBuilder()
                        .setTable(TABLE)
                        .setDays(days)
                        .setBase(newer.name())
                        .build());

        objects.delete(table.name(new Span(Span.Kind.BASE, 10, 12)));

        assertThat(problems(plain)).hasSize(lost);
    }

    @Test
    void backupWithLostManifestIsCorruptUntilDeleted() {
        writeSample(plain);
        BackupCatalog catalog = new BackupCatalog(plain);
        objects.delete("backups/" + BACKUP + "/manifest");
        assertThatThrownBy(() -> catalog.describe(BACKUP))
                .hasMessageEndingWith("manifest is missing");

        catalog.delete(BACKUP, 1);
        assertThat(catalog.describe(BACKUP)).isEmpty();
        assertThat(problems(plain)).isEmpty();
    }

    @Test
    void writerOutlastsSporadicFailuresButNotAnOutage() {
        Iterator<Boolean> succeeds = List.of(true, false, false, true).iterator();
        DataWriter writer =
                new BackupCatalog(new BackupStore(new FlakyStore(succeeds), ArchiveKeys.NONE))
                        .writer(BACKUP, List.of(), random);

        write(writer, record("a", 1, "1"));
        assertThat(write(writer, record("b", 2, "1"))).hasSize(2);
        assertThatThrownBy(() -> write(writer, record("c", 3, "1")))
                .isInstanceOf(UncheckedIOException.class);
    }

    /// A store that keeps nothing, and whose writes fail unless the script says otherwise.
    private record FlakyStore(Iterator<Boolean> succeeds) implements ObjectStore {
        @Override
        public void put(String key, byte[] content) throws IOException {
            if (!succeeds.hasNext() || !succeeds.next()) {
                throw new IOException("unavailable");
            }
        }

        @Override
        public InputStream open(String key) {
            return InputStream.nullInputStream();
        }

        @Override
        public List<Entry> list(String prefix) {
            return List.of();
        }

        @Override
        public void delete(String key) {}
    }

    @Test
    void staleWorkerCannotReviveDeletedBackup() {
        writeSample(plain);
        BackupCatalog catalog = new BackupCatalog(plain);
        catalog.delete(BACKUP, 1);
        assertThat(objects.list("backup-data/")).isEmpty();

        writeSample(plain);
        assertThat(catalog.ids()).isEmpty();
        assertThat(catalog.describe(BACKUP)).isEmpty();

        catalog.delete("01700000000001-00000000", Duration.ofDays(8).toMillis());
        assertThat(objects.list("")).noneMatch(entry -> entry.key().contains(BACKUP));
    }

    @Test
    void garbageCollectionKeepsPinnedVersionsUntilThePinExpires() {
        writeSample(plain);
        commit(
                table,
                new Span(Span.Kind.BASE, 25, 26),
                RecoveryManifest.newBuilder(),
                record("a", 0, "3"),
                record("c", 0, "1"));
        table.pin(15, 1000);

        assertThat(table.collectGarbage(28, 999, true)).isEqualTo(TableArchive.Remains.HISTORY);
        assertHoldsSample(plain);

        assertThat(table.collectGarbage(28, 1001, true)).isEqualTo(TableArchive.Remains.HISTORY);
        assertThat(table.timeline().windows()).containsExactly(new Timeline.Window(26, 30));
        assertThat(read(table.items(28, KeySelection.ALL))).containsExactly("a=3", "c=1");
        assertThat(problems(plain)).isEmpty();

        assertThat(table.collectGarbage(31, 1001, true)).isEqualTo(TableArchive.Remains.NOTHING);
        table.unregister(TABLE.getName());
        assertThat(objects.list("recovery/")).isEmpty();
    }

    /// The horizon expires the first base, or all.
    @ParameterizedTest
    @ValueSource(longs = {28, 31})
    void verifiesBeforeEachStepOfAGarbageCollection(long horizon) {
        writeSampleWithSecondBase();
        List<String> found = new ArrayList<>();
        TableArchive collected =
                new TableArchive(
                        plain.guardedBy(() -> {
                            found.addAll(problems(plain));
                            table.corruption().filter(_ -> horizon == 28).ifPresent(found::add);
                        }),
                        TABLE.getId());

        if (collected.collectGarbage(horizon, 0, true) == TableArchive.Remains.NOTHING) {
            collected.unregister(TABLE.getName());
        }

        assertThat(found).isEmpty();
        assertThat(problems(plain)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {28, 31})
    void ignoresWhatExpiresWhileItIsVerified(long horizon) {
        long total = Long.MAX_VALUE;
        for (long step = 1; step < total; step++) {
            objects.list("").forEach(object -> objects.delete(object.key()));
            writeSampleWithSecondBase();
            total = ArchiveVerifier.verify(plain, Optional.empty(), _ -> {}).objects();
            long at = step;
            Consumer<ArchiveVerifier.Report> expire =
                    progress -> {
                        if (progress.objects() == at) {
                            new BackupCatalog(plain).delete(BACKUP, 0);
                            var _ = table.collectGarbage(horizon, 0, true);
                        }
                    };

            assertThat(ArchiveVerifier.verify(plain, Optional.empty(), expire).problems())
                    .isEmpty();
        }
    }

    @Test
    void namesALossAfterAGarbageCollection() {
        writeSampleWithSecondBase();
        var _ = table.collectGarbage(28, 0, true);
        objects.list("recovery/id-1/manifests/").stream()
                .filter(object -> !object.key().contains("expired"))
                .forEach(object -> objects.delete(object.key()));

        assertThat(problems(plain)).singleElement().asString().contains("log-*");
    }

    @Test
    void aLeftoverRecordOfExpiryIsNoTable() {
        writeSampleWithSecondBase();
        var _ = table.collectGarbage(28, 0, true);
        Stream.of("tables/", "recovery/")
                .flatMap(directory -> objects.list(directory).stream())
                .filter(object -> !object.key().contains("expired"))
                .forEach(object -> objects.delete(object.key()));

        assertThat(objects.list("recovery/")).hasSize(1);
        assertThat(problems(plain)).isEmpty();
    }

    private void writeSampleWithSecondBase() {
        writeSample(plain);
        commit(
                table,
                new Span(Span.Kind.BASE, 25, 26),
                RecoveryManifest.newBuilder(),
                record("a", 0, "3"));
    }

    @Test
    void garbageCollectionContinuesInBoundedSteps() throws IOException {
        writeSample(plain);
        int needed = objects.list("").size();
        for (int i = 0; i < TableArchive.DELETIONS_MAX + 5; i++) {
            objects.put("recovery/id-1/data/%016x-%016x".formatted(1, i), new byte[0]);
        }

        assertThat(table.collectGarbage(12, 0, true)).isEqualTo(TableArchive.Remains.GARBAGE);
        assertThat(objects.list("")).hasSize(needed + 5);
        assertThat(table.collectGarbage(12, 0, true)).isEqualTo(TableArchive.Remains.HISTORY);
        assertThat(objects.list("")).hasSize(needed);
        assertHoldsSample(plain);
    }

    @Test
    void continuesFromAnOlderBaseAfterADamagedObject() throws IOException {
        writeSample(plain);
        DataWriter writer = table.writer(25, List.of(), random);
        write(writer, record("a", 0, "3"));
        List<ArchiveFile> files = write(writer, record("c", 0, "1"));
        table.commit(
                new Span(Span.Kind.BASE, 25, 26),
                RecoveryManifest.newBuilder().addAllFiles(files).build());
        objects.delete(files.getLast().getName());
        List<CorruptArchiveException> damage = new ArrayList<>();

        assertThat(read(table.items(28, KeySelection.ALL, damage::add)))
                .containsExactly("a=3", "c=1");
        assertThat(damage).singleElement().asString().contains(files.getLast().getName());
    }

    @Test
    void findsATableWhoseListEntryIsLost() {
        writeSample(plain);
        table.unregister(TABLE.getName());

        assertThat(TableArchive.all(plain, ""))
                .extracting(TableArchive::id)
                .containsExactly("id-1");
    }

    @Test
    void reportsGapAndRestoresNothingInIt() {
        writeSample(plain);
        commit(table, new Span(Span.Kind.BASE, 40, 42), RecoveryManifest.newBuilder());
        commit(table, new Span(Span.Kind.LOG, 40, 50), RecoveryManifest.newBuilder());

        assertThat(table.timeline().windows())
                .containsExactly(new Timeline.Window(12, 30), new Timeline.Window(42, 50));
        assertThat(ArchiveVerifier.verify(plain, Optional.empty(), _ -> {}).gaps())
                .singleElement()
                .asString()
                .contains("Orders");
        assertThatThrownBy(() -> table.items(41, KeySelection.ALL))
                .isInstanceOf(CorruptArchiveException.class);
    }

    @Test
    void sortsLogThatExceedsMemoryAndOneFileList() {
        TableArchive small =
                new TableArchive(new BackupStore(objects, ArchiveKeys.NONE, 200), TABLE.getId());
        DataWriter writer = small.writer(1000, List.of(), random);
        TreeMap<String, String> expected = new TreeMap<>();
        for (int version = 2; version < 700; version++) {
            String key = random.nextInt(100, 300) + "-long-key";
            writer.add(record(key, version, "v" + version));
            writer.flush();
            if (version <= 600) {
                expected.put(key, key + "=v" + version);
            }
        }
        commit(small, new Span(Span.Kind.BASE, 1, 1), RecoveryManifest.newBuilder());
        small.commit(
                new Span(Span.Kind.LOG, 1, 1000),
                RecoveryManifest.newBuilder().addAllFiles(writer.flush()).build());

        assertThat(writer.flush()).hasSizeLessThan(256);
        assertThat(read(small.items(600, KeySelection.ALL)))
                .containsExactlyElementsOf(expected.values());
        assertThat(
                        read(
                                small.items(
                                        600,
                                        KeySelection.ALL.startingAfter(
                                                ByteString.copyFromUtf8("200-long-key")))))
                .containsExactlyElementsOf(expected.tailMap("200-long-key", false).values());
    }

    private void writeSample(BackupStore store) {
        BackupCatalog catalog = new BackupCatalog(store);
        catalog.commit(
                BackupManifest.newBuilder()
                        .setBackup(Backup.newBuilder().setId(BACKUP).setTable(TABLE))
                        .setVersion(10)
                        .addAllBase(
                                write(
                                        catalog.writer(BACKUP, List.of(), random),
                                        record("a", 0, "3"),
                                        record("c", 0, "1")))
                        .addAllUndo(
                                write(
                                        catalog.writer(BACKUP, List.of(), random),
                                        record("a", 12, "2"),
                                        record("a", 11, "1"),
                                        record("b", 13, "1"),
                                        record("c", 14, "")))
                        .build());
        TableArchive archive = new TableArchive(store, TABLE.getId());
        archive.register(TABLE.getName());
        Span base = new Span(Span.Kind.BASE, 10, 12);
        Span first = new Span(Span.Kind.LOG, 10, 20);
        commit(
                archive,
                base,
                RecoveryManifest.newBuilder(),
                record("a", 0, "1"),
                record("b", 0, "1"));
        commit(
                archive,
                first,
                RecoveryManifest.newBuilder(),
                record("a", 11, "2"),
                record("b", 16, ""));
        commit(
                archive,
                new Span(Span.Kind.LOG, 20, 30),
                RecoveryManifest.newBuilder().setPrevious(first.name()).setBase(base.name()),
                record("c", 21, "1"),
                record("a", 22, "3"));
        MapCopies.write(
                store,
                0,
                MapUpdate.newBuilder().setCluster(-7).setVersion(3).addTables(TABLE).build());
    }

    private static void assertHoldsSample(BackupStore store) {
        assertThat(read(new BackupCatalog(store).items(BACKUP, KeySelection.ALL)))
                .containsExactly("a=1", "b=1");
        TableArchive archive = TableArchive.all(store, "Orders").getFirst();
        assertThat(read(archive.items(15, KeySelection.ALL))).containsExactly("a=2", "b=1");
        assertThat(read(archive.items(16, KeySelection.ALL))).containsExactly("a=2");
        assertThat(read(archive.items(30, KeySelection.ALL))).containsExactly("a=3", "c=1");
        assertThat(archive.definition(30)).isEqualTo(TABLE);
        List<String> changes = new ArrayList<>();
        try (Cursor<ItemChange> cursor = archive.changes(15, 30, KeySelection.ALL)) {
            cursor.forEachRemaining(change ->
                    changes.add(
                            change.oldItem().orElse(ByteString.EMPTY).toStringUtf8()
                                    + ">"
                                    + change.newItem().orElse(ByteString.EMPTY).toStringUtf8()));
        }
        assertThat(changes).containsExactly("2>3", "1>", ">1");
        assertThat(MapCopies.clusters(store)).containsExactly(-7L);
        assertThat(MapCopies.newest(store, -7).orElseThrow().getTablesList())
                .containsExactly(TABLE);
        assertThat(problems(store)).isEmpty();
    }

    private void commit(
            TableArchive archive,
            Span span,
            RecoveryManifest.Builder manifest,
            ArchiveRecord... records) {
        DataWriter writer =
                archive.writer(
                        span.kind() == Span.Kind.BASE ? span.from() : span.to(), List.of(), random);
        archive.commit(
                span,
                manifest.setTable(TABLE).setDays(35).addAllFiles(write(writer, records)).build());
    }

    private static List<ArchiveFile> write(DataWriter writer, ArchiveRecord... records) {
        List.of(records).forEach(writer::add);
        return writer.flush();
    }

    private static ArchiveRecord record(String key, long version, String item) {
        ArchiveRecord.Builder record =
                ArchiveRecord.newBuilder().setKey(ByteString.copyFromUtf8(key)).setVersion(version);
        return (item.isEmpty() ? record : record.setItem(ByteString.copyFromUtf8(item))).build();
    }

    private static List<String> read(Cursor<ArchiveRecord> cursor) {
        List<String> items = new ArrayList<>();
        try (cursor) {
            cursor.forEachRemaining(item ->
                    items.add(item.getKey().toStringUtf8() + "=" + item.getItem().toStringUtf8()));
        }
        return items;
    }

    private List<String> names(String pattern) {
        List<String> names =
                objects.list("").stream()
                        .map(ObjectStore.Entry::key)
                        .filter(name -> name.matches(pattern))
                        .toList();
        assertThat(names).hasSizeGreaterThan(6);
        return names;
    }

    private static List<String> problems(BackupStore store) {
        return ArchiveVerifier.verify(store, Optional.empty(), _ -> {}).problems();
    }

    private ArchiveKeys keys(String text) throws IOException {
        return ArchiveKeys.read(Files.writeString(directory.resolve("keys"), text));
    }
}
