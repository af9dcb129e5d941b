package io.kvasir.archive.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.archive.format.ArchiveKeys;
import io.kvasir.archive.format.BackupCatalog;
import io.kvasir.archive.format.BackupStore;
import io.kvasir.archive.store.ScriptedBucket.Response;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The ways in which S3-compatible stores differ from AWS.
class StoreDifferencesTest {
    private ScriptedBucket bucket;
    private ObjectStore store;

    @BeforeEach
    void start() throws IOException {
        bucket = new ScriptedBucket();
        store = bucket.store();
    }

    @AfterEach
    void stop() {
        store.close();
        bucket.close();
    }

    @ParameterizedTest
    @CsvSource({"404,NoSuchKey", "404,NotFound", "404,''", "403,AccessDenied"})
    void keepsTheContractWhateverAMissingObjectGets(int status, String code) throws IOException {
        bucket.script =
                request ->
                        request.isMissing("GET") || request.isMissing("DELETE")
                                ? Response.error(status, code)
                                : null;

        ObjectStoreTest.checkContract(store);
        assertThatThrownBy(() -> store.open("t/a")).isInstanceOf(NoSuchFileException.class);
        assertThatThrownBy(() -> store.open("t/b")).isInstanceOf(NoSuchFileException.class);
    }

    @Test
    void deniedObjectIsMissingOnlyIfAListingLacksIt() throws IOException {
        store.put("present", new byte[1]);

        bucket.script =
                request ->
                        request.verb().equals("LIST") ? null : Response.error(403, "AccessDenied");
        assertThatThrownBy(() -> store.open("present")).isInstanceOf(AccessDeniedException.class);
        assertThatThrownBy(() -> store.delete("present")).isInstanceOf(AccessDeniedException.class);

        bucket.script = _ -> Response.error(403, "AccessDenied");
        assertThatThrownBy(() -> store.open("absent")).isInstanceOf(AccessDeniedException.class);
        assertThatThrownBy(() -> store.delete("absent")).isInstanceOf(AccessDeniedException.class);

        bucket.script = _ -> Response.error(404, "NoSuchBucket");
        assertThatThrownBy(() -> store.delete("absent")).isInstanceOf(NoSuchBucketException.class);
    }

    @Test
    void readsAnObjectThatIsWrittenBetweenTheDenialAndTheListing() throws IOException {
        bucket.script =
                request -> {
                    bucket.objects.put("key", new byte[3]);
                    return request.isMissing("GET") ? Response.error(403, "AccessDenied") : null;
                };

        assertThat(store.get("key", 3)).hasSize(3);
    }

    @Test
    void folderObjectsAreHiddenAndDoNotKeepADeletedBackup() throws IOException {
        String id = "00000000000001-00000001";
        String data = "backup-data/" + id + "/";
        for (String folder : List.of(data, data + "sub/", data + "sub_$folder$", "backup-data//")) {
            bucket.objects.put(folder, new byte[0]);
        }
        store.put(data + "x", new byte[1]);

        assertThat(store.firstKeys(data, 1)).containsExactly(data + "x");
        assertThat(store.keysAfter(data, data, 9)).containsExactly(data + "x");
        assertThat(store.list(data)).hasSize(1);
        assertThat(store.directories("backup-data/")).containsExactly(id);

        new BackupCatalog(new BackupStore(store, ArchiveKeys.NONE)).deleteAlone(id, 1);
        assertThat(bucket.objects.keySet()).noneMatch(key -> key.startsWith(data));
    }

    @Test
    void listingThatCannotBeContinuedFails() throws IOException {
        store.put("a", new byte[1]);
        store.put("b", new byte[1]);
        bucket.script =
                request -> {
                    request.query().remove("list-type");
                    request.query().put("max-keys", "1");
                    return null;
                };

        assertThatThrownBy(() -> store.list("")).hasMessageContaining("ListObjectsV2");
    }
}
