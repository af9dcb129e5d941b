package io.kvasir.archive.interchange;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.hash.Hashing;
import com.google.common.io.BaseEncoding;
import com.google.protobuf.ByteString;
import io.kvasir.archive.store.ObjectKeys;
import io.kvasir.archive.store.ObjectStore;
import io.kvasir.model.error.ErrorText;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.internal.v1.ExportPart;
import io.kvasir.proto.internal.v1.ExportRequest;
import io.kvasir.proto.internal.v1.ExportState;
import io.kvasir.proto.internal.v1.HashRange;
import java.io.IOException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The objects of an export, as DynamoDB names and writes them. Keys and contents depend only on
/// the export, the range and the file number, so a repeated write changes nothing.
public final class ExportLayout {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSS'Z'").withZone(ZoneOffset.UTC);
    private static final Pattern METADATA =
            Pattern.compile("(.*/)?(_started|manifest-(summary|files)\\.(json|md5|checksum))");
    private static final Pattern EXPORT = Pattern.compile("(.*/)?AWSDynamoDB/\\d+-\\w+/");
    private static final Pattern DATA_FILE =
            Pattern.compile("\"dataFileS3Key\"\\s*:\\s*\"[^\"]*/([^\"/]+)\"");

    /// The key prefixes that backups use. An export must not write there, because its objects could
    /// be mistaken for parts of a backup.
    private static final Pattern RESERVED =
            Pattern.compile(
                    "(backup-data|recovery|tables|maps)/|backups/[^/]*/(deleted-|manifest)");

    private static final String FILES = "manifest-files.json";
    private static final int OBJECT_BYTES_MAX = 32 << 20;

    private final String id;
    private final ExportRequest request;
    private final String root;

    public ExportLayout(String id, ExportRequest request) {
        String prefix = request.getPrefix();
        this.id = id;
        this.request = request;
        this.root = prefix + (prefix.isEmpty() || prefix.endsWith("/") ? "" : "/") + "AWSDynamoDB/";
    }

    /// @throws InvalidArgumentException if the request's prefix makes a key invalid
    public static void checkPrefix(ExportRequest request) {
        ObjectKeys.checkPrefix(request.getPrefix());
        ExportLayout example = new ExportLayout("00000000000000-00000000", request);
        requireUnreserved("S3Prefix", example.root);
        ObjectKeys.check(example.dataKey(HashRange.getDefaultInstance(), 0));
        ObjectKeys.check(example.summaryKey());
    }

    static void requireUnreserved(String member, String prefix) {
        Matcher reserved = RESERVED.matcher(prefix);
        if (reserved.lookingAt()) {
            throw new InvalidArgumentException(
                    member
                            + " must not start with '"
                            + reserved.group()
                            + "', which is reserved for backups");
        }
    }

    public String arn() {
        return request.getTableArn() + "/export/" + id;
    }

    public String summaryKey() {
        return key("manifest-summary.json");
    }

    public void start(ObjectStore store) throws IOException {
        store.put(key("_started"), new byte[0]);
    }

    /// Stores a data file. The first of each range has the number 0.
    public ExportPart.File write(ObjectStore store, HashRange range, int number, ExportFile file)
            throws IOException {
        byte[] content = file.finish();
        store.put(dataKey(range, number), content);
        return ExportPart.File.newBuilder()
                .setRecords(file.records())
                .setMd5(ByteString.copyFrom(md5(content)))
                .build();
    }

    /// Stores the manifests, the summary last: readers take it as the sign of a complete export.
    public void finish(
            ObjectStore store,
            ExportState export,
            List<ExportPart> parts,
            Instant start,
            Instant end)
            throws IOException {
        StringBuilder lines = new StringBuilder();
        for (ExportPart part : parts) {
            for (int i = 0; i < part.getFilesCount(); i++) {
                byte[] md5 = part.getFiles(i).getMd5().toByteArray();
                lines.append(
                                JSON.createObjectNode()
                                        .put("itemCount", part.getFiles(i).getRecords())
                                        .put("md5Checksum", Base64.getEncoder().encodeToString(md5))
                                        .put("etag", HexFormat.of().formatHex(md5))
                                        .put("dataFileS3Key", dataKey(part.getRange(), i)))
                        .append('\n');
            }
        }
        writeManifest(store, "manifest-files", lines.toString());
        writeManifest(store, "manifest-summary", summary(export, start, end).toString());
    }

    private ObjectNode summary(ExportState export, Instant start, Instant end) {
        boolean isIncremental = request.hasFromMillis();
        ObjectNode summary =
                JSON.createObjectNode()
                        .put("version", isIncremental ? "2023-08-01" : "2020-06-30")
                        .put("exportArn", arn())
                        .put("startTime", TIME.format(start))
                        .put("endTime", TIME.format(end))
                        .put("tableArn", request.getTableArn())
                        .put("tableId", export.getTo().getTable().getId());
        if (isIncremental) {
            summary.put(
                    "exportFromTime", TIME.format(Instant.ofEpochMilli(request.getFromMillis())));
        }
        summary.put(
                        isIncremental ? "exportToTime" : "exportTime",
                        TIME.format(Instant.ofEpochMilli(export.getToMillis())))
                .put("s3Bucket", request.getBucket())
                .put("s3Prefix", request.getPrefix().isEmpty() ? null : request.getPrefix())
                .putNull("s3SseAlgorithm")
                .putNull("s3SseKmsKeyId")
                .put("manifestFilesS3Key", key(FILES))
                .put("billedSizeBytes", export.getItemBytes())
                .put("itemCount", export.getItems())
                .put("outputFormat", "DYNAMODB_JSON");
        if (isIncremental) {
            summary.put("outputView", request.getView());
        }
        return summary.put("exportType", type());
    }

    public String type() {
        return request.hasFromMillis() ? "INCREMENTAL_EXPORT" : "FULL_EXPORT";
    }

    private void writeManifest(ObjectStore store, String name, String text) throws IOException {
        byte[] content = text.getBytes(UTF_8);
        store.put(key(name + ".md5"), Base64.getEncoder().encode(md5(content)));
        store.put(key(name + ".json"), content);
    }

    /// Whether an object is a manifest or marker of an export, and therefore holds no items.
    public static boolean isMetadata(String key) {
        return METADATA.matcher(key).matches();
    }

    /// Says why the objects are not at most one finished export; empty if they are.
    public static Optional<String> whyNotOneExport(
            ObjectStore store, List<ObjectStore.Entry> objects) throws IOException {
        List<String> exports =
                objects.stream()
                        .map(object -> EXPORT.matcher(object.key()))
                        .filter(Matcher::lookingAt)
                        .map(Matcher::group)
                        .distinct()
                        .limit(2)
                        .toList();
        if (exports.size() > 1) {
            return Optional.of(
                    "the prefix holds several exports; choose one, such as "
                            + ErrorText.value(exports.getFirst()));
        }
        for (String export : exports) {
            if (!store.list(export + "_started").isEmpty()
                    && store.list(export + "manifest-summary.json").isEmpty()) {
                return Optional.of("the export " + ErrorText.value(export) + " is not finished");
            }
        }
        return Optional.empty();
    }

    /// The first data file that a manifest among the objects lists, but that is not among them.
    public static Optional<String> missingFile(ObjectStore store, List<ObjectStore.Entry> objects)
            throws IOException {
        Set<String> names =
                objects.stream()
                        .map(object -> object.key().substring(object.key().lastIndexOf('/') + 1))
                        .collect(Collectors.toSet());
        for (ObjectStore.Entry object : objects) {
            if (object.key().endsWith(FILES) && object.bytes() <= OBJECT_BYTES_MAX) {
                Optional<String> missing =
                        DATA_FILE
                                .matcher(
                                        new String(
                                                store.get(object.key(), OBJECT_BYTES_MAX), UTF_8))
                                .results()
                                .map(file -> file.group(1))
                                .filter(name ->
                                        !names.contains(name)
                                                && !names.contains(name.replace(".gz", "")))
                                .findFirst();
                if (missing.isPresent()) {
                    return missing;
                }
            }
        }
        return Optional.empty();
    }

    private String key(String name) {
        return root + id + "/" + name;
    }

    private String dataKey(HashRange range, int number) {
        String seed = id + "/" + number + (range.getIndex() == 0 ? "" : "/" + range.getIndex());
        String name =
                "data/"
                        + BaseEncoding.base32()
                                .lowerCase()
                                .omitPadding()
                                .encode(md5(seed.getBytes(UTF_8)))
                        + ".json.gz";
        return request.hasFromMillis() ? root + name : key(name);
    }

    @SuppressWarnings("deprecation") // The format prescribes MD5.
    private static byte[] md5(byte[] content) {
        return Hashing.md5().hashBytes(content).asBytes();
    }
}
