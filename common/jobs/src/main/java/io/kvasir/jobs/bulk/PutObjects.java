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
import java.io.InputStream;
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

    /// Lists the input, and checks that it is readable and complete, and that the results may be
    /// written.
    List<ObjectStore.Entry> checkedInput() throws IOException {
        for (String key : layout().firstKeys()) {
            requireWritable(key);
        }
        List<ObjectStore.Entry> listed = list();
        List<ObjectStore.Entry> objects = ImportRun.dataObjects(listed);
        requireReadable(objects);
        Optional<String> fault = ExportLayout.whyNotOneExport(input(), listed);
        if (fault.isEmpty()) {
            fault =
                    ExportLayout.missingFile(input(), listed)
                            .map(key -> "the export lacks its file " + ErrorText.value(key));
        }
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

    static BulkFailure modified() {
        return new BulkFailure(
                "ObjectModifiedInS3DuringImport",
                "an input object was added, changed or removed while the operation ran");
    }

    /// The error does not reveal the denied key.
    void requireReadable(List<ObjectStore.Entry> objects) {
        BulkRights current = rights.get();
        try {
            objects.forEach(each ->
                    current.requireObject("GetObject", request.getInputBucket(), each.key()));
        } catch (RequestFailedException e) {
            String text =
                    "s3:GetObject is denied on an object with the prefix '"
                            + request.getInputPrefix()
                            + "'";
            throw new BulkFailure("S3AccessDenied", new RequestFailedException(e.code(), text));
        }
    }

    /// A marker has no records. It stays in the listing, because stored positions count it.
    ImportObject open(ObjectStore.Entry object) throws IOException {
        return ImportObject.isMarker(object)
                ? ImportObject.ofBulkPut(InputStream.nullInputStream(), "NONE")
                : ImportObject.ofBulkPut(input().open(object.key()), request.getCompression());
    }

    void write(String key, byte[] content) throws IOException {
        requireWritable(key);
        store(request.getOutputBucket()).put(key, content);
    }

    /// Writes a line for each object that the owner may read, and returns whether the input has
    /// changed since its first listing.
    boolean writeManifest(BulkState state) throws IOException {
        BulkRights owner = rights.get();
        List<ObjectStore.Entry> objects = ImportRun.dataObjects(list());
        BulkPutPosition position = state.getPutPosition();
        boolean isChanged = position.hasListing() && position.getListing() != hash(objects);
        int current = position.getFinishedCount();
        StringBuilder lines = new StringBuilder();
        for (int i = 0; i < Math.min(objects.size(), OBJECTS_MAX); i++) {
            if (!owner.mayReadObject(request.getInputBucket(), objects.get(i).key())) {
                continue;
            }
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
        return isChanged;
    }

    private ObjectStore input() {
        return store(request.getInputBucket());
    }

    private ObjectStore store(String archive) {
        try {
            return archives.get(archive).store();
        } catch (RequestFailedException e) {
            throw new BulkFailure("S3NoSuchBucket", e);
        }
    }

    private void requireWritable(String key) {
        BulkRights current = rights.get();
        try {
            current.requireObject("PutObject", request.getOutputBucket(), key);
        } catch (RequestFailedException e) {
            throw new BulkFailure("S3AccessDenied", e);
        }
    }
}
