package io.kvasir.router.load;

import io.kvasir.model.Limits;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.Errors;
import io.kvasir.proto.v1.LoadDimension;
import io.kvasir.routing.Caller;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.request.BatchGetReply;
import io.kvasir.routing.request.BatchWriteReply;
import io.kvasir.routing.request.DataRequest;
import io.kvasir.routing.request.TransactionOutcome;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A router's meter of item requests, which counts them only while somebody watches. Otherwise a
/// request costs it one volatile read. Thread-safe.
public final class LoadMeter {
    /// Each watch takes up to 3 MB, and some time of every request.
    static final int WATCHES_MAX = 16;

    private final Function<TableName, Optional<Table>> tables;
    private final List<Watch> watches = new CopyOnWriteArrayList<>();
    private volatile boolean isWatched;

    /// @param tables must not block
    public LoadMeter(Function<TableName, Optional<Table>> tables) {
        this.tables = tables;
    }

    /// Returns a data plane whose requests are counted.
    public DataPlane metering(DataPlane data) {
        return new DataPlane() {
            @Override
            public <R> CompletableFuture<R> execute(DataRequest<R> request, Caller caller) {
                return isWatched ? metered(data, request, caller) : data.execute(request, caller);
            }
        };
    }

    /// Starts counting, until [Watch#end].
    ///
    /// @throws RequestFailedException if there are too many watches
    public synchronized Watch watch(LoadQuery query) {
        if (watches.size() >= WATCHES_MAX) {
            throw new RequestFailedException(
                    ErrorCode.LIMIT_EXCEEDED,
                    "the load has " + WATCHES_MAX + " watchers, which is the limit; retry later");
        }
        Watch watch = new Watch(query);
        watches.add(watch);
        isWatched = true;
        return watch;
    }

    private synchronized void remove(Watch watch) {
        watches.remove(watch);
        isWatched = !watches.isEmpty();
    }

    private <R> CompletableFuture<R> metered(
            DataPlane data, DataRequest<R> request, Caller caller) {
        long start = System.nanoTime();
        CompletableFuture<R> reply = data.execute(request, caller);
        var _ =
                reply.whenComplete((result, thrown) -> {
                    long nanos = System.nanoTime() - start;
                    List<Part> parts = Part.of(request, result);
                    Tally.Outcome outcome = outcome(result, thrown);
                    for (Part part : parts) {
                        var count =
                                new Tally.Count(
                                        1.0 / parts.size(),
                                        request.isWrite(),
                                        part.units(),
                                        outcome,
                                        nanos);
                        watches.forEach(watch -> watch.count(caller, part, count));
                    }
                });
        return reply;
    }

    private static Tally.Outcome outcome(@Nullable Object reply, @Nullable Throwable thrown) {
        if (thrown != null) {
            return outcome(Errors.of(Errors.cause(thrown)).code());
        }
        return switch (reply) {
            case TransactionOutcome.Failed failed -> outcome(failed.failure().code());
            case TransactionOutcome.Canceled _ -> Tally.Outcome.FAILED;
            case BatchGetReply batch when batch.throttled().isPresent() -> Tally.Outcome.THROTTLED;
            case BatchWriteReply batch when !batch.unprocessed().isEmpty() ->
                    outcome(batch.unprocessed().getFirst().failure().code());
            case null, default -> Tally.Outcome.DONE;
        };
    }

    private static Tally.Outcome outcome(ErrorCode code) {
        return code == ErrorCode.THROTTLED ? Tally.Outcome.THROTTLED : Tally.Outcome.FAILED;
    }

    /// Empty if the part has no valid key.
    private String key(Part part) {
        try {
            return switch (tables.apply(part.table()).flatMap(part.key()).orElse(null)) {
                case AttributeValue.StringValue string -> string.value();
                case AttributeValue.NumberValue number -> number.value().toString();
                case AttributeValue.BinaryValue binary ->
                        HexFormat.of()
                                .formatHex(
                                        binary.value().array(),
                                        0,
                                        Math.min(binary.value().length(), KeyTrie.KEY_CHARS_MAX));
                case null, default -> "";
            };
        } catch (InvalidArgumentException | RequestFailedException _) {
            return "";
        }
    }

    /// The counts for one query.
    public final class Watch {
        private final LoadQuery query;
        private final LoadTally tally;
        private boolean hasEnded;

        private Watch(LoadQuery query) {
            this.query = query;
            this.tally = new LoadTally(query.hasKeys());
        }

        private void count(Caller caller, Part part, Tally.Count count) {
            if (!query.selects(part)) {
                return;
            }
            var group =
                    new LoadTally.Group(
                            shown(LoadDimension.BY_USER, caller.user()),
                            shown(LoadDimension.BY_ADDRESS, caller.guard().address()),
                            shown(LoadDimension.BY_TABLE, part.table().value()),
                            shown(LoadDimension.BY_INDEX, part.index()),
                            shown(LoadDimension.BY_OPERATION, caller.operation()));
            String key = query.showsKeyOf(part) ? key(part) : "";
            synchronized (this) {
                if (!hasEnded) {
                    tally.add(group, key, count);
                }
            }
        }

        /// An invalid request can have a name of any length.
        private String shown(LoadDimension dimension, String name) {
            return query.by().contains(dimension)
                    ? KeyTrie.cut(name, Limits.TABLE_NAME_CHARS_MAX)
                    : "";
        }

        /// Stops counting, and hands the counts to the caller.
        public LoadTally end() {
            remove(this);
            synchronized (this) {
                hasEnded = true;
            }
            return tally;
        }
    }
}
