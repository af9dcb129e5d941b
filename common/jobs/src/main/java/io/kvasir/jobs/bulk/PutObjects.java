package io.kvasir.jobs.bulk;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.kvasir.archive.interchange.BulkLayout;
import io.kvasir.archive.interchange.ExportLayout;
import io.kvasir.archive.interchange.ImportObject;
import io.kvasir.archive.store.Archives;
import io.kvasir.archive.store.ObjectStore;
import io.kvasir.jobs.transfer.ImportRun;
import io.kvasir.model.error.ErrorText;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.internal.v1.BulkPutPosition;
import io.kvasir.proto.internal.v1.BulkPutRequest;
import io.kvasir.proto.internal.v1.BulkState;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// The input and output objects of a bulk put. Each is authorized by its own key, so a Deny below a
/// prefix holds.
record PutObjects(
        Archives archives, BulkPutRequest request, String id, Supplier<BulkRights> rights) {
    private static final int OBJECTS_MAX = 50_000;

    BulkLayout layout() {
        return new BulkLayout(request, id);
    }

    /// Lists the input, and checks that it is complete and that the results may be written.
    List<ObjectStore.Entry> checkedInput() throws IOException {
        for (String key : layout().firstKeys()) {
            require("PutObject", request.getOutputBucket(), key);
        }
        List<ObjectStore.Entry> listed = list();
        Optional<String> fault = ExportLayout.whyNotOneExport(input(), listed);
        if (fault.isEmpty()) {
            fault =
                    ExportLayout.missingFile(input(), listed)
                            .map(key -> "the export lacks its file " + ErrorText.value(key));
        }
        List<ObjectStore.Entry> objects = ImportRun.dataObjects(listed);
        if (fault.isPresent() || objects.isEmpty()) {
            throw new BulkFailure(
                    "ValidationException",
                    fault.orElse(
                            "no input object has the prefix '" + request.getInputPrefix() + "'"));
        }
        if (objects.size() > OBJECTS_MAX) {
            throw new BulkFailure(
                    "S3ObjectsCountLimitExceeded",
                    objects.size() + " objects have the prefix; the limit is " + OBJECTS_MAX);
        }
        return objects;
    }

    private List<ObjectStore.Entry> list() throws IOException {
        return input().list(request.getInputPrefix()).stream()
                .filter(object -> !BulkLayout.isOutput(object.key()))
                .toList();
    }

    static long hash(List<ObjectStore.Entry> objects) {
        Hasher hash = Hashing.sha256().newHasher();
        objects.forEach(each ->
                hash.putString(each.key(), UTF_8)
                        .putLong(each.bytes())
                        .putString(each.etag(), UTF_8));
        return hash.hash().asLong();
    }

    void requireReadable(String key) throws AccessDeniedException {
        require("GetObject", request.getInputBucket(), key);
    }

    ImportObject open(String key) throws IOException {
        return ImportObject.ofBulkPut(input().open(key), request.getCompression());
    }

    void write(String key, byte[] content) throws IOException {
        require("PutObject", request.getOutputBucket(), key);
        archives.get(request.getOutputBucket()).store().put(key, content);
    }

    void writeManifest(BulkState state) throws IOException {
        List<ObjectStore.Entry> objects = ImportRun.dataObjects(list());
        BulkPutPosition position = state.getPutPosition();
        boolean isChanged = position.hasListing() && position.getListing() != hash(objects);
        int current = position.getFinishedCount();
        StringBuilder lines = new StringBuilder();
        for (int i = 0; i < Math.min(objects.size(), OBJECTS_MAX); i++) {
            String status = "NOT_PROCESSED";
            long records = 0;
            if (isChanged || (i == current && state.getPending() > 0)) {
                status = "NOT_AVAILABLE";
            } else if (i < current && position.getFinished(i) >= 0) {
                status = "FULLY_PROCESSED";
                records = position.getFinished(i);
            } else if (i < current || (i == current && position.getRecords() > 0)) {
                status = "PARTIALLY_PROCESSED";
                records = i < current ? ~position.getFinished(i) : position.getRecords();
            }
            lines.append(layout().manifestLine(objects.get(i), status, records));
        }
        write(layout().manifestKey(), lines.toString().getBytes(UTF_8));
    }

    private ObjectStore input() {
        return archives.get(request.getInputBucket()).store();
    }

    private void require(String action, String archive, String key) throws AccessDeniedException {
        BulkRights current = rights.get();
        try {
            current.requireObject(action, archive, key);
        } catch (RequestFailedException e) {
            throw new AccessDeniedException(e.failure().message());
        }
    }
}
