package io.kvasir.router.dynamodb.operation;

import io.kvasir.model.Limits;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.Errors;
import io.kvasir.router.dynamodb.error.DynamoDbError;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.router.dynamodb.json.Structure;
import io.kvasir.routing.TableAdmin.TablePage;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The tables of one access key and region: those whose stored names start with a prefix. Requests
/// get the prefix before they run and responses lose it, so operations see ordinary tables.
///
/// @param prefix empty if all callers share all tables
public record Namespace(String prefix) {
    public static final Namespace SHARED = new Namespace("");

    private static final int HASH_CHARS = 16;
    private static final Pattern BEFORE_NAME = Pattern.compile("^(arn:[^/]*:)?table/");

    static Namespace of(String accessKeyId, String region) {
        String hash = uuid(accessKeyId + "/" + region).replace("-", "");
        return new Namespace(hash.substring(0, HASH_CHARS) + ".");
    }

    private static String uuid(String text) {
        return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)).toString();
    }

    /// Runs an operation in this namespace.
    ///
    /// @param request is changed to the stored names before `operation` is called
    public CompletableFuture<byte[]> serve(
            Structure request, Supplier<CompletableFuture<byte[]>> operation) {
        if (prefix.isEmpty()) {
            return operation.get();
        }
        request.replaceTexts((member, text) -> stored(request, member, text));
        return CompletableFuture.completedFuture(operation)
                .thenCompose(Supplier::get)
                .thenApply(json ->
                        shown(new String(json, StandardCharsets.UTF_8))
                                .getBytes(StandardCharsets.UTF_8))
                .exceptionallyCompose(thrown -> CompletableFuture.failedFuture(shown(thrown)));
    }

    private String stored(Structure request, String member, String text) {
        if (member.endsWith("TableName")
                || member.endsWith("TableArn")
                || member.equals("RequestItems")) {
            return stored(text);
        }
        return switch (member) {
            case "ClientRequestToken" -> uuid(prefix + text);
            case "ClientToken" -> prefix + text;
            // Only the page token of ListContributorInsights contains a table's name as text.
            case "NextToken" ->
                    request.shape().name().equals("ListContributorInsightsInput")
                            ? prefix + text
                            : text;
            case "ResourceId", "ResourceIds", "ShardIterator" -> storedArn(text);
            default -> member.endsWith("Arn") ? storedArn(text) : text;
        };
    }

    /// Returns the stored form of a table's name or ARN. A name that is too short stays invalid.
    public String stored(String nameOrArn) {
        if (prefix.isEmpty() || nameOrArn.length() < Limits.TABLE_NAME_CHARS_MIN) {
            return nameOrArn;
        }
        if (nameOrArn.startsWith("arn:")) {
            return storedArn(nameOrArn);
        }
        int charsMax = Limits.TABLE_NAME_CHARS_MAX - prefix.length();
        if (nameOrArn.length() > charsMax) {
            throw DynamoDbException.validation(
                    "TableName has %d characters; the limit for isolated tables is %d"
                            .formatted(nameOrArn.length(), charsMax));
        }
        return prefix + nameOrArn;
    }

    private String storedArn(String arn) {
        Matcher before = BEFORE_NAME.matcher(arn);
        return before.lookingAt() ? before.group() + prefix + arn.substring(before.end()) : arn;
    }

    private String shown(String text) {
        return text.replace(prefix, "");
    }

    private Throwable shown(Throwable thrown) {
        if (!(Errors.cause(thrown) instanceof DynamoDbException known)) {
            return thrown;
        }
        DynamoDbError error = known.error();
        return new DynamoDbException(
                new DynamoDbError(
                        error.type(),
                        shown(error.message()),
                        error.item(),
                        error.reasons(),
                        error.throttling()));
    }

    /// Whether a table, given by its stored name or ARN, is in this namespace.
    public boolean contains(String nameOrArn) {
        return BEFORE_NAME.matcher(nameOrArn).replaceFirst("").startsWith(prefix);
    }

    /// The name after which this namespace's tables are listed.
    Optional<TableName> start() {
        return prefix.isEmpty() ? Optional.empty() : Optional.of(new TableName(prefix));
    }

    TablePage own(TablePage page) {
        return new TablePage(
                page.tables().stream().filter(table -> contains(table.value())).toList(),
                page.lastEvaluatedTable().filter(table -> contains(table.value())));
    }
}
