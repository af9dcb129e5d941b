package io.kvasir.cli.dev;

import io.kvasir.client.KvasirClient;
import io.kvasir.client.TableIndex;
import io.kvasir.engines.fill.ItemBatches;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.AttributeValue.ListValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.IntStream;

/// The sample data of `kvasir dev`: the customers, products and orders of a small shop. The items
/// are the same on every run.
final class SampleShop {
    static final List<String> TABLES = List.of("Customers", "Products", "Orders");

    /// Statements to try. Each fits between single quotes in a shell, with its parameter.
    static final List<String> EXAMPLES =
            List.of(
                    "'SELECT * FROM Products WHERE price < 20'",
                    "'SELECT placed, status, total FROM Orders WHERE customer = ?' --param c-007",
                    "'SELECT customer, placed FROM Orders.ByStatus WHERE status = ?' --param open");

    private static final int CUSTOMERS = 40;
    private static final int ORDERS = 200;
    private static final int PRODUCTS_PER_ORDER_MAX = 3;
    private static final int PRICE_MAX = 120;
    private static final int STOCK_MAX = 50;
    private static final Instant FIRST_ORDER = Instant.parse("2026-01-05T09:00:00Z");
    private static final int MINUTES_BETWEEN_ORDERS = 437;
    private static final List<String> FIRST_NAMES =
            List.of("Ada", "Bo", "Chidi", "Dana", "Emil", "Farah", "Goran", "Hana");
    private static final List<String> LAST_NAMES =
            List.of("Berg", "Costa", "Ito", "Novak", "Okafor");
    private static final List<String> CITIES =
            List.of("Bergen", "Kyoto", "Lagos", "Lisbon", "Prague", "Toronto");
    private static final List<String> COLOURS = List.of("Black", "Blue", "Green", "Red", "White");
    private static final List<String> CATEGORIES =
            List.of("backpack", "chair", "kettle", "lamp", "mug", "notebook");

    /// The algorithm of `Random` is specified, so every JVM generates the same shop.
    private final Random random = new Random(1);

    final List<Item> customers = IntStream.range(0, CUSTOMERS).mapToObj(this::customer).toList();
    private final List<Integer> prices =
            random.ints((long) COLOURS.size() * CATEGORIES.size(), 1, PRICE_MAX).boxed().toList();
    final List<Item> products = IntStream.range(0, prices.size()).mapToObj(this::product).toList();
    final List<Item> orders = IntStream.range(0, ORDERS).mapToObj(this::order).toList();

    /// Creates and fills the tables, unless one of them exists: it may hold the user's own data.
    ///
    /// @return the tables that existed; empty if the shop was loaded
    List<String> loadUnlessPresent(KvasirClient client) throws InterruptedException {
        List<String> present = client.listTables().stream().filter(TABLES::contains).toList();
        if (present.isEmpty()) {
            client.createTable("Customers", KeySchema.of("id", KeyType.S));
            client.createTable("Products", KeySchema.of("sku", KeyType.S));
            client.createTable(
                    "Orders",
                    KeySchema.of("customer", KeyType.S, "placed", KeyType.S),
                    List.of(
                            TableIndex.global("ByStatus", "status", KeyType.S)
                                    .andSortKey("placed", KeyType.S)));
            put(client, "Customers", customers);
            put(client, "Products", products);
            put(client, "Orders", orders);
        }
        return present;
    }

    private static void put(KvasirClient client, String table, List<Item> items)
            throws InterruptedException {
        new ItemBatches(client, table, number -> items.get((int) number), Duration.ZERO)
                .put(items.size());
    }

    private Item customer(int number) {
        String first = FIRST_NAMES.get(number % FIRST_NAMES.size());
        String last = LAST_NAMES.get(number % LAST_NAMES.size());
        return Item.of("id", id("c", number))
                .with("name", AttributeValue.of(first + " " + last))
                .with(
                        "email",
                        AttributeValue.of(
                                (first + "." + last + "@example.com").toLowerCase(Locale.ROOT)))
                .with("city", AttributeValue.of(CITIES.get(random.nextInt(CITIES.size()))));
    }

    private Item product(int number) {
        String category = CATEGORIES.get(number % CATEGORIES.size());
        return Item.of("sku", id("p", number))
                .with(
                        "name",
                        AttributeValue.of(COLOURS.get(number % COLOURS.size()) + " " + category))
                .with("category", AttributeValue.of(category))
                .with("price", AttributeValue.of(prices.get(number)))
                .with("stock", AttributeValue.of(random.nextInt(STOCK_MAX)));
    }

    private Item order(int number) {
        List<AttributeValue> skus = new ArrayList<>();
        int total = 0;
        for (int left = 1 + random.nextInt(PRODUCTS_PER_ORDER_MAX); left > 0; left--) {
            int product = random.nextInt(prices.size());
            skus.add(id("p", product));
            total += prices.get(product);
        }
        Instant placed =
                FIRST_ORDER.plus((long) number * MINUTES_BETWEEN_ORDERS, ChronoUnit.MINUTES);
        int newer = ORDERS - 1 - number;
        return Item.of("customer", id("c", random.nextInt(CUSTOMERS)))
                .with("placed", AttributeValue.of(placed.toString()))
                .with(
                        "status",
                        AttributeValue.of(
                                newer < 8 ? "open" : newer < 20 ? "shipped" : "delivered"))
                .with("products", new ListValue(skus))
                .with("total", AttributeValue.of(total));
    }

    private static AttributeValue id(String prefix, int index) {
        return AttributeValue.of(String.format(Locale.ROOT, "%s-%03d", prefix, index + 1));
    }
}
