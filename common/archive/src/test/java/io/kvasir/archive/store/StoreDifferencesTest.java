package io.kvasir.archive.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.archive.format.ArchiveKeys;
import io.kvasir.archive.format.BackupCatalog;
import io.kvasir.archive.format.BackupStore;
import io.kvasir.archive.store.ScriptedBucket.Request;
import io.kvasir.archive.store.ScriptedBucket.Response;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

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
    void aBucketOfTheSameNameInAnotherStoreIsAnotherLocation() throws IOException {
        try (ScriptedBucket other = new ScriptedBucket();
                ObjectStore namesake = other.store()) {
            assertThat(namesake.toString()).isNotEqualTo(store.toString());
        }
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

    @Test
    void probePassesOnAStoreThatDiffersHarmlessly() throws IOException {
        AtomicBoolean isThrottled = new AtomicBoolean(true);
        bucket.script =
                request ->
                        switch (request.verb()) {
                            case "GET" ->
                                    request.exists() ? null : Response.error(403, "AccessDenied");
                            case "DELETE" ->
                                    request.exists() ? null : Response.error(404, "NoSuchKey");
                            case "PUT" ->
                                    request.exists() && isThrottled.getAndSet(false)
                                            ? Response.error(409, "OperationAborted")
                                            : null;
                            default -> null;
                        };
        StoreProbe probe = new StoreProbe(store, "maps/1/", "r");

        assertThat(probe.test()).isFalse();
        probe.write();
        assertThat(probe.test()).isTrue();
        probe.delete();
        assertThat(bucket.objects).isEmpty();
    }

    static Stream<Arguments> faults() {
        return Stream.of(
                fault("none of 4.5 MB", r -> r.bytes() > 1 << 20, Response.error(413, "")),
                fault(
                        "cannot read",
                        r -> r.isMissing("GET"),
                        Response.error(400, "InvalidRequest")),
                fault("never written", r -> r.isMissing("GET"), Response.of(200, "<html/>")),
                fault(
                        "just written",
                        r -> r.verb().equals("GET"),
                        Response.error(404, "NoSuchKey")),
                fault(
                        "replaced object",
                        r -> r.verb().equals("PUT") && r.exists(),
                        Response.of(200, "")),
                fault("after its deletion", r -> r.verb().equals("DELETE"), Response.of(204, "")),
                fault(
                        "cannot delete",
                        r -> r.isMissing("DELETE"),
                        Response.error(400, "InvalidRequest")),
                ignoring("delimiter", "delimiter"),
                ignoring("ListObjectsV2", "list-type"));
    }

    private static Arguments fault(String message, Predicate<Request> when, Response response) {
        Function<Request, Response> script = request -> when.test(request) ? response : null;
        return Arguments.of(message, script);
    }

    private static Arguments ignoring(String message, String parameter) {
        return fault(message, request -> request.query().remove(parameter) != null, null);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("faults")
    void probeNamesWhatAStoreLacks(String message, Function<Request, Response> script) {
        bucket.script = script;
        StoreProbe probe = new StoreProbe(store, "maps/1/", "r");

        assertThatThrownBy(
                        () -> {
                            probe.write();
                            probe.test();
                        })
                .hasMessageContaining(message);
    }
}
