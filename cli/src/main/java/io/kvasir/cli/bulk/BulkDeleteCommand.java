package io.kvasir.cli.bulk;

import io.grpc.Deadline;
import io.kvasir.cli.backup.JobWait;
import io.kvasir.cli.option.Confirmation;
import io.kvasir.cli.option.Connection;
import io.kvasir.cli.option.KeyText;
import io.kvasir.cli.option.Output;
import io.kvasir.cli.option.PlaceholderOptions;
import io.kvasir.cli.option.Sample;
import io.kvasir.cli.option.SortKeyOptions;
import io.kvasir.cli.option.ValueTypes;
import io.kvasir.cli.option.WaitLimit;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.BulkDelete;
import io.kvasir.client.Expression;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.Query;
import io.kvasir.client.Scan;
import io.kvasir.client.TableDescription;
import io.kvasir.model.Plural;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.expression.ExpressionKind;
import io.kvasir.model.key.KeySchema;
import io.kvasir.proto.v1.BulkOperation;
import io.kvasir.proto.v1.CopyProgress;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The `bulk delete` command.
@Command(
        name = "delete",
        description = {
            "Delete a partition key, a range of its sort keys, the items that match a filter, or all items.",
            "The cluster does the work, and continues if this command ends."
        },
        mixinStandardHelpOptions = true)
public final class BulkDeleteCommand implements Callable<Integer> {
    private static final int SAMPLE_ITEMS = 1000;
    private static final Pattern NEGATION = Pattern.compile("(?i)<>|\\bNOT\\b");

    private final Screen screen;

    @Mixin private Connection connection;
    @Mixin private Output output;
    @Mixin private Confirmation confirmation;
    @Mixin private WaitLimit limit;
    @Mixin private PlaceholderOptions placeholders;
    @Mixin private SortKeyOptions sortKey;

    @Option(
            names = "--filter",
            paramLabel = "EXPRESSION",
            description = "Delete only items that match this filter expression.")
    private @Nullable String filter;

    @Option(names = "--all-items", description = "Delete all items of the table.")
    private boolean allItems;

    @Option(names = "--dry-run", description = "Only count the items.")
    private boolean dryRun;

    @Option(
            names = "--unchecked",
            description =
                    "Run a filter with <> or NOT although sampled items have another type for its attribute, or lack it.")
    private boolean isUnchecked;

    @Option(
            names = "--max-write-units",
            paramLabel = "N",
            description =
                    "Use at most N write units and N read units per second (default: no limit).")
    private long maxWriteUnits;

    @Option(names = "--no-wait", description = "Return once the operation has started.")
    private boolean noWait;

    @Parameters(index = "0", paramLabel = "TABLE")
    private String table;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "[NAME=]VALUE",
            description = "The partition key value.")
    private @Nullable String partitionKey;

    public BulkDeleteCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        requireSelection();
        Deadline end = limit.start();
        try (KvasirClient client = connection.open()) {
            Selection selection = selection(client);
            BulkDelete request = selection.request().maxWriteUnits(maxWriteUnits);
            if (!dryRun && confirmation.willAsk(screen)) {
                selection.preview().print(screen);
            }
            if (!dryRun
                    && !confirmation.isGiven(
                            screen,
                            "Delete "
                                    + (allItems ? "all" : "the selected")
                                    + " items of table "
                                    + table
                                    + "?")) {
                return 1;
            }
            BulkOperation started = client.bulk().delete(dryRun ? request.dryRun() : request);
            if (noWait) {
                BulkCommand.print(screen, output, List.of(started));
                return 0;
            }
            screen.err().println("started; to stop it: kvasir bulk cancel " + started.getId());
            return report(
                    new JobWait<BulkOperation>(
                                    screen,
                                    each -> client.bulk().describe(each.getId()),
                                    BulkDeleteCommand::status,
                                    "kvasir bulk describe " + started.getId())
                            .forAll(List.of(started), end::isExpired)
                            .getFirst());
        }
    }

    private void requireSelection() {
        if (allItems == (partitionKey != null || filter != null)) {
            throw new InvalidArgumentException(
                    "pass a partition key, --filter, both, or --all-items alone");
        }
        if (filter != null && filter.isBlank()) {
            throw new InvalidArgumentException("--filter must not be empty");
        }
        List<String> unused = placeholders.unusedIn(filter == null ? "" : filter);
        if (!unused.isEmpty()) {
            throw new InvalidArgumentException(
                    "--filter is missing or does not use " + String.join(", ", unused));
        }
        if (sortKey.count() > 1) {
            throw new InvalidArgumentException(
                    "a bulk delete takes one condition on the sort key; for a range use one --between");
        }
        if (partitionKey == null && sortKey.count() > 0) {
            throw new InvalidArgumentException(
                    "a condition on the sort key needs a partition key; for all partition keys, put it in --filter");
        }
    }

    private record Selection(BulkDelete request, DeletePreview preview) {}

    private Selection selection(KvasirClient client) {
        Optional<TableDescription> description =
                partitionKey == null
                        ? ValueTypes.describeIfAllowed(client, table)
                        : Optional.of(client.describeTable(table));
        Optional<KeySchema> schema = description.map(TableDescription::keySchema);
        Optional<Query> query =
                Optional.ofNullable(partitionKey).map(value -> query(schema.orElseThrow(), value));
        Sample sample =
                query.map(keys -> Sample.of(client, keys.strong(), SAMPLE_ITEMS))
                        .orElseGet(() -> Sample.of(client, Scan.of(table).strong(), SAMPLE_ITEMS));
        ValueTypes types =
                ValueTypes.of(screen, description).checkedBeforeDeleting(sample, this::doubt);
        Expression matches =
                filter == null
                        ? Expression.NONE
                        : placeholders.typed(types, ExpressionKind.FILTER, filter).in(filter);
        BulkDelete request =
                query.map(keys -> BulkDelete.of(keys.filter(matches)))
                        .orElseGet(() ->
                                allItems
                                        ? BulkDelete.allItems(table)
                                        : BulkDelete.matching(table, matches));
        return new Selection(
                request,
                new DeletePreview(
                        query.map(Query::keyCondition).orElse(Expression.NONE),
                        matches,
                        sample,
                        name -> schema.filter(key -> key.isKeyAttribute(name)).isPresent()));
    }

    /// A negation selects every item whose attribute is missing or has another type. A warning of
    /// that is enough only if somebody reads it before anything is deleted.
    private void doubt(String reason) {
        boolean isNegated = filter != null && NEGATION.matcher(filter).find();
        if (isNegated && !dryRun && !isUnchecked && !confirmation.willAsk(screen)) {
            throw new InvalidArgumentException(
                    reason
                            + ". With <> or NOT, the filter selects all such items. Correct it, or check it with --dry-run and add --unchecked");
        }
        screen.warn(reason);
    }

    private Query query(KeySchema schema, String partitionKeyValue) {
        KeyText keys = new KeyText(schema, screen);
        return sortKey.apply(
                Query.of(table, schema.partitionKey().name(), keys.partitionKey(partitionKeyValue)),
                keys);
    }

    private static JobWait.Status status(BulkOperation operation) {
        return new JobWait.Status(
                "the bulk delete",
                operation.getEndTimeMs() == 0,
                CopyProgress.newBuilder()
                        .setItems(operation.getChangedItems())
                        .setFraction(operation.getFraction())
                        .build(),
                operation.getError());
    }

    private int report(BulkOperation last) {
        boolean isComplete = last.getState() == BulkOperation.State.COMPLETED;
        if (isComplete && !output.isJson()) {
            screen.out()
                    .println(
                            (dryRun ? "would delete " : "deleted ")
                                    + Plural.of(last.getChangedItems(), "item")
                                    + " of "
                                    + table);
        } else {
            BulkCommand.print(screen, output, List.of(last));
        }
        if (last.getEndTimeMs() == 0) {
            return WaitLimit.exceeded(screen, "the bulk delete");
        }
        return isComplete ? 0 : 1;
    }
}
