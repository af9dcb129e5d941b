package io.kvasir.cli.item;

import io.kvasir.cli.option.CapacityOption;
import io.kvasir.cli.option.Connection;
import io.kvasir.cli.option.ConsistencyOptions;
import io.kvasir.cli.option.IndexOption;
import io.kvasir.cli.option.KeyText;
import io.kvasir.cli.option.Output;
import io.kvasir.cli.option.Paging;
import io.kvasir.cli.option.PlaceholderOptions;
import io.kvasir.cli.option.Sample;
import io.kvasir.cli.option.SortKeyOptions;
import io.kvasir.cli.option.ValueTypes;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.PageResult;
import io.kvasir.client.Query;
import io.kvasir.client.TableDescription;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The `item query` command, which lists one item collection in sort key order.
@Command(
        name = "query",
        description = "List the items with one partition key, in sort key order.",
        mixinStandardHelpOptions = true)
public final class QueryCommand implements Callable<Integer> {
    private final Screen screen;
    @Mixin private Connection connection;
    @Mixin private Output output;
    @Mixin private ConsistencyOptions reading;
    @Mixin private Paging paging;
    @Mixin private PlaceholderOptions placeholders;
    @Mixin private CapacityOption consumption;
    @Mixin private IndexOption order;

    @Mixin private SortKeyOptions sortKey;

    @Option(names = "--backward", description = "Return items in descending sort key order.")
    private boolean backward;

    @Parameters(index = "0", paramLabel = "TABLE")
    private String table;

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "[NAME=]VALUE",
            description =
                    "The partition key value; one per attribute if an index has a"
                            + " multi-attribute partition key.")
    private List<String> partitionKey;

    public QueryCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() {
        try (KvasirClient client = connection.open()) {
            TableDescription description = client.describeTable(table);
            KeySchema schema = order.schema(description);
            KeyText keys = new KeyText(schema, screen);
            Query query = sortKey.apply(order.query(description, partitionKey, screen), keys);
            query = reading.apply(query);
            Sample sample = Sample.of(client, query, Sample.ITEMS_USUAL);
            query =
                    paging.apply(
                            query,
                            placeholders,
                            ValueTypes.of(screen, Optional.of(description)).checkedAgainst(sample));
            List<String> first = new ArrayList<>(List.of(schema.partitionKey().name()));
            schema.sortKey().map(KeyAttribute::name).ifPresent(first::add);
            for (PageResult page : client.pages(backward ? query.descending() : query)) {
                output.page(screen, page, first);
                consumption.print(screen, page.info());
                if (!paging.isAll()) {
                    Output.more(screen, page.next());
                    break;
                }
            }
            reading.session().printToken(screen);
        }
        return 0;
    }
}
