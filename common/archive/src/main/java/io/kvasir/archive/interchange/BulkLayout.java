package io.kvasir.archive.interchange;

import com.fasterxml.jackson.core.JsonGenerator;
import io.kvasir.archive.json.JsonFormat;
import io.kvasir.archive.json.JsonItems;
import io.kvasir.archive.store.ObjectKeys;
import io.kvasir.archive.store.ObjectStore;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.item.Item;
import io.kvasir.proto.internal.v1.BulkPutRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;

/// The keys and lines of a bulk put's manifest and reports, in DynamoDB's format.
public record BulkLayout(BulkPutRequest request, String id) {
    public static final String ERRORS = "errors";
    public static final String CONDITIONS = "condition-check-failures";
    private static final String DIRECTORY = "AWSDynamoDB/BulkOperation/";

    /// @throws InvalidArgumentException if a prefix is invalid, or the output would lie among
    ///   backups
    public static void checkPrefixes(BulkPutRequest request) {
        ObjectKeys.checkPrefix(request.getInputPrefix());
        ExportLayout.requireUnreserved("S3KeyPrefix", directory(request));
        new BulkLayout(request, "00000000000000-00000000").firstKeys().forEach(ObjectKeys::check);
    }

    /// Returns the prefix of all output objects.
    public static String directory(BulkPutRequest request) {
        String prefix = request.getOutputPrefix();
        return prefix + (prefix.isEmpty() || prefix.endsWith("/") ? "" : "/") + DIRECTORY;
    }

    public static boolean isOutput(String key) {
        return key.contains(DIRECTORY);
    }

    /// The keys of the manifest, and of the first file of each requested report.
    public List<String> firstKeys() {
        List<String> keys = new ArrayList<>(List.of(manifestKey()));
        if (request.getReportsErrors()) {
            keys.add(reportKey(ERRORS, 0));
        }
        if (request.getReportsConditions()) {
            keys.add(reportKey(CONDITIONS, 0));
        }
        return keys;
    }

    public String manifestKey() {
        return root() + "/manifest-files.json";
    }

    /// @param report [#ERRORS] or [#CONDITIONS]
    public String reportKey(String report, int number) {
        return String.format(
                Locale.ROOT, "%s-0/output/%s/output-%05d.json.gz", root(), report, number);
    }

    private String root() {
        return directory(request) + request.getAccount() + ":" + id;
    }

    /// @param records the number of processed records, which are the object's first
    public String manifestLine(ObjectStore.Entry object, String status, long records) {
        return line(json -> {
            writeSource(json, object.key());
            json.writeStringField("fileProcessingStatus", status);
            json.writeArrayFieldStart("processedRanges");
            if (records > 0) {
                json.writeArray(new long[] {0, records - 1}, 0, 2);
            }
            json.writeEndArray();
            json.writeStringField("etag", object.etag());
        });
    }

    public String reportLine(
            String object, OptionalLong index, Optional<Item> item, RequestFailure failure) {
        return line(json -> {
            json.writeObjectFieldStart("itemLocation");
            writeSource(json, object);
            if (index.isPresent()) {
                json.writeNumberField("itemIndex", index.getAsLong());
            }
            json.writeEndObject();
            json.writeArrayFieldStart("errorMessages");
            json.writeString(failure.message());
            json.writeEndArray();
            writeImage(json, "newImage", item);
            writeImage(json, "oldImage", failure.item());
        });
    }

    private void writeSource(JsonGenerator json, String key) throws IOException {
        json.writeStringField(
                "inputSourceArn", "arn:aws:s3:::" + request.getInputBucket() + "/" + key);
    }

    private static void writeImage(JsonGenerator json, String name, Optional<Item> item)
            throws IOException {
        if (item.isPresent()) {
            json.writeObjectFieldStart(name);
            json.writeFieldName("Item");
            JsonItems.writeItem(json, item.get(), JsonFormat.DYNAMODB);
            json.writeEndObject();
        }
    }

    private static String line(JsonItems.Writing members) {
        String object =
                JsonItems.written(json -> {
                    json.writeStartObject();
                    members.to(json);
                    json.writeEndObject();
                });
        return object + "\n";
    }
}
