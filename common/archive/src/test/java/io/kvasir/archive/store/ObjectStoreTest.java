package io.kvasir.archive.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.files.DiskProbe;
import io.kvasir.model.error.InvalidArgumentException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ObjectStoreTest {
    @TempDir Path directory;

    @ParameterizedTest
    @CsvSource({"755,700,600", "775,770,660", "2777,2770,660", "2750,2750,640"})
    void aDirectoryGivesNothingToOthersAndOnlyASharedOneToItsGroup(
            String root, String directories, String files) throws IOException {
        Files.setAttribute(directory, "unix:mode", Integer.parseInt(root, 8));
        DirectoryObjectStore store = new DirectoryObjectStore(directory);

        store.onVolume(store.identify()).put("a/b/c", new byte[1]);

        assertThat(List.of("a", "a/b", ".incoming", ".identity"))
                .allSatisfy(each -> assertThat(mode(each)).isEqualTo(directories));
        assertThat(List.of(mode("a/b/c"), mode("."))).containsExactly(files, root);
    }

    private String mode(String name) throws IOException {
        int mode = (int) Files.getAttribute(directory.resolve(name), "unix:mode");
        return Integer.toOctalString(mode & 07777);
    }

    /// The behaviour that all stores share.
    static void checkContract(ObjectStore store) throws IOException {
        byte[] large = new byte[1_000_001];
        new Random(1).nextBytes(large);
        assertThat(store.list("")).isEmpty();
        for (String key : List.of("t/b/2", "t/a b+%20&?#", "t/b/1", "t-2", "u/x")) {
            store.put(key, new byte[0]);
        }
        store.put("t/b/1", large);
        store.delete("u/x");
        store.delete("u/x");

        assertThat(store.get("t/b/1", large.length)).isEqualTo(large);
        assertThat(store.get("t/a b+%20&?#", 0)).isEmpty();
        assertThat(store.list(""))
                .extracting(ObjectStore.Entry::key)
                .containsExactly("t-2", "t/a b+%20&?#", "t/b/1", "t/b/2");
        assertThat(store.list("t/b"))
                .extracting(ObjectStore.Entry::bytes)
                .containsExactly(1_000_001L, 0L);
        assertThat(store.firstKeys("t/b/", 1)).containsExactly("t/b/1");
        assertThat(store.firstKeys("none/", 1)).isEmpty();
        assertThat(store.keysAfter("t/", "t/", 2)).containsExactly("t/a b+%20&?#", "t/b/1");
        assertThat(store.keysAfter("t/", "t/b/1", 2)).containsExactly("t/b/2");
        assertThat(store.keysAfter("t/", "t/b0", 2)).isEmpty();
        assertThat(store.keysAfter("none/", "none/", 2)).isEmpty();

        assertThat(store.directories("t/")).containsExactly("b");
        assertThatThrownBy(() -> store.get("t/b/1", 10)).hasMessageContaining("more than 10 bytes");
        assertThatThrownBy(() -> store.open("u/x"))
                .isInstanceOf(NoSuchFileException.class)
                .hasMessageContaining("u/x");
        for (String key : List.of("../x", "t/../../x", "t//x", "t\\x", "t\0", "x".repeat(256))) {
            assertThatThrownBy(() -> store.put(key, large))
                    .isInstanceOf(InvalidArgumentException.class);
            assertThatThrownBy(() -> store.list(key)).isInstanceOf(InvalidArgumentException.class);
        }
    }

    @Test
    void memoryAndDirectoryStoresKeepTheContract() throws IOException {
        checkContract(new MemoryObjectStore());
        checkContract(Archive.parse("a", "file://" + directory.resolve("new archive")).store());
    }

    @Test
    void deletionRemovesEmptiedDirectoriesExceptTheRootsOwn() throws IOException {
        ObjectStore store = new DirectoryObjectStore(directory);
        store.put("t/a/b/c", new byte[0]);

        store.delete("t/a/b/c");

        assertThat(directory.resolve("t")).isEmptyDirectory();
    }

    @Test
    void writeSurvivesTheRemovalOfItsEmptiedDirectory() throws IOException {
        ObjectStore store = new DirectoryObjectStore(directory);
        store.put("t/a/old", new byte[0]);
        DiskProbe.listen((_, path) -> {
            if (path.endsWith("t/a/new")) {
                store.delete("t/a/old");
            }
        });
        try {
            store.put("t/a/new", new byte[0]);
        } finally {
            DiskProbe.listen(null);
        }

        assertThat(store.list("t/")).extracting(ObjectStore.Entry::key).containsExactly("t/a/new");
    }

    @Test
    void directoryStoreStaysInsideItsRoot() throws IOException {
        Path outside = Files.createDirectory(directory.resolve("outside"));
        Path file = Files.writeString(outside.resolve("file"), "private");
        Path root = Files.createDirectory(directory.resolve("root"));
        Files.createSymbolicLink(root.resolve("directory"), outside);
        Files.createSymbolicLink(root.resolve("file"), file);
        ObjectStore store = new DirectoryObjectStore(root);

        assertThat(store.list("")).isEmpty();
        for (String key : List.of("file", "directory/file")) {
            assertThatThrownBy(() -> store.open(key)).hasMessageContaining("symbolic links");
            assertThatThrownBy(() -> store.put(key, new byte[1]))
                    .hasMessageContaining("symbolic links");
            assertThatThrownBy(() -> store.delete(key)).hasMessageContaining("symbolic links");
        }
        assertThatThrownBy(() -> store.open(file.toString()))
                .isInstanceOf(InvalidArgumentException.class);
        assertThat(file).hasContent("private");
    }

    @ParameterizedTest
    @CsvSource(
            textBlock =
                    """
                    file:backups,                                must be NAME=LOCATION
                    a=backups,                                   must be file:DIRECTORY or
                    a=s3://id:hunter2@bucket,                    must be file:DIRECTORY or
                    a=s3://b?secret=hunter2,                     unknown option
                    a=s3://b?endpoint=http://a:hunter2@localhost, without a user or password
                    a=s3://b?timeout=0s,                         from 1s to 999s
                    a=s3://b?ca-file=absent.pem,                 certificates in PEM
                    a=file:backups?key-file,                     exactly one value
                    """)
    void rejectsInvalidSettingsWithoutQuotingSecrets(String entry, String message) {
        assertThatThrownBy(() -> Archives.parse(List.of(entry)))
                .hasMessageContaining(message)
                .hasMessageNotContaining("hunter2");
    }
}
