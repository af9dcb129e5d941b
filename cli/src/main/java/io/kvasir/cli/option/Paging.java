package io.kvasir.cli.option;

import io.kvasir.client.Cursor;
import io.kvasir.client.PageRequest;
import io.kvasir.model.expression.ExpressionKind;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Options for the pagination, filter and projection of a query or scan.
public final class Paging {
    @Option(
            names = "--limit",
            paramLabel = "N",
            description = "Maximum items to evaluate per page (default: up to 1 MB).")
    private int limit;

    @Option(
            names = "--cursor",
            paramLabel = "TEXT",
            description = "Resume from the cursor of an earlier page.")
    private @Nullable String cursor;

    @Option(names = "--all", description = "Fetch all pages, not only the first.")
    private boolean all;

    @Option(
            names = "--filter",
            paramLabel = "EXPRESSION",
            description = "Show only items that match this filter expression.")
    private @Nullable String filter;

    @Option(
            names = "--attributes",
            split = ",",
            paramLabel = "NAME",
            description = "Show only these attributes.")
    private List<String> attributes = List.of();

    @Option(
            names = "--projection",
            paramLabel = "EXPRESSION",
            description = "Show only these document paths, such as \"a.b, l[0]\".")
    private @Nullable String projection;

    @Option(names = "--count", description = "Print only the number of items.")
    private boolean count;

    public <T extends PageRequest<T>> T apply(
            T request, PlaceholderOptions options, ValueTypes types) {
        PlaceholderOptions.Definitions placeholders =
                options.typed(types, ExpressionKind.FILTER, filter);
        T page = request;
        if (limit > 0) {
            page = page.limit(limit);
        }
        if (cursor != null) {
            page = page.startingAt(new Cursor(cursor));
        }
        if (filter != null) {
            page = page.filter(placeholders.in(filter));
        }
        if (!attributes.isEmpty()) {
            page = page.attributes(attributes.toArray(String[]::new));
        }
        if (projection != null) {
            page = page.projection(placeholders.in(projection));
        }
        return count ? page.countOnly() : page;
    }

    public boolean isAll() {
        return all;
    }
}
