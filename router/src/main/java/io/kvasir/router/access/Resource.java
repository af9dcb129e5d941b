package io.kvasir.router.access;

import io.kvasir.access.policy.Account;
import io.kvasir.model.Limits;
import io.kvasir.model.error.ErrorText;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.table.ChangeStream;
import io.kvasir.model.table.ResourcePolicy;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.model.table.TableSettings;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The target of an action: a table, something that belongs to it, or no particular table.
///
/// @param path the part of the ARN after the table name
public record Resource(Optional<TableName> table, String path) {
    private static final String STREAM = "/stream/";
    private static final String BULK = "bulk-operation/";
    private static final String OBJECTS = "arn:aws:s3:::";
    private static final String ALL_STREAMS = STREAM + "*";
    private static final DateTimeFormatter LABEL =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSS").withZone(ZoneOffset.UTC);

    /// The resource `*`, for actions on the account or the cluster.
    public static final Resource ACCOUNT = new Resource(Optional.empty(), "*");

    /// The resource `table/*`, for listings.
    public static final Resource TABLES = new Resource(Optional.empty(), "");

    public static final Resource BULK_OPERATIONS = bulkOperation("*");

    public static Resource bulkOperation(String id) {
        return new Resource(Optional.empty(), BULK + ErrorText.value(id));
    }

    public static Resource of(TableName table) {
        return new Resource(Optional.of(table), "");
    }

    /// @param name empty for the table itself
    public Resource index(Optional<String> name) {
        int chars = name.map(String::length).orElse(0);
        if (chars > Limits.TABLE_NAME_CHARS_MAX) {
            throw new InvalidArgumentException(
                    "the index name has "
                            + chars
                            + " characters; the limit is "
                            + Limits.TABLE_NAME_CHARS_MAX);
        }
        return name.map(index -> new Resource(table, "/index/" + index)).orElse(this);
    }

    /// Returns the last part of a stream's ARN: its creation time.
    public static String label(ChangeStream stream) {
        return LABEL.format(stream.createdAt());
    }

    public Resource stream(String label) {
        return new Resource(table, STREAM + label);
    }

    /// Every stream that the table retains, for requests that do not name one by its ARN.
    public Resource streams() {
        return new Resource(table, ALL_STREAMS);
    }

    /// @param kind `backup`, `export` or `import`
    public Resource child(String kind, String id) {
        return new Resource(table, "/" + kind + "/" + id);
    }

    /// The objects of an archive whose keys start with a prefix.
    static Resource objects(String archive, String prefix) {
        return object(archive, prefix + "*");
    }

    static Resource object(String archive, String key) {
        return new Resource(Optional.empty(), OBJECTS + archive + "/" + key);
    }

    public String arn(Account account) {
        if (path.startsWith(BULK)) {
            return "arn:aws:dynamodb:" + account.region() + ":" + account.id() + ":" + path;
        }
        return equals(ACCOUNT) || path.startsWith("arn:")
                ? path
                : account.tableArn(table.map(TableName::value).orElse("*")) + path;
    }

    /// A resource with the state that decisions depend on.
    record Resolved(Resource resource, Map<String, String> tags, Optional<ResourcePolicy> policy) {}

    /// An index shares the tags and policy of its table; a stream has its own.
    ///
    /// @return at least one element
    List<Resolved> resolve(Optional<Table> found) {
        if (found.isPresent() && !path.startsWith(STREAM)) {
            TableSettings settings = found.get().settings();
            return List.of(new Resolved(this, settings.tags(), settings.resourcePolicy()));
        }
        List<Resolved> streams =
                found.map(Table::streams).orElse(List.of()).stream()
                        .map(each ->
                                new Resolved(
                                        stream(label(each)), each.tags(), each.resourcePolicy()))
                        .filter(each -> path.equals(ALL_STREAMS) || equals(each.resource()))
                        .toList();
        return streams.isEmpty()
                ? List.of(new Resolved(this, Map.of(), Optional.empty()))
                : streams;
    }
}
