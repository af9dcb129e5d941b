package io.kvasir.router.dynamodb.operation.resource;

import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.table.ChangeStream;
import io.kvasir.model.table.StreamTagChange;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableChange;
import io.kvasir.model.table.TableName;
import io.kvasir.router.access.Resource;
import io.kvasir.router.dynamodb.error.DynamoDbErrorType;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.router.dynamodb.json.Structure;
import io.kvasir.router.dynamodb.operation.Call;
import io.kvasir.router.dynamodb.operation.Core;
import io.kvasir.router.dynamodb.operation.TableArn;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Validation of the `ResourceArn` of tag and policy operations, which names a table or stream.
public final class ResourceArn {
    private static final int ACCOUNT = 4;
    private static final Pattern TABLE =
            Pattern.compile("arn:aws[a-z-]*:dynamodb:.+:\\d+:table/([^/]{3,})(?:/stream/([^/]+))?");

    private ResourceArn() {}

    /// Returns the ARN, or denies access if it belongs to another account.
    static String requireArn(Structure request, String operation, TableArn here) {
        @Nullable String arn = request.text("ResourceArn");
        if (arn == null) {
            throw DynamoDbException.validation("Invalid TableArn");
        }
        String[] parts = arn.split(":", -1);
        if (parts.length > ACCOUNT && !parts[ACCOUNT].equals(here.account())) {
            throw DynamoDbException.of(
                    DynamoDbErrorType.ACCESS_DENIED,
                    "User: arn:aws:iam::"
                            + here.account()
                            + ":user/kvasir is not authorized to perform: dynamodb:"
                            + operation
                            + " on resource: "
                            + arn);
        }
        return arn;
    }

    /// Returns the table that the ARN names, or whose stream it names.
    public static TableName requireTable(String arn) {
        var parts = TABLE.matcher(arn);
        if (parts.matches()) {
            try {
                return new TableName(parts.group(1));
            } catch (InvalidArgumentException e) {
                throw invalid(arn);
            }
        }
        throw invalid(arn);
    }

    /// Returns the table or stream that a request names.
    static Resource resource(Structure request) {
        String arn = request.text("ResourceArn", "");
        Resource table = Resource.of(requireTable(arn));
        return streamLabel(arn).map(table::stream).orElse(table);
    }

    static Optional<String> streamLabel(String arn) {
        var parts = TABLE.matcher(arn);
        return parts.matches() ? Optional.ofNullable(parts.group(2)) : Optional.empty();
    }

    /// Returns the stream that the ARN names, or empty if it names the table itself.
    ///
    /// @throws DynamoDbException ResourceNotFoundException if the table has no such stream
    static Optional<ChangeStream> stream(String arn, Table table) {
        return streamLabel(arn)
                .map(label ->
                        table.streams().stream()
                                .filter(stream -> Resource.label(stream).equals(label))
                                .findFirst()
                                .orElseThrow(() ->
                                        DynamoDbException.of(
                                                DynamoDbErrorType.RESOURCE_NOT_FOUND,
                                                "Requested resource not found: Stream: "
                                                        + label
                                                        + " not found for Table: "
                                                        + table.name())));
    }

    /// Changes the tags of the table or stream that the ARN names.
    static void changeTags(
            Core core,
            Call call,
            String arn,
            SequencedMap<String, String> put,
            List<String> removed) {
        TableName table = requireTable(arn);
        TableChange change =
                streamLabel(arn)
                        .flatMap(_ -> stream(arn, core.described(call, table)))
                        .map(stream -> new StreamTagChange(stream.number(), put, removed))
                        .map(tags -> TableChange.builder().streamTags(tags).build())
                        .orElseGet(() -> TableChange.ofTags(put, removed));
        core.awaitTable(call, table, by -> core.tables().update(table, change, by));
    }

    private static DynamoDbException invalid(String arn) {
        return DynamoDbException.validation(
                "Invalid TableArn: Invalid ResourceArn provided as input " + arn);
    }

    /// Replaces the message of a ResourceNotFoundException.
    static DynamoDbException withNotFoundMessage(DynamoDbException e, String message) {
        return e.error().type() == DynamoDbErrorType.RESOURCE_NOT_FOUND
                ? DynamoDbException.of(DynamoDbErrorType.RESOURCE_NOT_FOUND, message)
                : e;
    }

    static String notFound(String arn) {
        return "Requested resource not found: ResourcArn: " + arn + " not found";
    }
}
