package io.kvasir.cli.table;

import io.kvasir.client.TableIndex;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import io.kvasir.model.vector.DistanceFunction;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Options that define a vector index.
final class VectorIndexOptions {
    @Option(
            names = "--attribute",
            required = true,
            paramLabel = "NAME",
            description = "The attribute that holds each item's vector, as a list of numbers.")
    private String attribute;

    @Option(
            names = "--dimensions",
            required = true,
            paramLabel = "N",
            description = "The length of the vectors: 1 to 4096.")
    private int dimensions;

    @Option(
            names = "--distance",
            paramLabel = "cosine|euclidean|dot_product",
            description = "The distance function (default: cosine).")
    private DistanceFunction distance = DistanceFunction.COSINE;

    @Option(
            names = "--partition-key",
            paramLabel = "NAME[:TYPE]",
            description = "Let each search cover the items with one value of this attribute.")
    private @Nullable String partitionKey;

    @Option(
            names = "--filter",
            split = ",",
            paramLabel = "NAME[:TYPE]",
            description = "The attributes that a search condition may use.")
    private List<String> filters = List.of();

    @Option(
            names = "--show",
            split = ",",
            arity = "0..1",
            fallbackValue = "",
            paramLabel = "NAME",
            description =
                    "Project only the keys, filters and these attributes instead of whole items.")
    private @Nullable List<String> shown;

    TableIndex index(String name) {
        TableIndex index = TableIndex.vector(name, attribute, dimensions, distance);
        if (partitionKey != null) {
            KeyAttribute key = KeyArgument.parse(partitionKey);
            index = index.andPartitionKey(key.name(), key.type());
        }
        for (String word : filters) {
            KeyAttribute filter = KeyArgument.parse(word);
            index = index.andFilter(filter.name(), filter.type());
        }
        return shown == null
                ? index
                : index.showingOnly(
                        shown.stream().filter(each -> !each.isEmpty()).toArray(String[]::new));
    }
}
