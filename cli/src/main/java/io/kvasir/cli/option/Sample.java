package io.kvasir.cli.option;

import io.kvasir.client.GetItem;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.KvasirException;
import io.kvasir.client.PageResult;
import io.kvasir.client.Query;
import io.kvasir.client.Scan;
import io.kvasir.model.item.Item;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The first items that a command would evaluate. They are read when first needed, and only once. A
/// failed read leaves the sample empty, because the command itself may still be allowed.
public final class Sample {
    /// Enough to tell an attribute's type, and cheap beside the command's own read.
    public static final int ITEMS_USUAL = 100;

    /// A page has at most 1 MB.
    private static final int PAGES_MAX = 8;

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /// @param isWhole whether the command would evaluate no other items
    /// @param failure why the items could not be read
    public record Content(List<Item> items, boolean isWhole, Optional<String> failure) {}

    private final Supplier<Content> read;
    private @Nullable Content content;

    private Sample(Supplier<Content> read) {
        this.read = read;
    }

    static Sample of(List<Item> items) {
        return new Sample(() -> new Content(items, true, Optional.empty()));
    }

    /// @param scan without a filter
    public static Sample of(KvasirClient client, Scan scan, int itemsMax) {
        return new Sample(
                () -> first(client.pages(scan.limit(itemsMax).timeout(TIMEOUT)), itemsMax));
    }

    /// @param query without a filter
    public static Sample of(KvasirClient client, Query query, int itemsMax) {
        return new Sample(
                () -> first(client.pages(query.limit(itemsMax).timeout(TIMEOUT)), itemsMax));
    }

    /// The item that a write's condition is evaluated on.
    static Sample ofItem(KvasirClient client, String table, Item key) {
        return new Sample(() -> {
            Optional<Item> item =
                    client.get(GetItem.from(table, key).strong().timeout(TIMEOUT)).item();
            return new Content(item.stream().toList(), true, Optional.empty());
        });
    }

    private static Content first(Iterable<PageResult> pages, int itemsMax) {
        List<Item> items = new ArrayList<>();
        int count = 0;
        for (PageResult page : pages) {
            items.addAll(page.items());
            count++;
            if (items.size() >= itemsMax || count == PAGES_MAX) {
                return new Content(items, page.next().isEmpty(), Optional.empty());
            }
        }
        return new Content(items, true, Optional.empty());
    }

    public Content content() {
        if (content == null) {
            try {
                content = read.get();
            } catch (KvasirException e) {
                content = new Content(List.of(), false, Optional.of(e.reason()));
            }
        }
        return content;
    }
}
