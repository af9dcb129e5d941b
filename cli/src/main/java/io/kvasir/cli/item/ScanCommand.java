package io.kvasir.cli.item;

import io.kvasir.cli.option.CapacityOption;
import io.kvasir.cli.option.Connection;
import io.kvasir.cli.option.ConsistencyOptions;
import io.kvasir.cli.option.IndexOption;
import io.kvasir.cli.option.Output;
import io.kvasir.cli.option.Paging;
import io.kvasir.cli.option.PlaceholderOptions;
import io.kvasir.cli.option.Sample;
import io.kvasir.cli.option.ValueTypes;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.PageResult;
import io.kvasir.client.Scan;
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

/// The `item scan` command, which lists all items of a table.
@Command(
        name = "scan",
        description = "List a table's items, in no particular order: one page, or all with --all.",
        mixinStandardHelpOptions = true)
public final class ScanCommand implements Callable<Integer> {
    private final Screen screen;
    @Mixin private Connection connection;
    @Mixin private Output output;
    @Mixin private ConsistencyOptions reading;
    @Mixin private Paging paging;
    @Mixin private PlaceholderOptions placeholders;
    @Mixin private CapacityOption consumption;
    @Mixin private IndexOption order;

    @Option(
            names = "--segment",
            paramLabel = "I",
            defaultValue = "0",
            description = "Scan only this segment, counted from 0 (with --of).")
    private int segment;

    @Option(
            names = "--of",
            paramLabel = "N",
            defaultValue = "1",
            description = "The total number of segments (default: 1).")
    private int segments;

    @Parameters(index = "0", paramLabel = "TABLE")
    private String table;

    public ScanCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() {
        try (KvasirClient client = connection.open()) {
            TableDescription description = client.describeTable(table);
            KeySchema schema = order.schema(description);
            Scan scan = Scan.of(table).segment(segment, segments);
            scan = reading.apply(order.index().map(scan::index).orElse(scan));
            Sample sample = Sample.of(client, scan, Sample.ITEMS_USUAL);
            scan =
                    paging.apply(
                            scan,
                            placeholders,
                            ValueTypes.of(screen, Optional.of(description)).checkedAgainst(sample));
            List<String> first = new ArrayList<>(List.of(schema.partitionKey().name()));
            schema.sortKey().map(KeyAttribute::name).ifPresent(first::add);
            for (PageResult page : client.pages(scan)) {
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
