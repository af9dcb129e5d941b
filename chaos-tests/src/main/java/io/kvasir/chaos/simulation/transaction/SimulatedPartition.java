package io.kvasir.chaos.simulation.transaction;

import com.google.protobuf.UnsafeByteOperations;
import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.partition.Descriptor;
import io.kvasir.node.partition.KnownTables;
import io.kvasir.node.partition.LastDeletes;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.Progress;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.Transition;
import io.kvasir.node.partition.command.Command;
import io.kvasir.node.partition.command.WriteCommand;
import io.kvasir.node.partition.command.WriteOutcome;
import io.kvasir.node.partition.evaluation.Commands;
import io.kvasir.node.partition.evaluation.Commands.Result;
import io.kvasir.node.partition.evaluation.EvaluationContext;
import io.kvasir.node.partition.evaluation.LockQueue;
import io.kvasir.node.partition.evaluation.WriteAdmission;
import io.kvasir.node.partition.format.HybridTime;
import io.kvasir.node.partition.format.StoredItem;
import io.kvasir.node.partition.log.Entry;
import io.kvasir.node.partition.log.Overlay;
import io.kvasir.node.partition.maintenance.Maintenance;
import io.kvasir.node.partition.split.Merges;
import io.kvasir.node.partition.transaction.LockRecord;
import io.kvasir.node.partition.transaction.TransactionId;
import io.kvasir.node.proposer.StepReply;
import io.kvasir.node.service.CommandDecoder;
import io.kvasir.node.service.Expressions;
import io.kvasir.node.service.Reader;
import io.kvasir.node.service.Steps;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import io.kvasir.node.store.StoreReader;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.KeysRead;
import io.kvasir.proto.internal.v1.Lock;
import io.kvasir.proto.internal.v1.ReadResponse;
import io.kvasir.proto.internal.v1.StorageError;
import io.kvasir.proto.internal.v1.TransactRequest;
import io.kvasir.proto.internal.v1.TransactResponse;
import io.kvasir.proto.internal.v1.WriteOperation;
import io.kvasir.replication.LogPosition;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A partition that runs the real evaluation, entries and transitions on an in-memory store. When
/// its leader changes, a prefix of the in-flight entries survives, and none of them gets a
/// response.
final class SimulatedPartition {
    private static final long COMMIT_NANOS_MAX = 3 * SimulatedWorld.MILLIS;

    private static final StorageError NOT_LEADER = error(ErrorCode.NOT_LEADER, "no leader now");

    private final SimulatedWorld world;
    private final GivenVersions versions;
    private final Steps steps;
    private final CommandDecoder commands;
    private final TreeMap<Bytes, Bytes> store = new TreeMap<>();
    private final Overlay overlay = new Overlay();
    private final Deque<InFlight> inFlight = new ArrayDeque<>();
    private final LockQueue<Runnable> lockQueue = new LockQueue<>();
    private PartitionState state;
    private long term = 1;
    private long index;
    private long number;
    private long hybridTime;
    private long skewMs;
    private long lastCommitNanos;
    private boolean leading = true;
    private boolean retired;

    private record InFlight(Entry entry, Runnable committed, Runnable lost) {}

    SimulatedPartition(
            SimulatedWorld world, GivenVersions versions, PartitionId id, KeyRange range) {
        this.world = world;
        this.versions = versions;
        Expressions expressions = new Expressions();
        this.commands = new CommandDecoder(expressions);
        this.steps = new Steps(commands);
        this.state = PartitionState.initial(id, new Epoch(1), range);
    }

    private static StorageError error(ErrorCode code, String message) {
        return StorageError.newBuilder().setCode(code.number()).setMessage(message).build();
    }

    KeyRange range() {
        return state.range();
    }

    PartitionId id() {
        return state.partition();
    }

    private long wallMs() {
        return world.wallMs() + skewMs;
    }

    /// @param answer not called if the response is lost in a leader change
    void transact(TransactRequest request, Consumer<TransactResponse> answer) {
        Command step = steps.of(request);
        propose(
                step,
                waitUntil(request.getWaits()),
                (result, at) ->
                        answer.accept(
                                Steps.response(
                                        new StepReply(result.outcome(), at),
                                        NOT_LEADER,
                                        world.level())),
                error -> answer.accept(TransactResponse.newBuilder().setError(error).build()));
    }

    /// A non-transactional write. Reports whether it was applied, or an error.
    void write(WriteOperation operation, Consumer<Result> done, Consumer<StorageError> refused) {
        WriteCommand command = commands.of(operation);
        propose(
                command,
                waitUntil(world.chance(0.5)),
                (result, at) -> done.accept(result),
                refused);
    }

    private interface Answer {
        void to(Result result, long at);
    }

    /// During an upgrade, half of the leaders are too old to wait.
    private long waitUntil(boolean waits) {
        boolean able = world.level().has(Level.COMMIT_STEP) || (id().value() + term) % 2 == 0;
        return waits && able ? world.now() + LockQueue.WAIT_MAX.toNanos() : 0;
    }

    private void propose(
            Command command, long waitUntil, Answer answer, Consumer<StorageError> refused) {
        if (retired || !command.keys().stream().allMatch(state.range()::contains)) {
            refused.accept(error(ErrorCode.WRONG_PARTITION, id() + " does not hold it"));
            return;
        }
        if (!leading) {
            refused.accept(NOT_LEADER);
            return;
        }
        WriteOutcome.Failed rejection = WriteAdmission.rejection(command, state, wallMs());
        if (rejection != null) {
            refused.accept(error(rejection.code(), "rejected by the table's rules"));
            return;
        }
        long version = HybridTime.next(hybridTime, command.observedVersion(), wallMs());
        Result result =
                Commands.evaluateWithRules(
                        command,
                        new EvaluationContext(
                                version,
                                wallMs(),
                                key -> overlay.get(key, store::get),
                                state.locks() > 0 || overlay.mayLock(),
                                state.tables()),
                        0);
        Runnable again = () -> propose(command, waitUntil, answer, refused);
        if (world.now() < waitUntil && lockQueue.offer(again, command, result, waitUntil)) {
            world.note(command.getClass().getSimpleName() + " waits at " + id());
            world.after(waitUntil - world.now(), this::endExpiredWaits);
            return;
        }
        hybridTime = version;
        append(
                result.mutations(),
                () -> answer.to(result, index),
                () -> refused.accept(error(ErrorCode.OUTCOME_UNKNOWN, "the leader changed")));
        lockQueue.releasedBy(result.mutations()).forEach(Runnable::run);
    }

    private void endExpiredWaits() {
        for (Runnable waiter : lockQueue.expiredAt(world.now())) {
            world.note("a wait expires at " + id());
            waiter.run();
        }
    }

    private void append(List<Mutation> mutations, Runnable committed, Runnable lost) {
        Entry entry = new Entry(term, number + 1, number, state.epoch(), hybridTime, mutations);
        number++;
        mutations.forEach(mutation -> overlay.add(entry.number(), mutation));
        inFlight.addLast(new InFlight(entry, committed, lost));
        lastCommitNanos =
                Math.max(lastCommitNanos, world.now() + world.between(1000, COMMIT_NANOS_MAX));
        long inTerm = term;
        world.after(
                lastCommitNanos - world.now(),
                () -> {
                    if (term == inTerm && !inFlight.isEmpty()) {
                        InFlight first = inFlight.removeFirst();
                        apply(first);
                        first.committed().run();
                    }
                });
    }

    private void apply(InFlight each) {
        Transition transition =
                Transition.apply(
                        state,
                        new LogPosition(each.entry().term(), ++index),
                        Bytes.ofOwned(each.entry().encode()),
                        _ -> 0);
        if (transition.ignored().isPresent()) {
            throw new AssertionError("an entry in order was ignored: " + transition.ignored());
        }
        state = transition.state();
        for (Mutation mutation : transition.mutations()) {
            switch (mutation) {
                case Mutation.Put(Bytes key, Bytes value) -> {
                    store.put(key, value);
                    versions.stored(key, value);
                }
                case Mutation.Delete(Bytes key, long version) -> {
                    store.remove(key);
                    versions.deleted(key, version == 0 ? each.entry().hybridTime() : version);
                }
                case Mutation.DeleteRange(Bytes start, Bytes end) ->
                        store.subMap(start, end).clear();
            }
        }
        overlay.applied(each.entry());
    }

    /// Replaces the leader: some in-flight entries are committed, and the rest are discarded.
    void changeLeader(long pauseNanos) {
        int survive = inFlight.isEmpty() ? 0 : world.random().nextInt(inFlight.size() + 1);
        world.note(id() + " loses its leader, " + survive + " of " + inFlight.size() + " survive");
        List<InFlight> all = new ArrayList<>(inFlight);
        inFlight.clear();
        for (int i = 0; i < all.size(); i++) {
            if (i < survive) {
                apply(all.get(i));
            }
            if (world.chance(0.5)) {
                all.get(i).lost().run();
            }
        }
        overlay.clear();
        term++;
        number = 0;
        leading = false;
        lockQueue.drain().forEach(Runnable::run);
        world.after(
                pauseNanos,
                () -> {
                    leading = true;
                    hybridTime = Math.max(hybridTime, state.hybridTime());
                    skewMs = world.between(-500, 500);
                });
    }

    /// A strongly consistent read: locks first, then items a moment later.
    void read(List<Bytes> keys, Consumer<ReadResponse> answer) {
        if (retired || !keys.stream().allMatch(state.range()::contains) || !leading) {
            ErrorCode code = leading ? ErrorCode.WRONG_PARTITION : ErrorCode.NOT_LEADER;
            answer.accept(ReadResponse.newBuilder().setError(error(code, "not here")).build());
            return;
        }
        ReadResponse.Builder response = ReadResponse.newBuilder();
        LastDeletes before = state.lastDeletes();
        for (Bytes key : keys) {
            Bytes at = LockRecord.key(key);
            Bytes lock = store.get(at);
            if (lock != null) {
                response.addLocks(wire(key, LockRecord.decode(at, lock)));
            }
        }
        world.after(
                world.between(0, SimulatedWorld.MILLIS),
                () -> {
                    keys.forEach(key -> response.addItems(item(key)));
                    KeysRead read =
                            KeysRead.newBuilder()
                                    .addAllKeys(keys.stream().map(ItemCodec::toWire).toList())
                                    .build();
                    Reader.tellLastDeletes(read, response, before, state.lastDeletes());
                    answer.accept(response.build());
                });
    }

    private Lock wire(Bytes key, LockRecord lock) {
        return Lock.newBuilder()
                .setKey(ItemCodec.toWire(key))
                .setTransaction(Steps.wire(lock.transaction()))
                .setAgeMs(Math.max(0, wallMs() - lock.preparedAtMs()))
                .build();
    }

    private io.kvasir.proto.internal.v1.StoredItem item(Bytes globalKey) {
        Bytes key = Space.ITEM.key(globalKey);
        Bytes value = store.get(key);
        return value == null
                ? io.kvasir.proto.internal.v1.StoredItem.getDefaultInstance()
                : wire(key, value);
    }

    static io.kvasir.proto.internal.v1.StoredItem wire(Bytes key, Bytes value) {
        StoredItem item = StoredItem.decode(key, value);
        return io.kvasir.proto.internal.v1.StoredItem.newBuilder()
                .setFound(true)
                .setVersion(item.version())
                .setItem(UnsafeByteOperations.unsafeWrap(item.attributes().array()))
                .build();
    }

    List<Long> list(Bytes globalKey) {
        return TransactingClient.values(item(globalKey));
    }

    List<Lock> locksOlderThan(long ageMs) {
        List<Lock> locks = new ArrayList<>();
        KeyRange all = Space.TXN.all();
        store.subMap(all.start(), endOf(all))
                .forEach((key, value) -> {
                    Lock lock = wire(Space.inner(key), LockRecord.decode(key, value));
                    if (lock.getAgeMs() >= ageMs) {
                        locks.add(lock);
                    }
                });
        return locks;
    }

    /// Deletes expired tokens and returns the unfinished transactions.
    List<TransactionId> sweep(long timeoutMs) {
        List<TransactionId> unfinished = new ArrayList<>();
        List<Bytes> expired = new ArrayList<>();
        KeyRange tokens = Maintenance.tokens();
        store.subMap(tokens.start(), endOf(tokens))
                .forEach((key, value) -> {
                    TransactionId id = Maintenance.unfinished(key, value, wallMs(), timeoutMs);
                    if (id != null) {
                        unfinished.add(id);
                    }
                    if (Maintenance.isExpired(key, value, wallMs())) {
                        expired.add(key);
                    }
                });
        if (leading && !expired.isEmpty()) {
            append(
                    Maintenance.expireTokens(
                            expired, wallMs(), key -> overlay.get(key, store::get)),
                    () -> {},
                    () -> {});
        }
        return unfinished;
    }

    long tokens() {
        KeyRange tokens = Maintenance.tokens();
        return store.subMap(tokens.start(), endOf(tokens)).size();
    }

    private static Bytes endOf(KeyRange range) {
        Bytes end = range.end();
        if (end == null) {
            throw new IllegalStateException("a space has an end");
        }
        return end;
    }

    /// Commits and responds to all in-flight entries, and accepts nothing afterwards.
    void retire() {
        drain();
        retired = true;
        lockQueue.drain().forEach(Runnable::run);
    }

    private void drain() {
        while (!inFlight.isEmpty()) {
            InFlight first = inFlight.removeFirst();
            apply(first);
            first.committed().run();
        }
    }

    boolean isLeading() {
        return leading;
    }

    PartitionState state() {
        return state;
    }

    /// Commits the entries in flight, and then one with a version of its own.
    void fence(long versionMin, Function<PartitionState, List<Mutation>> command) {
        drain();
        hybridTime = Math.max(versionMin, HybridTime.next(hybridTime, wallMs()));
        append(command.apply(state.asOf(hybridTime)), () -> {}, () -> {});
        drain();
    }

    StoreReader reader() {
        return new StoreReader() {
            @Override
            public Lookup get(Bytes key, Tier tier) {
                Bytes value = store.get(key);
                return value == null ? Lookup.Absent.INSTANCE : new Lookup.Found(value);
            }

            @Override
            public ScanEnd scan(KeyRange range, Direction direction, Tier tier, Visitor visitor) {
                var part = store.subMap(range.start(), endOf(range));
                for (var each :
                        (direction == Direction.FORWARD ? part : part.reversed()).entrySet()) {
                    if (!visitor.visit(each.getKey(), each.getValue())) {
                        break;
                    }
                }
                return ScanEnd.COMPLETE;
            }
        };
    }

    /// Takes over the retired partitions' data within this partition's range.
    void inherit(List<SimulatedPartition> parents) {
        for (SimulatedPartition parent : parents) {
            copy(Space.ITEM.range(range()), parent);
            copy(Space.TXN.range(range()), parent);
            copy(Maintenance.tokens(range()), parent);
            // As on a node, a split keeps the other half's change records.
            Predicate<Bytes> kept =
                    parents.size() == 1 ? _ -> true : Merges.absorbed(parent.range());
            parent.store.forEach((key, value) -> {
                if (Space.CHANGE.holds(key) && kept.test(key)) {
                    store.put(key, value);
                }
            });
            hybridTime = Math.max(hybridTime, parent.state.hybridTime());
        }
        long locks = store.keySet().stream().filter(LockRecord::isLockKey).count();
        state =
                new PartitionState(
                        new Descriptor(id(), state.epoch(), range()),
                        new Progress(LogPosition.NONE, 0, 0, hybridTime),
                        locks,
                        LastDeletes.ofAll(hybridTime),
                        inheritedRules(parents.stream().map(SimulatedPartition::state).toList()),
                        new TreeMap<>(),
                        Optional.empty());
    }

    private static KnownTables inheritedRules(List<PartitionState> parents) {
        TreeMap<Integer, TableRules> rules = new TreeMap<>();
        for (PartitionState parent : parents) {
            parent.tables()
                    .rules()
                    .forEach((table, known) ->
                            rules.merge(
                                    table,
                                    known,
                                    BinaryOperator.maxBy(
                                            Comparator.comparingLong(TableRules::version))));
        }
        rules.replaceAll((table, newest) ->
                newest.with(newest.bulk().appliedTo(new KeyspaceId(table), parents)));
        return new KnownTables(new TreeSet<>(), rules, KnownTables.NONE.sweep(), false);
    }

    private void copy(KeyRange range, SimulatedPartition parent) {
        @Nullable Bytes end = range.end();
        store.putAll(
                end == null
                        ? parent.store.tailMap(range.start())
                        : parent.store.subMap(range.start(), end));
    }
}
