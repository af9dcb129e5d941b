package io.kvasir.archive.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.StringValue;
import io.kvasir.archive.store.MemoryObjectStore;
import io.kvasir.proto.internal.v1.SealPage;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SealTest {
    private static final ArchiveKeys KEYS = ArchiveKeys.of(List.of(ArchiveKeys.generate()));

    private final MemoryObjectStore objects = new MemoryObjectStore();
    private final BackupStore plain = new BackupStore(objects, ArchiveKeys.NONE);
    private final BackupStore encrypted = new BackupStore(objects, KEYS);

    /// Returns the number of sealed objects.
    static int seal(BackupStore store, String id) {
        int sealed = 0;
        Optional<Seal.Step> step = Seal.extend(store, id, "");
        for (; step.isPresent(); step = Seal.extend(store, id, step.get().last())) {
            sealed += step.get().objects();
        }
        return sealed;
    }

    /// Uses a new store, which has cached no page.
    private String read(String name) {
        return new BackupStore(objects, KEYS).get(name, StringValue.parser()).getValue();
    }

    private void assertForged(String name) {
        assertThatThrownBy(() -> read(name)).hasMessageContainingAll(name, "may be forged");
    }

    @Test
    void rejectsWhatIsAddedOrReplacedAfterwards() {
        plain.put("backups/a/manifest", StringValue.of("genuine"));
        plain.put("recovery/t/data/1", StringValue.of("genuine"));
        encrypted.put("backups/b/manifest", StringValue.of("genuine"));
        objects.put("backups/an export.json", new byte[9]);
        assertThat(seal(encrypted, "s")).isEqualTo(2);

        for (String name : List.of("backups/a/manifest", "backups/b/manifest", "maps/c/1")) {
            plain.put(name, StringValue.of("forged"));
            assertForged(name);
        }
        assertThat(read("recovery/t/data/1")).isEqualTo("genuine");
    }

    @Test
    void ignoresSealsThatWereWrittenWithoutTheKey() {
        plain.put("backups/a/manifest", StringValue.of("forged"));
        seal(plain, "plain");
        seal(plain.withKeys(ArchiveKeys.of(List.of(ArchiveKeys.generate()))), "other");
        assertForged("backups/a/manifest");

        seal(encrypted, "own");
        assertThat(read("backups/a/manifest")).isEqualTo("forged");
        encrypted.deleteAll("seals/own/");
        assertForged("backups/a/manifest");
    }

    @Test
    void findsObjectsInSmallPagesThatAStaleWorkerHasOverlapped() {
        List<String> names =
                IntStream.range(0, 1010)
                        .mapToObj(i -> "recovery/t-" + i % 7 + "/" + i)
                        .sorted()
                        .toList();
        names.forEach(name -> plain.put(name, StringValue.of(name)));
        plain.put("recovery/t-0/-gone", StringValue.of(""));
        var _ = Seal.extend(encrypted, "s", "");
        plain.delete("recovery/t-0/-gone");

        assertThat(seal(encrypted, "s")).isEqualTo(names.size());

        assertThat(objects.list("seals/"))
                .hasSize(3)
                .allMatch(page ->
                        encrypted.get(page.key(), SealPage.parser()).getHashesCount() <= 1000);
        assertThat(IntStream.of(0, 500, 998, 999, 1000, 1009).mapToObj(names::get))
                .allMatch(name -> read(name).equals(name));
    }
}
