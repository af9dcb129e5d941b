package io.kvasir.chaos.workload;

import io.kvasir.chaos.tls.Switchable;
import io.kvasir.client.Expression;
import io.kvasir.client.GetItem;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.KvasirException;
import io.kvasir.client.PutItem;
import io.kvasir.client.UpdateItem;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.expression.Substitutions;
import io.kvasir.model.expression.UpdateExpression;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.AttributeValue.ListValue;
import io.kvasir.model.item.AttributeValue.MapValue;
import io.kvasir.model.item.Decimal;
import io.kvasir.model.item.Item;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The only writer of a nested document, which grows and shrinks across the sizes at which servers
/// change its notation and their threads. Each strong read must equal a copy to which the same
/// updates were applied in memory.
///
/// Writes are conditional on a revision, so each can be repeated until a read shows its result.
final class DocumentClient implements ClientStep {
    static final String CHECKER = "documents";

    private static final String REVISION = "revision";
    private static final int LINES = 100;
    private static final AttributeValue HUGE = AttributeValue.of(Decimal.parse("1E125"));

    /// Keeps the log's growth far below the rate of a throttled snapshot transfer.
    private static final Duration PAUSE = Duration.ofMillis(500);

    private record Write(Runnable send, Item result) {}

    private final ItemPlace place;
    private final Switchable<KvasirClient> client;
    private final RandomGenerator random;
    private final Recorder recorder;
    private Item known = Item.EMPTY;
    private long revision;

    /// The last write, until it is known to have taken effect.
    private @Nullable Write pending;

    DocumentClient(
            String table,
            Switchable<KvasirClient> client,
            RandomGenerator random,
            Recorder recorder) {
        this.place = new ItemPlace(table, "document");
        this.client = client;
        this.random = random;
        this.recorder = recorder;
        recorder.compared(CHECKER, 0, List.of());
    }

    String table() {
        return place.table();
    }

    @Override
    public void run() throws InterruptedException {
        Write write = pending == null ? next() : pending;
        pending = write;
        try {
            write.send().run();
            applied(write);
        } catch (KvasirException e) {
            recorder.failed("router", e.code(), e.reason());
            if (e.code() == ErrorCode.INVALID_ARGUMENT) {
                recorder.compared(CHECKER, 1, List.of("a valid write was rejected: " + e.reason()));
            }
        }
        var _ = read();
        Thread.sleep(PAUSE);
    }

    private void applied(Write write) {
        known = write.result();
        revision++;
        pending = null;
    }

    /// @return whether the document could be read
    boolean read() {
        Item seen;
        try {
            seen =
                    client.get()
                            .get(GetItem.from(table(), place.keyItem()).strong())
                            .item()
                            .orElse(Item.EMPTY);
        } catch (KvasirException e) {
            recorder.failed("router", e.code(), e.reason());
            return false;
        }
        if (pending != null && seen.equals(pending.result())) {
            applied(pending);
        }
        recorder.compared(
                CHECKER,
                1,
                seen.equals(known)
                        ? List.of()
                        : List.of(
                                "%s differs from its revision %d: %.300s"
                                        .formatted(place, revision, seen)));
        return true;
    }

    private Write next() {
        String line = "cart[" + random.nextInt(LINES) + "]";
        return switch (revision == 0 ? 0 : random.nextInt(5)) {
            case 0 -> put();
            case 1 -> update(set(line, line()));
            case 2 -> update(set(line + ".price", price()));
            case 3 ->
                    update(
                            set("cart[" + LINES + "]", line())
                                    .with(UpdateItem.Clause.REMOVE, Expression.of(line)));
            default -> update(set("attachment", attachment()));
        };
    }

    private Write put() {
        Item item =
                place.keyItem()
                        .with(REVISION, AttributeValue.of(revision + 1))
                        .with(
                                "cart",
                                new ListValue(Stream.generate(this::line).limit(LINES).toList()))
                        .with("attachment", attachment());
        PutItem put = PutItem.into(table(), item).onlyIf(unchanged());
        return new Write(() -> client.get().put(put), item);
    }

    private UpdateItem set(String path, AttributeValue value) {
        return UpdateItem.in(table(), place.keyItem())
                .set(REVISION, AttributeValue.of(revision + 1))
                .with(UpdateItem.Clause.SET, Expression.of(path + " = :part").value(":part", value))
                .onlyIf(unchanged());
    }

    private Write update(UpdateItem update) {
        Expression actions = update.update();
        Item result =
                UpdateExpression.parse(actions.text())
                        .bind(Substitutions.of(actions.names(), actions.values()))
                        .apply(known)
                        .item();
        return new Write(() -> client.get().update(update), result);
    }

    private Expression unchanged() {
        return revision == 0
                ? Expression.notExists(REVISION)
                : Expression.equalTo(REVISION, AttributeValue.of(revision));
    }

    private AttributeValue line() {
        return new MapValue(
                Item.of("price", price())
                        .with(
                                "tags",
                                AttributeValue.setOfStrings(
                                        List.of("sale", "t" + random.nextInt())))
                        .attributes());
    }

    /// Returns a number that is shorter with an exponent.
    private AttributeValue price() {
        return AttributeValue.of(1000L * random.nextInt(1000));
    }

    /// Returns a value that is large, large only in plain digits, or small.
    private AttributeValue attachment() {
        return switch (random.nextInt(8)) {
            case 0 -> AttributeValue.of("x".repeat(140_000));
            case 1, 2, 3 -> new ListValue(Collections.nCopies(1_100, HUGE));
            default -> HUGE;
        };
    }

    void close() {
        client.close();
    }
}
