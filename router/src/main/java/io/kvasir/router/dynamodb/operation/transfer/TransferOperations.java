package io.kvasir.router.dynamodb.operation.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvasir.jobs.Job;
import io.kvasir.jobs.transfer.TransferRecords;
import io.kvasir.jobs.transfer.Transfers;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.proto.Errors;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.ExportFilter;
import io.kvasir.proto.internal.v1.ExportRequest;
import io.kvasir.proto.internal.v1.ImportRequest;
import io.kvasir.proto.v1.RestoreSource;
import io.kvasir.router.access.CopyAccess;
import io.kvasir.router.access.RequestGuard;
import io.kvasir.router.access.Resource;
import io.kvasir.router.dynamodb.error.DynamoDbErrorType;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.router.dynamodb.json.AttributeMap;
import io.kvasir.router.dynamodb.json.Structure;
import io.kvasir.router.dynamodb.operation.AccessRule;
import io.kvasir.router.dynamodb.operation.ApiOperation;
import io.kvasir.router.dynamodb.operation.Call;
import io.kvasir.router.dynamodb.operation.ChildArn;
import io.kvasir.router.dynamodb.operation.Core;
import io.kvasir.router.dynamodb.operation.TableArn;
import io.kvasir.router.dynamodb.operation.table.CreateTableHandler;
import io.kvasir.router.dynamodb.shape.Shape;
import io.kvasir.routing.Caller;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The operations that start, describe and list exports and imports.
public final class TransferOperations {
    static final String NO_ION = "The format ION is not supported; use DYNAMODB_JSON";

    /// Some SDKs require a page token of 112 hexadecimal digits.
    private static final String TOKEN_PADDING = "0".repeat(90);

    private static final Pattern PAGE_TOKEN =
            Pattern.compile("([0-9]{14})([0-9a-f]{8})" + TOKEN_PADDING);
    private static final double SECONDS_MAX = 4_102_444_800.0;

    /// The differences between exports and imports.
    ///
    /// @param summary the members of a description that a list includes
    private record Kind(
            String name,
            TransferRecords records,
            Function<Job, ObjectNode> description,
            String descriptionMember,
            DynamoDbErrorType notFound,
            DynamoDbErrorType conflict,
            List<String> summary) {}

    private final Core core;
    private final TableArn arn;
    private final Transfers transfers;
    private final Kind exports;
    private final Kind imports;

    public TransferOperations(Core core, TableArn arn, Transfers transfers) {
        this.core = core;
        this.arn = arn;
        this.transfers = transfers;
        this.exports =
                new Kind(
                        "Export",
                        transfers.exports(),
                        job -> TransferDescriptions.ofExport(job, core.encryption()),
                        "ExportDescription",
                        DynamoDbErrorType.EXPORT_NOT_FOUND,
                        DynamoDbErrorType.EXPORT_CONFLICT,
                        List.of("ExportArn", "ExportStatus", "ExportType"));
        this.imports =
                new Kind(
                        "Import",
                        transfers.imports(),
                        job -> TransferDescriptions.ofImport(job, arn),
                        "ImportTableDescription",
                        DynamoDbErrorType.IMPORT_NOT_FOUND,
                        DynamoDbErrorType.IMPORT_CONFLICT,
                        List.of(
                                "ImportArn",
                                "ImportStatus",
                                "TableArn",
                                "S3BucketSource",
                                "InputFormat",
                                "StartTime",
                                "EndTime"));
    }

    public List<ApiOperation> all() {
        AccessRule listing = AccessRule.on(request -> AccessRule.listed(request, "TableArn"));
        return List.of(
                operation(
                        TransferShapes.EXPORT,
                        (_, request, guard) -> authorizeExport(request, guard),
                        exports,
                        (request, by) ->
                                reply(exports, transfers.startExport(exportRequest(request), by))),
                operation(
                        TransferShapes.IMPORT,
                        (_, request, guard) -> authorizeImport(request, guard),
                        imports,
                        (request, by) -> reply(imports, startImport(importRequest(request), by))),
                operation(
                        TransferShapes.DESCRIBE_EXPORT,
                        AccessRule.on(request -> child("export", request.text("ExportArn", ""))),
                        exports,
                        (request, _) -> describe(exports, request)),
                operation(
                        TransferShapes.DESCRIBE_IMPORT,
                        AccessRule.on(request -> child("import", request.text("ImportArn", ""))),
                        imports,
                        (request, _) -> describe(imports, request)),
                ApiOperation.blocking(
                        TransferShapes.LIST_EXPORTS,
                        listing,
                        (request, call) ->
                                run(
                                        exports,
                                        call,
                                        _ ->
                                                list(
                                                        exports,
                                                        request,
                                                        call,
                                                        "MaxResults",
                                                        "ExportSummaries"))),
                ApiOperation.blocking(
                        TransferShapes.LIST_IMPORTS,
                        listing,
                        (request, call) ->
                                run(
                                        imports,
                                        call,
                                        _ ->
                                                list(
                                                        imports,
                                                        request,
                                                        call,
                                                        "PageSize",
                                                        "ImportSummaryList"))));
    }

    private ApiOperation operation(
            Shape.Structure input,
            AccessRule rule,
            Kind kind,
            BiFunction<Structure, Caller, ObjectNode> handler) {
        return ApiOperation.blocking(
                input, rule, (request, call) -> run(kind, call, by -> handler.apply(request, by)));
    }

    private byte[] run(Kind kind, Call call, Function<Caller, ObjectNode> handler) {
        return core.await(
                call,
                by -> {
                    try {
                        return CompletableFuture.completedFuture(
                                handler.apply(by).toString().getBytes(UTF_8));
                    } catch (RequestFailedException | InvalidArgumentException e) {
                        throw error(kind, Errors.of(e));
                    }
                });
    }

    private Job startImport(ImportRequest request, Caller by) {
        return transfers.startImport(
                request,
                CopyAccess.restrictedOwner(by, request.getBucket(), request.getPrefix()),
                by);
    }

    private static void authorizeExport(Structure request, RequestGuard guard) {
        var source =
                RestoreSource.newBuilder()
                        .setTable(Core.name(request.text("TableArn", "")).value());
        @Nullable Structure period = request.structure("IncrementalExportSpecification");
        (period == null ? request.millis("ExportTime") : period.millis("ExportToTime"))
                .ifPresent(source::setTimeMs);
        guard.copies()
                .requireExport(
                        source.build(), request.text("S3Bucket", ""), request.text("S3Prefix", ""));
    }

    private static void authorizeImport(Structure request, RequestGuard guard) {
        Structure source = Objects.requireNonNull(request.structure("S3BucketSource"));
        Structure table = Objects.requireNonNull(request.structure("TableCreationParameters"));
        guard.copies()
                .requireImport(
                        source.text("S3Bucket", ""),
                        source.text("S3KeyPrefix", ""),
                        AccessRule.table(table));
    }

    private static Resource child(String kind, String text) {
        ChildArn arn = ChildArn.parse(kind, text);
        return Resource.of(arn.table()).child(kind, arn.id());
    }

    private static RuntimeException error(Kind kind, RequestFailure failure) {
        DynamoDbErrorType type =
                switch (failure.code()) {
                    case TOKEN_MISMATCH -> kind.conflict;
                    case INVALID_RESTORE_TIME -> DynamoDbErrorType.INVALID_EXPORT_TIME;
                    case TABLE_NOT_FOUND -> DynamoDbErrorType.TABLE_NOT_FOUND;
                    case PRECONDITION_FAILED -> DynamoDbErrorType.VALIDATION;
                    default -> null;
                };
        return type == null ? failure.toException() : DynamoDbException.of(type, failure.message());
    }

    private ExportRequest exportRequest(Structure request) {
        require(!"ION".equals(request.text("ExportFormat")), NO_ION);
        requireNoKms(request);
        core.encryption().requireForOutput(request);
        String table = Core.name(request.text("TableArn", "")).value();
        ExportRequest.Builder export =
                ExportRequest.newBuilder()
                        .setClientToken(token(request))
                        .setTable(table)
                        .setTableArn(arn.of(table))
                        .setBucket(request.text("S3Bucket", ""))
                        .setBucketOwner(request.text("S3BucketOwner", ""))
                        .setPrefix(request.text("S3Prefix", ""));
        Optional.ofNullable(request.structure("FilterSpecification"))
                .map(TransferOperations::filter)
                .ifPresent(export::setFilter);
        Structure increment = request.structure("IncrementalExportSpecification");
        require(
                "INCREMENTAL_EXPORT".equals(request.text("ExportType")) == (increment != null),
                "ExportType INCREMENTAL_EXPORT and IncrementalExportSpecification require each other");
        millis(request, "ExportTime").ifPresent(export::setToMillis);
        if (increment != null) {
            require(
                    increment.has("ExportFromTime") && !request.has("ExportTime"),
                    "An incremental export requires ExportFromTime, and takes ExportToTime instead of ExportTime");
            millis(increment, "ExportFromTime").ifPresent(export::setFromMillis);
            millis(increment, "ExportToTime").ifPresent(export::setToMillis);
            export.setView(increment.text("ExportViewType", "NEW_AND_OLD_IMAGES"));
        }
        return export.build();
    }

    /// An empty expression or map is rejected, because taking it as absent would export too much.
    private static ExportFilter filter(Structure filter) {
        for (String member :
                List.of("KeyConditionExpression", "FilterExpression", "ProjectionExpression")) {
            require(
                    !"".equals(filter.text(member)),
                    "Invalid " + member + ": The expression can not be empty;");
        }
        AttributeMap values = filter.attributes("ExpressionAttributeValues");
        Map<String, String> names = filter.entries("ExpressionAttributeNames");
        require(
                values == null || !values.values().isEmpty(),
                "ExpressionAttributeValues must not be empty");
        require(
                !filter.has("ExpressionAttributeNames") || !names.isEmpty(),
                "ExpressionAttributeNames must not be empty");
        return ExportFilter.newBuilder()
                .setKeyCondition(filter.text("KeyConditionExpression", ""))
                .setFilter(filter.text("FilterExpression", ""))
                .setProjection(filter.text("ProjectionExpression", ""))
                .putAllNames(names)
                .putAllValues(values == null ? Map.of() : ItemCodec.toWire(values.values()))
                .build();
    }

    private ImportRequest importRequest(Structure request) {
        String format = request.text("InputFormat", "");
        require(!format.equals("ION"), NO_ION);
        Structure source = Objects.requireNonNull(request.structure("S3BucketSource"));
        Structure table = Objects.requireNonNull(request.structure("TableCreationParameters"));
        core.encryption().require(table);
        ImportRequest.Builder result =
                ImportRequest.newBuilder()
                        .setClientToken(token(request))
                        .setTable(CreateTableHandler.definition(table))
                        .setBucket(source.text("S3Bucket", ""))
                        .setPrefix(source.text("S3KeyPrefix", ""))
                        .setFormat(format)
                        .setCompression(request.text("InputCompressionType", "NONE"))
                        .setParametersJson(TransferDescriptions.json(request).toString());
        for (Structure key : table.structures("AttributeDefinitions")) {
            result.putKeyTypes(key.text("AttributeName", ""), key.text("AttributeType", ""));
        }
        Structure options = request.structure("InputFormatOptions");
        Structure csv = options == null ? null : options.structure("Csv");
        if (csv != null) {
            require(format.equals("CSV"), "InputFormatOptions.Csv requires the InputFormat CSV");
            result.setDelimiter(csv.text("Delimiter", "")).addAllHeader(csv.texts("HeaderList"));
        }
        return result.build();
    }

    /// The whole ARN must match, because policies were checked against the table in it.
    private static ObjectNode describe(Kind kind, Structure request) {
        String member = kind.name + "Arn";
        String wanted = request.text(member, "");
        return kind.records
                .find(wanted.substring(wanted.lastIndexOf('/') + 1))
                .map(job -> reply(kind, job))
                .filter(reply -> reply.findPath(member).asText().equals(wanted))
                .orElseThrow(() ->
                        DynamoDbException.of(kind.notFound, kind.name + " not found: " + wanted));
    }

    private ObjectNode list(
            Kind kind, Structure request, Call call, String limitMember, String listMember) {
        String table =
                request.has("TableArn") ? ":table/" + Core.name(request.text("TableArn", "")) : "";
        long limit =
                Objects.requireNonNullElse(
                        request.whole(limitMember), (long) TransferShapes.PAGE_MAX);
        Matcher token =
                PAGE_TOKEN.matcher(request.text("NextToken", "9".repeat(22) + TOKEN_PADDING));
        require(token.matches(), "NextToken is not from an earlier response");
        ObjectNode reply = JsonNodeFactory.instance.objectNode();
        ArrayNode summaries = reply.putArray(listMember);
        for (Job job : kind.records.newestFirst()) {
            String id = TransferRecords.publicId(job);
            ObjectNode description = kind.description.apply(job);
            if (id.compareTo(token.group(1) + "-" + token.group(2)) <= 0
                    && description.path("TableArn").asText().endsWith(table)
                    && core.namespace(call).contains(description.path("TableArn").asText())) {
                if (summaries.size() == limit) {
                    return reply.put("NextToken", id.replace("-", "") + TOKEN_PADDING);
                }
                summaries.add(description.retain(kind.summary));
            }
        }
        return reply;
    }

    private static ObjectNode reply(Kind kind, Job job) {
        return JsonNodeFactory.instance
                .objectNode()
                .set(kind.descriptionMember, kind.description.apply(job));
    }

    static String token(Structure request) {
        return request.text("ClientToken", UUID.randomUUID().toString());
    }

    private static Optional<Long> millis(Structure request, String member) {
        Double seconds = request.fraction(member);
        if (seconds != null && !(seconds > 0 && seconds < SECONDS_MAX)) {
            throw DynamoDbException.of(
                    DynamoDbErrorType.INVALID_EXPORT_TIME,
                    member + " is " + seconds + "; it must be a past time in epoch seconds");
        }
        return Optional.ofNullable(seconds).map(time -> Math.round(time * 1000));
    }

    static void requireNoKms(Structure output) {
        require(
                !"KMS".equals(output.text("S3SseAlgorithm")) && !output.has("S3SseKmsKeyId"),
                "S3SseAlgorithm KMS and S3SseKmsKeyId are not supported; set the bucket's default encryption instead");
    }

    static void require(boolean condition, String message) {
        if (!condition) {
            throw DynamoDbException.validation(message);
        }
    }
}
