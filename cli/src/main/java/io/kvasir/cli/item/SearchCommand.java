package io.kvasir.cli.item;

import io.kvasir.cli.option.CapacityOption;
import io.kvasir.cli.option.Connection;
import io.kvasir.cli.option.ConsistencyOptions;
import io.kvasir.cli.option.Output;
import io.kvasir.cli.option.PlaceholderOptions;
import io.kvasir.cli.option.ValueText;
import io.kvasir.cli.option.ValueTypes;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.SearchResult;
import io.kvasir.client.SearchVectors;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.expression.ExpressionKind;
import io.kvasir.model.vector.Vectors;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The `item search` command, which lists the items nearest to a vector.
@Command(
        name = "search",
        description = "List the items of a vector index that are nearest to a vector.",
        mixinStandardHelpOptions = true)
public final class SearchCommand implements Callable<Integer> {
    private final Screen screen;

    @Mixin private Connection connection;
    @Mixin private Output output;
    @Mixin private ConsistencyOptions reading;
    @Mixin private PlaceholderOptions placeholders;
    @Mixin private CapacityOption consumption;

    @Option(
            names = "--top",
            paramLabel = "N",
            description = "The number of items: 1 to 100 (default: ${DEFAULT-VALUE}).")
    private int topK = 10;

    @Option(
            names = "--condition",
            paramLabel = "EXPRESSION",
            description = "A condition on the index's partition key and filter attributes.")
    private @Nullable String condition;

    @Option(
            names = "--attributes",
            split = ",",
            paramLabel = "NAME",
            description = "Show only these attributes (default: all except the vector).")
    private List<String> attributes = List.of();

    @Parameters(index = "0", paramLabel = "TABLE")
    private String table;

    @Parameters(index = "1", paramLabel = "INDEX")
    private String index;

    @Parameters(index = "2", paramLabel = "VECTOR", description = "A JSON list of numbers.")
    private String vector;

    public SearchCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() {
        float[] components =
                Vectors.fromValue(new ValueText(screen).value("VECTOR", vector))
                        .orElseThrow(() ->
                                new InvalidArgumentException(
                                        "VECTOR must be a JSON list of 32-bit numbers, such as [0.5,-1]"));
        SearchVectors search =
                SearchVectors.of(table, index, components, topK)
                        .attributes(attributes.toArray(String[]::new));
        try (KvasirClient client = connection.open()) {
            if (condition != null) {
                ValueTypes types =
                        ValueTypes.of(screen, ValueTypes.describeIfAllowed(client, table));
                search =
                        search.where(
                                placeholders
                                        .typed(types, ExpressionKind.SEARCH_CONDITION, condition)
                                        .in(condition));
            }
            SearchResult result = client.search(reading.apply(search));
            output.matches(screen, result);
            consumption.print(screen, result.info());
            reading.session().printToken(screen);
        }
        return 0;
    }
}
