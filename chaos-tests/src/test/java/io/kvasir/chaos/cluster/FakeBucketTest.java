package io.kvasir.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.archive.store.Archive;
import io.kvasir.archive.store.DirectoryObjectStore;
import io.kvasir.archive.store.ObjectStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FakeBucketTest {
    @Test
    void servesTheS3ClientOfArchivesAndFailsOnDemand(@TempDir Path directory) throws IOException {
        ArchiveDirectory archive = new ArchiveDirectory(directory);
        archive.setReachable(true);
        AtomicBoolean breaks = new AtomicBoolean();
        FakeBucket bucket =
                new FakeBucket(
                        new DirectoryObjectStore(archive.path()), () -> breaks.getAndSet(false));
        Path credentials =
                Files.writeString(
                        directory.resolve("credentials"),
                        "[default]\naws_access_key_id = a\naws_secret_access_key = b\n");
        List<String> names = IntStream.range(10, 31).mapToObj(i -> "a+b &" + i).toList();
        try (HttpEndpoint server = new HttpEndpoint("127.0.0.1", bucket::handle);
                ObjectStore store =
                        Archive.parse(
                                        "a",
                                        "s3://bucket?endpoint="
                                                + server.url()
                                                + "&credentials="
                                                + credentials)
                                .store()) {
            for (String name : names) {
                store.put("t/" + name + "/x", new byte[10]);
            }
            store.put("u", new byte[1]);
            store.delete("u");
            String key = "t/" + names.getFirst() + "/x";

            assertThat(store.directories("t/")).isEqualTo(names);
            assertThat(store.list("")).hasSameSizeAs(names).allMatch(each -> each.bytes() == 10);
            assertThat(store.get(key, 10)).hasSize(10);
            assertThatThrownBy(() -> store.open("u")).isInstanceOf(NoSuchFileException.class);

            breaks.set(true);
            assertThatIOException().isThrownBy(() -> store.get(key, 10));

            archive.setReachable(false);
            assertThatIOException().isThrownBy(() -> store.open(key)).withMessageContaining("503");
        }
    }
}
