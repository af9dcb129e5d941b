package io.kvasir.router.dynamodb.operation.transfer;

import static io.kvasir.router.dynamodb.operation.transfer.TransferOperations.require;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvasir.access.policy.Account;
import io.kvasir.jobs.bulk.BulkJob;
import io.kvasir.jobs.bulk.BulkJobs;
import io.kvasir.model.error.ErrorText;
import io.kvasir.proto.internal.v1.BulkPutRequest;
import io.kvasir.proto.internal.v1.BulkState;
import io.kvasir.proto.internal.v1.BulkUsage;
import io.kvasir.proto.v1.BulkOperation;
import io.kvasir.router.access.BulkAccess;
import io.kvasir.router.access.Resource;
import io.kvasir.router.dynamodb.json.Structure;
import io.kvasir.router.dynamodb.operation.AccessRule;
import io.kvasir.router.dynamodb.operation.ApiOperation;
import io.kvasir.router.dynamodb.operation.Call;
import io.kvasir.router.dynamodb.operation.Core;
import io.kvasir.router.dynamodb.operation.TableArn;
import io.kvasir.router.dynamodb.shape.Shape;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The operations that start, describe, list and cancel bulk puts.
public record BulkPutOperations(Core core, TableArn arn, BulkJobs jobs) {
    private static final Pattern ARN =
            Pattern.compile("arn:aws[a-z-]*:dynamodb:[^:]*:[^:]*:bulk-operation/([\\w-]+)");
    private static final long PAGE_DEFAULT = 10;

    public List<ApiOperation> all() {
        AccessRule onOperation = AccessRule.on(request -> Resource.bulkOperation(id(request)));
        return List.of(
                operation(
                        TransferShapes.START_BULK_PUT,
                        (_, request, guard) ->
                                new BulkAccess(guard).requireStart(putRequest(request)),
                        this::start),
                operation(
                        TransferShapes.DESCRIBE_BULK,
                        onOperation,
                        (request, call) -> described(find(request, call))),
                operation(
                        TransferShapes.CANCEL_BULK,
                        onOperation,
                        (request, call) ->
                                summary(jobs.cancel(find(request, call)))
                                        .retain("BulkOperationArn", "BulkOperationStatus")),
                operation(
                        TransferShapes.LIST_BULK,
                        AccessRule.on(_ -> Resource.BULK_OPERATIONS),
                        this::list));
    }

    private ApiOperation operation(
            Shape.Structure input, AccessRule rule, ApiOperation.Handler<ObjectNode> handler) {
        return ApiOperation.blocking(
                input,
                rule,
                (request, call) ->
                        core.run(call, _ -> handler.handle(request, call))
                                .toString()
                                .getBytes(UTF_8));
    }

    private ObjectNode start(Structure request, Call call) {
        return described(
                core.run(call, by -> jobs.startPut(putRequest(request), BulkAccess.owner(by), by)));
    }

    private BulkPutRequest putRequest(Structure request) {
        Structure input = Objects.requireNonNull(request.structure("InputS3Configuration"));
        Structure output = Objects.requireNonNull(request.structure("OutputS3Configuration"));
        List<String> reports = output.texts("OutputType");
        require(!"ION".equals(input.text("InputFormat")), TransferOperations.NO_ION);
        require(!reports.isEmpty(), "OutputType must have ERROR, CONDITION_CHECK_FAILURE or both");
        TransferOperations.requireNoKms(output);
        core.encryption().requireForOutput(output);
        ObjectNode parameters = (ObjectNode) TransferDescriptions.json(request);
        return BulkPutRequest.newBuilder()
                .setClientToken(TransferOperations.token(request))
                .setTable(Core.name(request.text("TableName", "")).value())
                .setInputBucket(input.text("S3Bucket", ""))
                .setInputPrefix(input.text("S3KeyPrefix", ""))
                .setCompression(input.text("InputCompressionType", "NONE"))
                .setOutputBucket(output.text("S3Bucket", ""))
                .setOutputPrefix(output.text("S3KeyPrefix", ""))
                .setReportsErrors(reports.contains("ERROR"))
                .setReportsConditions(reports.contains("CONDITION_CHECK_FAILURE"))
                .setMaxWriteUnits(
                        Objects.requireNonNullElse(request.whole("MaxWriteRequestUnits"), 0L))
                .setAccount(arn.account())
                .setParametersJson(
                        parameters
                                .put("PerformanceTier", request.text("PerformanceTier", "STANDARD"))
                                .without("TableName")
                                .toString())
                .build();
    }

    private static String id(Structure request) {
        String text = request.text("BulkOperationArn", "");
        Matcher parts = ARN.matcher(text);
        require(
                parts.matches(),
                "Invalid BulkOperationArn '"
                        + ErrorText.value(text)
                        + "'; it must be arn:aws:dynamodb:REGION:ACCOUNT:bulk-operation/ID");
        return parts.group(1);
    }

    private BulkJob find(Structure request, Call call) {
        String wanted = request.text("BulkOperationArn", "");
        return jobs.find(id(request))
                .filter(job -> isVisible(job, call) && arn(job).equals(wanted))
                .orElseThrow(() -> BulkJobs.notFound(wanted));
    }

    private boolean isVisible(BulkJob job, Call call) {
        return job.state().hasPut() && core.namespace(call).contains(job.state().getTable());
    }

    private String arn(BulkJob job) {
        return Resource.bulkOperation(job.id()).arn(new Account(arn.region(), arn.account()));
    }

    private ObjectNode list(Structure request, Call call) {
        int limit =
                Objects.requireNonNullElse(request.whole("MaxResults"), PAGE_DEFAULT).intValue();
        List<BulkJob> found =
                jobs.list(request.text("NextToken", ""))
                        .filter(job -> isVisible(job, call))
                        .limit(limit + 1L)
                        .toList();
        ObjectNode reply = JsonNodeFactory.instance.objectNode();
        reply.putArray("BulkOperationsSummaryList")
                .addAll(found.stream().limit(limit).map(this::summary).toList());
        return found.size() > limit ? reply.put("NextToken", found.get(limit - 1).id()) : reply;
    }

    private ObjectNode summary(BulkJob job) {
        BulkOperation operation = job.description();
        ObjectNode summary =
                JsonNodeFactory.instance
                        .objectNode()
                        .put("BulkOperationArn", arn(job))
                        .put("BulkOperationStatus", operation.getState().name())
                        .put("StartTime", TransferDescriptions.seconds(operation.getStartTimeMs()));
        return operation.getEndTimeMs() == 0
                ? summary
                : summary.put("EndTime", TransferDescriptions.seconds(operation.getEndTimeMs()));
    }

    private ObjectNode described(BulkJob job) {
        BulkState state = job.state();
        ObjectNode description =
                summary(job)
                        .put("ClientToken", state.getPut().getClientToken())
                        .put("ProcessedItemCount", state.getRead())
                        .put("FailedItemCount", state.getFailed())
                        .put("ProcessedInputBytes", state.getDone())
                        .setAll(TransferDescriptions.parsed(state.getPut().getParametersJson()));
        if (state.getTotal() > 0 || state.hasOutcome()) {
            description.put("TotalInputBytes", state.getTotal());
        }
        description
                .putArray("TableDetails")
                .addObject()
                .put("TableName", state.getTable())
                .put("TableId", state.getTableId());
        describe(
                state.getUsage(),
                description
                        .putArray("BulkOperationUsage")
                        .addObject()
                        .put("TableName", state.getTable()));
        description.setAll(
                TransferDescriptions.outcome(job.job(), "", List.of())
                        .retain("FailureCode", "FailureMessage"));
        return JsonNodeFactory.instance.objectNode().set("BulkOperationDescription", description);
    }

    private static void describe(BulkUsage usage, ObjectNode into) {
        String bytes = "BulkPutBytes";
        into.putObject("Table").put(bytes, usage.getTable());
        usage.getLocalIndexesMap()
                .forEach((index, sum) ->
                        into.withObjectProperty("LocalSecondaryIndexes")
                                .putObject(index)
                                .put(bytes, sum));
        usage.getGlobalIndexesMap()
                .forEach((index, sum) ->
                        into.withObjectProperty("GlobalSecondaryIndexes")
                                .putObject(index)
                                .put(bytes, sum));
        usage.getVectorIndexesMap()
                .forEach((index, sum) ->
                        into.withObjectProperty("VectorIndexes")
                                .putObject(index)
                                .put("BulkPutVectorBytes", sum));
        into.put(
                bytes,
                Stream.of(usage.getLocalIndexesMap(), usage.getGlobalIndexesMap())
                        .flatMap(sums -> sums.values().stream())
                        .reduce(usage.getTable(), Long::sum));
    }
}
