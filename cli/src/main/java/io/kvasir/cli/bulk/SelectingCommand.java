package io.kvasir.cli.bulk;

import io.grpc.Deadline;
import io.kvasir.cli.backup.JobWait;
import io.kvasir.cli.option.Confirmation;
import io.kvasir.cli.option.Connection;
import io.kvasir.cli.option.IndexOption;
import io.kvasir.cli.option.KeyText;
import io.kvasir.cli.option.Output;
import io.kvasir.cli.option.PlaceholderOptions;
import io.kvasir.cli.option.Sample;
import io.kvasir.cli.option.SortKeyOptions;
import io.kvasir.cli.option.ValueTypes;
import io.kvasir.cli.option.WaitLimit;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.Expression;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.Query;
import io.kvasir.client.Scan;
import io.kvasir.client.TableDescription;
import io.kvasir.model.Plural;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.expression.ExpressionKind;
import io.kvasir.proto.v1.BulkOperation;
import io.kvasir.proto.v1.CopyProgress;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The common part of `bulk update` and `bulk delete`: their selection, confirmation and progress.
abstract class SelectingCommand implements Callable<Integer> {
    private static final int SAMPLE_ITEMS = 1000;
    private static final Pattern NEGATION = Pattern.compile("(?i)<>|\\bNOT\\b");

    private final Screen screen;
    private final String verb;

    @Mixin Connection connection;
    @Mixin private Output output;
    @Mixin Confirmation confirmation;
    @Mixin WaitLimit limit;
    @Mixin private PlaceholderOptions placeholders;
    @Mixin private SortKeyOptions sortKey;
    @Mixin IndexOption order;

    @Option(
            names = "--filter",
            paramLabel = "EXPRESSION",
            description = "Select only items that match this filter expression.")
    private @Nullable String filter;

    @Option(names = "--all-items", description = "Select all items of the table, or of the index.")
    boolean allItems;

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
                    "Use at most N write units per second, and N read units to read the live table (default: no limit).")
    long maxWriteUnits;

    @Option(names = "--no-wait", description = "Return once the operation has started.")
    private boolean noWait;

    @Parameters(index = "0", paramLabel = "TABLE")
    String table;

    @Parameters(
            index = "1..*",
            arity = "0..*",
            paramLabel = "[NAME=]VALUE",
            description =
                    "The partition key value; one per attribute if an index has a multi-attribute partition key.")
    private List<String> partitionKey = List.of();

    /// @param verb `update` or `delete`
    SelectingCommand(Screen screen, String verb) {
        this.screen = screen;
        this.verb = verb;
    }

    /// The parameters of a job.
    ///
    /// @param query with the index and the filter; empty without a partition key
    /// @param index empty for the table
    /// @param filter empty for none
    /// @param update empty for a delete
    record Request(
            String table,
            Optional<Query> query,
            String index,
            Expression filter,
            Expression update,
            boolean dryRun,
            long maxWriteUnits) {}

    /// The text of the update expression; absent for a delete.
    abstract Optional<String> update();

    abstract BulkOperation start(KvasirClient client, Request request);

    @Override
    public Integer call() throws IOException, InterruptedException {
        requireSelection();
        Deadline end = limit.start();
        try (KvasirClient client = connection.open()) {
            Selection selection = selection(client);
            if (!dryRun && confirmation.willAsk(screen)) {
                show(selection.preview());
            }
            if (!dryRun && !confirmation.isGiven(screen, question())) {
                return 1;
            }
            return follow(client, start(client, selection.request()), end);
        }
    }

    void show(SelectionPreview preview) {
        preview.print(screen);
    }

    /// Waits for a job and reports on it, and returns the exit status.
    int follow(KvasirClient client, BulkOperation started, Deadline end)
            throws IOException, InterruptedException {
        if (noWait) {
            BulkCommand.print(screen, output, List.of(started));
            return 0;
        }
        screen.err().println("started; to stop it: kvasir bulk cancel " + started.getId());
        return report(
                new JobWait<BulkOperation>(
                                screen,
                                each -> client.bulk().describe(each.getId()),
                                this::status,
                                "kvasir bulk describe " + started.getId())
                        .forAll(List.of(started), end::isExpired)
                        .getFirst());
    }

    boolean hasSelectionOrDryRun() {
        return allItems
                || !partitionKey.isEmpty()
                || filter != null
                || sortKey.count() > 0
                || dryRun;
    }

    String question() {
        return "%s %s items of %stable %s?"
                .formatted(
                        update().isPresent() ? "Update" : "Delete",
                        allItems ? "all" : "the selected",
                        order.index().map(name -> "index " + name + " of ").orElse(""),
                        table);
    }

    private void requireSelection() {
        if (allItems == (!partitionKey.isEmpty() || filter != null)) {
            throw new InvalidArgumentException(
                    "pass a partition key, --filter, both, or --all-items alone");
        }
        if (filter != null && filter.isBlank()) {
            throw new InvalidArgumentException("--filter must not be empty");
        }
        List<String> unused =
                placeholders.unusedIn((filter == null ? "" : filter) + " " + update().orElse(""));
        if (!unused.isEmpty()) {
            throw new InvalidArgumentException(
                    (update().isPresent()
                                    ? "neither --update nor --filter uses "
                                    : "--filter is missing or does not use ")
                            + String.join(", ", unused));
        }
        if (sortKey.count() > 1) {
            throw new InvalidArgumentException(
                    "a bulk "
                            + verb
                            + " takes one condition on the sort key; for a range use one --between");
        }
        if (partitionKey.isEmpty() && sortKey.count() > 0) {
            throw new InvalidArgumentException(
                    "a condition on the sort key needs a partition key; for all partition keys, put it in --filter");
        }
    }

    private record Selection(Request request, SelectionPreview preview) {}

    private Selection selection(KvasirClient client) {
        Optional<TableDescription> description =
                partitionKey.isEmpty()
                        ? ValueTypes.describeIfAllowed(client, table)
                        : Optional.of(client.describeTable(table));
        Optional<Query> query = description.filter(_ -> !partitionKey.isEmpty()).map(this::query);
        Scan scan = order.index().map(Scan.of(table)::index).orElseGet(() -> Scan.of(table));
        Sample sample =
                query.map(keys -> Sample.of(client, keys.strong(), SAMPLE_ITEMS))
                        .orElseGet(() -> Sample.of(client, scan.strong(), SAMPLE_ITEMS));
        ValueTypes types =
                ValueTypes.of(screen, description).checkedBeforeDeleting(sample, this::doubt);
        PlaceholderOptions.Definitions defined =
                placeholders.typed(
                        types, ExpressionKind.FILTER, filter, update().stream().toList());
        Expression matches = filter == null ? Expression.NONE : defined.in(filter);
        Expression update = update().map(defined::in).orElse(Expression.NONE);
        return new Selection(
                new Request(
                        table,
                        query.map(keys -> keys.filter(matches)),
                        order.index().orElse(""),
                        matches,
                        update,
                        dryRun,
                        maxWriteUnits),
                new SelectionPreview(
                        query.map(Query::keyCondition).orElse(Expression.NONE),
                        matches,
                        update,
                        sample,
                        name ->
                                description
                                        .filter(known -> known.keySchema().isKeyAttribute(name))
                                        .isPresent()));
    }

    /// A negation selects every item whose attribute is missing or has another type. A warning of
    /// that is enough only if somebody reads it before anything is changed.
    private void doubt(String reason) {
        boolean isNegated = filter != null && NEGATION.matcher(filter).find();
        if (isNegated && !dryRun && !isUnchecked && !confirmation.willAsk(screen)) {
            throw new InvalidArgumentException(
                    reason
                            + ". With <> or NOT, the filter selects all such items. Correct it, or check it with --dry-run and add --unchecked");
        }
        screen.warn(reason);
    }

    private Query query(TableDescription description) {
        return sortKey.apply(
                order.query(description, partitionKey, screen),
                new KeyText(order.schema(description), screen));
    }

    private JobWait.Status status(BulkOperation operation) {
        return new JobWait.Status(
                "the bulk " + verb,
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
            summarize(last);
        } else {
            BulkCommand.printOne(screen, output, last);
        }
        if (last.getEndTimeMs() == 0) {
            return WaitLimit.exceeded(screen, "the bulk " + verb);
        }
        return isComplete ? exitStatus(last) : 1;
    }

    void summarize(BulkOperation completed) {
        screen.out()
                .println(
                        (dryRun ? "would " + verb + " " : verb + "d ")
                                + Plural.of(completed.getChangedItems(), "item")
                                + " of "
                                + table);
    }

    int exitStatus(BulkOperation completed) {
        return 0;
    }
}
