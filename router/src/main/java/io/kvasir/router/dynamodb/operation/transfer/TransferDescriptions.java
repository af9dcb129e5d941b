package io.kvasir.router.dynamodb.operation.transfer;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.kvasir.archive.interchange.ExportLayout;
import io.kvasir.archive.json.JsonFormat;
import io.kvasir.archive.json.JsonItems;
import io.kvasir.jobs.Job;
import io.kvasir.jobs.transfer.TransferRecords;
import io.kvasir.jobs.transfer.Transfers;
import io.kvasir.model.item.Item;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.ExportFilter;
import io.kvasir.proto.internal.v1.ExportRequest;
import io.kvasir.proto.internal.v1.ExportState;
import io.kvasir.proto.internal.v1.ImportState;
import io.kvasir.router.dynamodb.json.Structure;
import io.kvasir.router.dynamodb.operation.TableArn;
import io.kvasir.router.dynamodb.operation.TableEncryption;
import io.kvasir.router.dynamodb.shape.Shape;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;

/// DynamoDB's descriptions of export and import jobs.
final class TransferDescriptions {
    private static final ObjectMapper JSON = new ObjectMapper();

    private TransferDescriptions() {}

    static ObjectNode ofExport(Job job, TableEncryption encryption) {
        ExportState state = job.state(ExportState.parser());
        ExportRequest request = state.getRequest();
        ExportLayout layout = new ExportLayout(TransferRecords.publicId(job), request);
        ObjectNode export =
                outcome(job, "ExportStatus", List.of())
                        .put("ExportArn", layout.arn())
                        .put("TableArn", request.getTableArn())
                        .put("TableId", state.getTo().getTable().getId())
                        .put("ClientToken", request.getClientToken())
                        .put("S3Bucket", request.getBucket())
                        .put("ExportFormat", "DYNAMODB_JSON")
                        .put("ExportType", layout.type())
                        .put("ItemCount", state.getItems())
                        .put("BilledSizeBytes", state.getItemBytes());
        if (encryption.isAvailable().getAsBoolean()) {
            export.put("S3SseAlgorithm", "AES256");
        }
        if (!request.getPrefix().isEmpty()) {
            export.put("S3Prefix", request.getPrefix());
        }
        if (!request.getBucketOwner().isEmpty()) {
            export.put("S3BucketOwner", request.getBucketOwner());
        }
        if (request.hasFilter()) {
            describe(request.getFilter(), export.putObject("FilterSpecification"));
        }
        if (request.hasFromMillis()) {
            export.putObject("IncrementalExportSpecification")
                    .put("ExportFromTime", seconds(request.getFromMillis()))
                    .put("ExportToTime", seconds(state.getToMillis()))
                    .put("ExportViewType", request.getView());
        } else {
            export.put("ExportTime", seconds(state.getToMillis()));
        }
        return state.getComplete() ? export.put("ExportManifest", layout.summaryKey()) : export;
    }

    private static void describe(ExportFilter filter, ObjectNode into) {
        into.put("KeyConditionExpression", filter.getKeyCondition())
                .put("FilterExpression", filter.getFilter())
                .put("ProjectionExpression", filter.getProjection());
        into.properties().removeIf(member -> member.getValue().asText().isEmpty());
        if (filter.getNamesCount() > 0) {
            into.set("ExpressionAttributeNames", JSON.valueToTree(filter.getNamesMap()));
        }
        if (filter.getValuesCount() > 0) {
            StringWriter text = new StringWriter();
            try (JsonGenerator json = JSON.createGenerator(text)) {
                JsonItems.writeItem(
                        json,
                        new Item(new LinkedHashMap<>(ItemCodec.fromWire(filter.getValuesMap()))),
                        JsonFormat.DYNAMODB);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            into.putRawValue("ExpressionAttributeValues", new RawValue(text.toString()));
        }
    }

    static ObjectNode ofImport(Job job, TableArn arn) {
        ImportState state = job.state(ImportState.parser());
        String table = arn.of(state.getRequest().getTable().getTable());
        ImportState counts =
                state.hasProgress() && !state.getFilled() ? state.getProgress() : state;
        ObjectNode description =
                outcome(job, "ImportStatus", state.getErrorSamplesList())
                        .put("ImportArn", table + "/import/" + TransferRecords.publicId(job))
                        .put("TableArn", table)
                        .put("TableId", state.getTableId())
                        .put("InputCompressionType", state.getRequest().getCompression())
                        .put(
                                "ProcessedSizeBytes",
                                counts.getPlainBytes() > 0 ? counts.getPlainBytes() : job.done())
                        .put("ProcessedItemCount", counts.getImported() + counts.getErrors())
                        .put("ImportedItemCount", counts.getImported())
                        .put("ErrorCount", counts.getErrors());
        return description.setAll(parsed(state.getRequest().getParametersJson()));
    }

    static ObjectNode parsed(String json) {
        try {
            return (ObjectNode) JSON.readTree(json);
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// @param details stand in for DynamoDB's CloudWatch log
    static ObjectNode outcome(Job job, String status, List<String> details) {
        ObjectNode outcome =
                JSON.createObjectNode().put("StartTime", seconds(job.created().toEpochMilli()));
        if (job.status() == Job.Status.RUNNING) {
            outcome.put(status, "IN_PROGRESS");
            return job.error().isEmpty()
                    ? outcome
                    : outcome.put("FailureMessage", "Retrying: " + job.error());
        }
        outcome.put("EndTime", seconds(job.updated().toEpochMilli()));
        if (job.status() == Job.Status.SUCCEEDED) {
            return outcome.put(status, "COMPLETED");
        }
        return outcome.put(
                        status,
                        job.errorCode().equals(Transfers.CANCELLED) ? "CANCELLED" : "FAILED")
                .put("FailureCode", job.errorCode())
                .put(
                        "FailureMessage",
                        (job.errorMessage() + "\n" + String.join("\n", details)).strip());
    }

    /// Converts a parsed request back to JSON, with its members in a fixed order.
    static JsonNode json(Object value) {
        return switch (value) {
            case Structure structure -> {
                ObjectNode object = JSON.createObjectNode();
                for (Shape.Member member : structure.shape().members()) {
                    Optional.ofNullable(structure.get(member.name()))
                            .ifPresent(each -> object.set(member.name(), json(each)));
                }
                yield object;
            }
            case List<?> list ->
                    JSON.createArrayNode()
                            .addAll(list.stream().map(TransferDescriptions::json).toList());
            default -> JSON.valueToTree(value);
        };
    }

    static BigDecimal seconds(long millis) {
        return BigDecimal.valueOf(millis, 3);
    }
}
