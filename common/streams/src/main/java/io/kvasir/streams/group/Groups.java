package io.kvasir.streams.group;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.table.ChangeStream;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.internal.v1.GroupReceipt;
import io.kvasir.proto.v1.GroupStatus;
import io.kvasir.routing.Caller;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.TableAdmin;
import io.kvasir.routing.limit.Allowance;
import io.kvasir.streams.ChangePage;
import io.kvasir.streams.ChangeStreams;
import io.kvasir.streams.Position;
import io.kvasir.streams.Shard;
import io.kvasir.streams.group.GroupStates.Reader;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/// The coordinator of consumer groups. It delivers each change of a table at least once, in order
/// per item. It keeps no group state between calls, so any router can serve any call.
///
/// A shard is leased to one member at a time. The member must acknowledge the changes or renew the
/// lease in time; otherwise another member receives them.
public final class Groups {
    /// A member that does not renew its lease for this long is presumed dead.
    public static final Duration LEASE = Duration.ofSeconds(10);

    private static final int BYTES_MAX = 1 << 20;

    /// The maximum number of shards whose progress is deleted at once.
    private static final int FORGOTTEN_MAX = 50;

    private final ChangeStreams streams;
    private final TableAdmin tables;
    private final GroupStates states;
    private final OpenShards shards;
    private final Executor threads;
    private final InstantSource clock;

    /// @param threads virtual threads for blocking calls
    public Groups(
            DataPlane data,
            TableAdmin tables,
            ChangeStreams streams,
            Executor threads,
            InstantSource clock) {
        this(new StoredGroupStates(data, tables), tables, streams, threads, clock);
    }

    Groups(
            GroupStates states,
            TableAdmin tables,
            ChangeStreams streams,
            Executor threads,
            InstantSource clock) {
        this.states = states;
        this.tables = tables;
        this.streams = streams;
        this.shards = new OpenShards(streams, clock);
        this.threads = threads;
        this.clock = clock;
    }

    /// Leases the next available changes. The result is empty if none arrive within the wait.
    public CompletableFuture<TakenChanges> take(TakeChanges request, Caller caller) {
        return CompletableFuture.supplyAsync(() -> taken(request, caller), threads);
    }

    /// Acknowledges, renews or releases leased changes.
    ///
    /// @return false if the lease was lost, so another member has or may get the changes
    public CompletableFuture<Boolean> settle(
            GroupName group, ByteString receipt, Settling settling, Caller caller) {
        return CompletableFuture.supplyAsync(
                () -> settled(group, parse(receipt), settling, caller), threads);
    }

    /// The groups that have read a table's stream, by name.
    public CompletableFuture<List<GroupStatus>> list(TableName name, Caller caller) {
        return CompletableFuture.supplyAsync(
                () -> {
                    Table table = tableOf(name, caller);
                    GroupLag lag =
                            new GroupLag(
                                    states,
                                    shards,
                                    table,
                                    clock.instant(),
                                    caller.withAllowance(Allowance.UNLIMITED));
                    return states.newestStreams(table, caller).entrySet().stream()
                            .map(group ->
                                    lag.of(new GroupName(name, group.getKey()), group.getValue()))
                            .toList();
                },
                threads);
    }

    /// The ways to settle leased changes.
    public enum Settling {
        PROCESSED,
        /// Renews the lease.
        KEPT,
        /// Releases the lease immediately.
        GIVEN_BACK
    }

    private boolean settled(
            GroupName group, GroupReceipt receipt, Settling settling, Caller caller) {
        Reader reader = new Reader(group, receipt.getTable(), receipt.getStream());
        String shard = receipt.getShard();
        String lease = receipt.getLease();
        return switch (settling) {
            case PROCESSED -> {
                Position position = new Position(receipt.getVersion(), receipt.getRank());
                boolean isMoved =
                        states.move(reader, shard, lease, position, receipt.getEnded(), caller);
                if (isMoved) {
                    states.remove(reader, receipt.getUnreadList(), caller);
                }
                yield isMoved;
            }
            case KEPT ->
                    states.lease(reader, shard, lease, lease, clock.instant().plus(LEASE), caller);
            case GIVEN_BACK -> states.lease(reader, shard, lease, lease, Instant.EPOCH, caller);
        };
    }

    private TakenChanges taken(TakeChanges request, Caller caller) {
        if (request.done().isPresent()) {
            // If the lease was lost, another member processes the changes again.
            settled(request.group(), parse(request.done().get()), Settling.PROCESSED, caller);
        }
        Table table = tableOf(request.group().table(), caller);
        StreamSuccession succession =
                new StreamSuccession(states, streams, request.group(), table, caller);
        Instant end = clock.instant().plus(maxWait(request, caller));
        // Probes are not returned, so their memory must not stay reserved while the call waits.
        Caller probing = caller.withAllowance(Allowance.UNLIMITED);
        while (true) {
            StreamSuccession.Current current = succession.current(request.start());
            Reader reader = current.reader();
            ChangeStream stream = current.stream();
            GroupState state = current.state();
            List<String> unread = forget(reader, table, stream, state, caller);
            GroupSearch search = new GroupSearch(shards, table, stream, state, probing);
            Optional<TakenChanges> taken =
                    search.next(
                            clock.instant(), new Shards(reader, request.limit(), unread, caller));
            Duration left = Duration.between(clock.instant(), end);
            if (taken.isPresent() || !left.isPositive()) {
                return taken.orElse(TakenChanges.NONE);
            }
            search.await(left);
        }
    }

    /// Deletes the progress of shards that no longer exist.
    ///
    /// @return some of the shards that were removed before the group had read them
    private List<String> forget(
            Reader reader, Table table, ChangeStream stream, GroupState state, Caller caller) {
        if (state.gone(shards.list(table, stream, caller), FORGOTTEN_MAX).isEmpty()) {
            return List.of();
        }
        // The cached listing may be older than the group's progress, and so lack new shards. List
        // again before deleting: a shard that is missing from a fresh listing is gone for good.
        List<Shard> now = DataPlane.await(shards.streams().shards(table, stream, caller));
        GroupState.Gone gone = state.gone(now, FORGOTTEN_MAX);
        states.remove(reader, gone.read(), caller);
        return gone.unread();
    }

    /// The operations that a search applies to the shards it probes.
    final class Shards {
        private final Reader reader;
        private final int limit;
        private final List<String> unread;
        private final Caller caller;

        /// @param unread shards that were removed before the group had read them
        private Shards(Reader reader, int limit, List<String> unread, Caller caller) {
            this.reader = reader;
            this.limit = limit;
            this.unread = unread;
            this.caller = caller;
        }

        /// Advances a shard's position, unless another member has done so meanwhile.
        void pass(GroupSearch.Probe probe, Position next, boolean isEnded) {
            states.move(
                    reader, probe.shard().id(), probe.progress().lease(), next, isEnded, caller);
        }

        /// Leases the changes that a probe found; empty if another member has them.
        Optional<TakenChanges> take(GroupSearch.Probe probe) {
            String shard = probe.shard().id();
            String lease = UUID.randomUUID().toString();
            Instant until = clock.instant().plus(LEASE);
            if (!states.lease(reader, shard, probe.progress().lease(), lease, until, caller)) {
                return Optional.empty();
            }
            ChangePage page;
            try {
                page = DataPlane.await(streams.read(probe.whole(limit, BYTES_MAX), caller));
            } catch (RequestFailedException e) {
                states.lease(reader, shard, lease, lease, Instant.EPOCH, caller);
                throw e;
            }
            Position last =
                    page.changes().isEmpty() ? probe.from() : page.changes().getLast().position();
            GroupReceipt receipt =
                    GroupReceipt.newBuilder()
                            .setTable(reader.table())
                            .setStream(reader.stream())
                            .setShard(shard)
                            .setLease(lease)
                            .setVersion(page.next().orElse(last).version())
                            .setRank(page.next().orElse(last).rank())
                            .setEnded(page.next().isEmpty())
                            .addAllUnread(unread)
                            .build();
            return Optional.of(
                    new TakenChanges(
                            reader.stream(),
                            shard,
                            page.changes(),
                            receipt.toByteString(),
                            probe.isGap() || !unread.isEmpty()));
        }
    }

    /// The cached map may not have a new stream yet.
    private Table tableOf(TableName name, Caller caller) {
        Table known = DataPlane.await(tables.serving(name, caller));
        boolean isOn =
                known.stream()
                        .filter(stream -> stream.state() == ChangeStream.State.ENABLED)
                        .isPresent();
        return isOn ? known : DataPlane.await(tables.describe(name, caller));
    }

    /// Reserves a quarter of the caller's time for the work around the wait.
    private static Duration maxWait(TakeChanges request, Caller caller) {
        long millis = caller.deadline().timeRemaining(TimeUnit.MILLISECONDS) * 3 / 4;
        return Duration.ofMillis(Math.clamp(millis, 0, request.maxWait().toMillis()));
    }

    private static GroupReceipt parse(ByteString bytes) {
        try {
            GroupReceipt receipt = GroupReceipt.parseFrom(bytes);
            if (!receipt.getShard().isEmpty() && !receipt.getLease().isEmpty()) {
                return receipt;
            }
        } catch (InvalidProtocolBufferException e) {
            // Reported below.
        }
        throw new InvalidArgumentException(
                "receipt is invalid; pass one from a TakeChanges response");
    }
}
