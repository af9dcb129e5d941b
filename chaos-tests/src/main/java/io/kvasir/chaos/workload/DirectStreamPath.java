package io.kvasir.chaos.workload;

import io.grpc.Deadline;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.routing.Caller;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.RoutingCore;
import io.kvasir.routing.request.EncodedItem;
import io.kvasir.streams.Change;
import io.kvasir.streams.ChangePage;
import io.kvasir.streams.ChangeStreams;
import io.kvasir.streams.Position;
import io.kvasir.streams.ReadChanges;
import io.kvasir.streams.Shard;
import java.math.BigInteger;
import java.time.Duration;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/// A stream access path that embeds the routing core in the client and reads changes from any
/// replica. At the end of a shard it sometimes waits for the next one.
final class DirectStreamPath implements StreamAccessPath {
    /// Matches the DynamoDB endpoint's sequence numbering.
    private static final BigInteger RANKS = BigInteger.valueOf(10_000);

    private static final int PAGE_CHANGES_MAX = 1_000;
    private static final int PAGE_BYTES_MAX = 1 << 20;
    private static final Duration WAIT = Duration.ofMillis(300);
    private static final Set<ErrorCode> WRONG =
            EnumSet.of(
                    ErrorCode.TRIMMED,
                    ErrorCode.INVALID_ARGUMENT,
                    ErrorCode.TABLE_NOT_FOUND,
                    ErrorCode.UNSUPPORTED);

    private final RoutingCore core;
    private final ChangeStreams streams;
    private final RandomGenerator random;
    private final Recorder recorder;
    private final long timeoutMillis;
    private final Map<String, Shard> known = new LinkedHashMap<>();

    /// @param core owned by the caller
    DirectStreamPath(
            RoutingCore core, RandomGenerator random, Recorder recorder, Duration timeout) {
        this.core = core;
        this.streams = ChangeStreams.of(core);
        this.random = random;
        this.recorder = recorder;
        this.timeoutMillis = timeout.toMillis();
    }

    @Override
    public String name() {
        return "direct";
    }

    @Override
    public List<Part> shards(String table) throws StreamUnavailable {
        List<Shard> shards =
                call(by ->
                        table(table, by)
                                .thenCompose(found ->
                                        streams.shards(found, found.streams().getLast(), by)));
        shards.forEach(shard -> known.put(shard.id(), shard));
        return shards.stream().map(shard -> new Part(shard.id(), shard.parent())).toList();
    }

    private CompletableFuture<Table> table(String name, Caller by) {
        return core.catalog().serving(new TableName(name), by.deadline());
    }

    @Override
    public String iterator(String table, String shard, Optional<BigInteger> last) {
        return last.orElse(BigInteger.ZERO).toString();
    }

    @Override
    public Page read(String table, String shard, String iterator) throws StreamUnavailable {
        BigInteger[] place = new BigInteger(iterator).divideAndRemainder(RANKS);
        Position after = new Position(place[0].longValue(), place[1].intValue());
        Duration wait = random.nextInt(4) == 0 ? WAIT : Duration.ZERO;
        ChangePage page =
                call(by ->
                        table(table, by)
                                .thenCompose(found ->
                                        streams.read(
                                                new ReadChanges(
                                                        found,
                                                        found.streams().getLast(),
                                                        Objects.requireNonNull(known.get(shard)),
                                                        after,
                                                        1 + random.nextInt(PAGE_CHANGES_MAX),
                                                        PAGE_BYTES_MAX,
                                                        wait),
                                                by)));
        return new Page(
                page.changes().stream().map(change -> toChange(shard, change)).toList(),
                page.next().map(next -> sequence(next).toString()));
    }

    private static StreamedChange toChange(String shard, Change change) {
        return new StreamedChange(
                shard,
                sequence(change.position()),
                change.kind().name(),
                change.key().item(),
                change.oldImage().map(EncodedItem::item),
                change.newImage().map(EncodedItem::item));
    }

    private static BigInteger sequence(Position position) {
        return BigInteger.valueOf(position.version())
                .multiply(RANKS)
                .add(BigInteger.valueOf(position.rank()));
    }

    private <T> T call(Function<Caller, CompletableFuture<T>> request) throws StreamUnavailable {
        try {
            return DataPlane.await(
                    request.apply(
                            Caller.anonymous(
                                    "verify",
                                    Deadline.after(timeoutMillis, TimeUnit.MILLISECONDS))));
        } catch (RequestFailedException e) {
            recorder.failed(name(), e.code(), e.failure().message());
            throw new StreamUnavailable(
                    e.code() + ": " + e.failure().message(), WRONG.contains(e.code()));
        }
    }
}
