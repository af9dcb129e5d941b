package io.kvasir.router.dynamodb.operation.throughput;

import static io.kvasir.router.dynamodb.shape.Shape.integer;
import static io.kvasir.router.dynamodb.shape.Shape.oneOf;
import static io.kvasir.router.dynamodb.shape.Shape.structure;
import static io.kvasir.router.dynamodb.shape.Shape.text;

import io.kvasir.model.table.ContributorInsights;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.SettingsHistory;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableChange;
import io.kvasir.model.table.TableName;
import io.kvasir.model.table.ThroughputChange;
import io.kvasir.router.dynamodb.error.DynamoDbErrorType;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.router.dynamodb.json.JsonReply;
import io.kvasir.router.dynamodb.json.Structure;
import io.kvasir.router.dynamodb.operation.AccessRule;
import io.kvasir.router.dynamodb.operation.ApiOperation;
import io.kvasir.router.dynamodb.operation.Call;
import io.kvasir.router.dynamodb.operation.Core;
import io.kvasir.router.dynamodb.shape.Shape;
import io.kvasir.router.dynamodb.shape.Shapes;
import io.kvasir.routing.TableAdmin;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The operations that update, describe and list the Contributor Insights of tables and GSIs.
public final class InsightsOperations {
    private static final int PAGE_MAX = 100;

    /// A page token: the table and the index, empty for the table itself, to continue after.
    private static final Pattern TOKEN = Pattern.compile("([\\w.-]{3,255})/(.{0,255})");

    /// Sorts after every index name.
    private static final String AFTER_INDEXES = "~";

    private static final Shape.Structure UPDATE =
            structure("UpdateContributorInsightsInput")
                    .require("TableName", Shapes.TABLE)
                    .with("IndexName", Shapes.INDEX)
                    .require("ContributorInsightsAction", oneOf("ENABLE", "DISABLE"))
                    .with(
                            "ContributorInsightsMode",
                            oneOf("ACCESSED_AND_THROTTLED_KEYS", "THROTTLED_KEYS"));
    private static final Shape.Structure DESCRIBE =
            structure("DescribeContributorInsightsInput")
                    .require("TableName", Shapes.TABLE)
                    .with("IndexName", Shapes.INDEX);
    private static final Shape.Structure LIST =
            structure("ListContributorInsightsInput")
                    .with("TableName", Shapes.TABLE)
                    .with("NextToken", text())
                    .with("MaxResults", integer(0, PAGE_MAX));

    private final Core core;

    private InsightsOperations(Core core) {
        this.core = core;
    }

    public static List<ApiOperation> all(Core core) {
        InsightsOperations insights = new InsightsOperations(core);
        return List.of(
                ApiOperation.blocking(UPDATE, AccessRule.ON_TABLE, insights::update),
                ApiOperation.blocking(DESCRIBE, AccessRule.ON_TABLE, insights::describe),
                ApiOperation.blocking(
                        LIST,
                        AccessRule.on(request -> AccessRule.listed(request, "TableName")),
                        insights::list));
    }

    /// The setting of one table or GSI.
    ///
    /// @param index empty for the table itself
    private record Entry(
            TableName table, String index, ContributorInsights mode, SettingsHistory history) {
        /// Returns the entries of a table and its GSIs, ordered by index name.
        static List<Entry> of(Table table) {
            List<Entry> entries = new ArrayList<>();
            entries.add(
                    new Entry(
                            table.name(),
                            "",
                            table.settings().throughput().insights(),
                            table.history()));
            for (Index index : table.indexes()) {
                if (index.isGlobal() && !index.isVector()) {
                    entries.add(
                            new Entry(
                                    table.name(),
                                    index.name(),
                                    index.throughput().insights(),
                                    index.history()));
                }
            }
            entries.sort(Comparator.comparing(Entry::index));
            return entries;
        }

        void write(JsonReply reply, String status) throws IOException {
            reply.text("TableName", table.value());
            if (!index.isEmpty()) {
                reply.text("IndexName", index);
            }
            reply.text("ContributorInsightsStatus", status);
            if (mode.isEnabled()) {
                reply.text("ContributorInsightsMode", mode.name());
            }
        }
    }

    private Entry required(Structure request, Call call) {
        Table table = core.described(call, Core.name(request.text("TableName", "")));
        String index = request.text("IndexName", "");
        return Entry.of(table).stream()
                .filter(entry -> entry.index().equals(index))
                .findFirst()
                .orElseThrow(() ->
                        DynamoDbException.of(
                                DynamoDbErrorType.RESOURCE_NOT_FOUND,
                                "Requested resource not found: Index: "
                                        + index
                                        + " not found for table: "
                                        + table.name()));
    }

    private byte[] update(Structure request, Call call) {
        Entry present = required(request, call);
        boolean enables = request.text("ContributorInsightsAction", "").equals("ENABLE");
        ContributorInsights mode =
                enables
                        ? ContributorInsights.valueOf(
                                request.text(
                                        "ContributorInsightsMode", "ACCESSED_AND_THROTTLED_KEYS"))
                        : ContributorInsights.DISABLED;
        ThroughputChange insights =
                ThroughputChange.of(Optional.ofNullable(request.text("IndexName")))
                        .withInsights(mode);
        TableChange change = TableChange.builder().throughput(insights).build();
        core.awaitTable(
                call, present.table(), by -> core.tables().update(present.table(), change, by));
        Entry changed = new Entry(present.table(), present.index(), mode, present.history());
        // The update is already complete, but DynamoDB always reports it as in progress.
        return JsonReply.object(reply -> changed.write(reply, enables ? "ENABLING" : "DISABLING"));
    }

    private byte[] describe(Structure request, Call call) {
        Entry entry = required(request, call);
        return JsonReply.object(reply -> {
            entry.write(reply, entry.mode().isEnabled() ? "ENABLED" : "DISABLED");
            reply.time("LastUpdateDateTime", entry.history().insightsAt());
        });
    }

    /// The position of a listing.
    private record Position(TableName table, String index) {
        static Position parse(String token) {
            Matcher parts = TOKEN.matcher(token);
            if (!parts.matches()) {
                throw DynamoDbException.validation(
                        "Invalid NextToken: pass the NextToken of the previous page");
            }
            return new Position(new TableName(parts.group(1)), parts.group(2));
        }

        boolean isBefore(Entry entry) {
            return !entry.table().equals(table) || entry.index().compareTo(index) > 0;
        }

        String token() {
            return table.value() + "/" + index;
        }
    }

    /// Lists the enabled entries. A page covers a bounded number of tables, so it can be empty and
    /// still have a successor, as in DynamoDB.
    private byte[] list(Structure request, Call call) {
        Optional<Position> after =
                Optional.ofNullable(request.text("NextToken")).map(Position::parse);
        long requested = Objects.requireNonNullElse(request.whole("MaxResults"), 0L);
        int limit = requested == 0 ? PAGE_MAX : (int) requested;
        List<Table> tables = new ArrayList<>();
        Optional<Position> next = Optional.empty();
        if (request.has("TableName")) {
            tables.add(core.described(call, Core.name(request.text("TableName", ""))));
        } else {
            TableAdmin.TablePage page = core.list(call, after.map(Position::table), PAGE_MAX);
            after.flatMap(position -> core.find(call, position.table())).ifPresent(tables::add);
            core.current(call, page.tables().stream()).forEach(tables::add);
            next = page.lastEvaluatedTable().map(last -> new Position(last, AFTER_INDEXES));
        }
        List<Entry> entries =
                tables.stream()
                        .flatMap(table -> Entry.of(table).stream())
                        .filter(entry -> entry.mode().isEnabled())
                        .filter(entry -> after.isEmpty() || after.get().isBefore(entry))
                        .toList();
        if (entries.size() <= limit) {
            return page(entries, next);
        }
        Entry last = entries.get(limit - 1);
        return page(
                entries.subList(0, limit), Optional.of(new Position(last.table(), last.index())));
    }

    private static byte[] page(List<Entry> entries, Optional<Position> next) {
        return JsonReply.object(reply -> {
            reply.startList("ContributorInsightsSummaries");
            for (Entry entry : entries) {
                reply.startObject();
                entry.write(reply, "ENABLED");
                reply.endObject();
            }
            reply.endList();
            if (next.isPresent()) {
                reply.text("NextToken", next.get().token());
            }
        });
    }
}
