package io.kvasir.jobs.region;

import com.google.protobuf.ByteString;
import io.grpc.Deadline;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.ErrorText;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.internal.v1.GroupMember;
import io.kvasir.proto.internal.v1.GroupMember.Phase;
import io.kvasir.proto.internal.v1.ItemRecord;
import io.kvasir.proto.internal.v1.LogRecord;
import io.kvasir.proto.internal.v1.MemberState;
import io.kvasir.proto.internal.v1.PeerCuts;
import io.kvasir.proto.internal.v1.PeerGossipRequest;
import io.kvasir.proto.internal.v1.PeerJoinRequest;
import io.kvasir.proto.internal.v1.PeerPage;
import io.kvasir.proto.internal.v1.PeerReadRequest;
import io.kvasir.proto.internal.v1.PeerReport;
import io.kvasir.proto.internal.v1.PeerRoute;
import io.kvasir.proto.internal.v1.PeerWatchRequest;
import io.kvasir.proto.internal.v1.PeerWatchResponse;
import io.kvasir.proto.internal.v1.ReplicaGroup;
import io.kvasir.proto.v1.CreateTableRequest;
import io.kvasir.routing.bulk.Cut;
import io.kvasir.routing.bulk.LogPage;
import io.kvasir.routing.bulk.LogRead;
import io.kvasir.routing.bulk.ScanPage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// The server of other regions' calls.
public final class LocalPeer implements Peer {
    static final Duration LONG_POLL = Duration.ofSeconds(2);

    /// The time that a watch has for its partitions, beyond its wait.
    static final Duration WATCH_TIMEOUT = Duration.ofSeconds(4);

    static final int WATCH_WAIT_MS_MAX = 8_000;
    static final int WATCHED_LOGS_MAX = 10_000;

    private final Region region;

    /// The region that the caller has proved to be; empty if it may speak for any member.
    private final Optional<String> caller;

    public LocalPeer(Region region) {
        this(region, Optional.empty());
    }

    private LocalPeer(Region region, Optional<String> caller) {
        this.region = region;
        this.caller = caller;
    }

    /// The server for a caller with a link's secret, which speaks only for its own region's
    /// members.
    public LocalPeer calledBy(String linked) {
        return new LocalPeer(region, Optional.of(linked));
    }

    @Override
    public PeerReport join(PeerJoinRequest request) {
        PeerRoute route = request.getRoute();
        TableName name = table(route);
        requireCaller(request.getGroup(), route);
        for (GroupMember member : request.getGroup().getMembersList()) {
            if (member.getPhase() != Phase.REMOVED) {
                var _ = region.peers().apply(member.getRegion());
            }
        }
        LocalReplica replica = region.find(name).orElseGet(() -> create(request));
        if (!replica.isGlobal()
                || !connects(route.toBuilder().setTo(replica.id()).build(), replica)
                || LocalReplica.isRemoved(request.getGroup(), replica.id())) {
            throw new RequestFailedException(
                    ErrorCode.TABLE_ALREADY_EXISTS,
                    "a table named "
                            + name
                            + " already exists and is not a replica; delete it first");
        }
        return LinkJobs.NONE.report(replica);
    }

    private LocalReplica create(PeerJoinRequest request) {
        PeerRoute route = request.getRoute();
        ReplicaGroup.Builder joining = ReplicaGroup.newBuilder();
        joining.addMembersBuilder().setId(route.getTo()).setRegion(region.name());
        MemberState state =
                MemberState.newBuilder()
                        .setSelf(route.getTo())
                        .setRulesRevision(1)
                        .setGroup(LocalReplica.union(request.getGroup(), joining.build()))
                        .putAllObserved(GlobalTableSettings.values(request.getDefinition()))
                        .build();
        // The caller is authorized for the route's table, and to set neither policies nor tags.
        CreateTableRequest.Builder definition =
                request.getDefinition().toBuilder().setTable(route.getTable());
        definition.getSettingsBuilder().clearResourcePolicy().clearTags();
        return LocalReplica.of(
                region.tables()
                        .create(
                                definition.build(),
                                LocalReplica.stored(
                                        1, LocalReplica.origin(region.name()), false, state)));
    }

    @Override
    public PeerReport gossip(PeerGossipRequest request) {
        PeerRoute route = request.getRoute();
        TableName name = table(route);
        // Progress is read first: a report must list every member that joined before it was made.
        LinkJobs links = LinkJobs.of(region, route.getTo());
        LocalReplica replica =
                region.change(
                        name,
                        stored -> {
                            if (!stored.id().equals(route.getTo())) {
                                return stored;
                            }
                            requireSender(stored, request);
                            LocalReplica informed =
                                    stored.informed(route.getFrom(), request.getGroup());
                            return request.getLeave()
                                            && !LocalReplica.isRemoved(
                                                    informed.group(), route.getFrom())
                                    ? Membership.leavingOthers(informed)
                                    : informed;
                        });
        if (replica.id().equals(route.getTo())) {
            return disclosed(links.report(replica));
        }
        if (replica.state().getFormerList().contains(route.getTo())) {
            return PeerReport.newBuilder().setMember(route.getTo()).build();
        }
        throw notReplica(name);
    }

    /// A new member may introduce itself. A former replica still knows the ids that this takes, so
    /// a linked region that was removed returns only once another member lists it.
    private void requireSender(LocalReplica stored, PeerGossipRequest request) {
        PeerRoute route = request.getRoute();
        boolean isKnown = LocalReplica.member(stored.group(), route.getFrom()).isPresent();
        requireCaller(isKnown ? stored.group() : request.getGroup(), route);
        boolean wasRemoved =
                stored.group().getMembersList().stream()
                        .filter(member -> member.getPhase() == Phase.REMOVED)
                        .anyMatch(member -> caller.equals(Optional.of(member.getRegion())));
        if (!isKnown && wasRemoved && stored.phase() != Phase.REMOVED) {
            throw notListed(stored);
        }
    }

    private static RequestFailedException notListed(LocalReplica replica) {
        return new RequestFailedException(
                ErrorCode.TABLE_IN_USE,
                "table "
                        + replica.table().name()
                        + " does not list the new replica yet; if this lasts, add the replica again");
    }

    private void requireCaller(ReplicaGroup group, PeerRoute route) {
        if (!isCaller(group, route)) {
            throw new RequestFailedException(
                    ErrorCode.PERMISSION_DENIED, "route.from is no member in the caller's region");
        }
    }

    private boolean isCaller(ReplicaGroup group, PeerRoute route) {
        return caller.isEmpty()
                || caller.equals(
                        LocalReplica.member(group, route.getFrom()).map(GroupMember::getRegion));
    }

    /// A linked region chooses the addresses that this one calls, so it must not learn why a call
    /// failed.
    private PeerReport disclosed(PeerReport report) {
        return caller.isEmpty() || report.getError().isEmpty()
                ? report
                : report.toBuilder()
                        .setError(
                                "replication into %s fails; `kvasir table replica list` shows the reason there"
                                        .formatted(region.name()))
                        .build();
    }

    @Override
    public PeerCuts cut(PeerReadRequest request) {
        LocalReplica replica = source(request.getRoute());
        TableKeys keys = new TableKeys(replica.table().keyspace());
        PeerCuts.Builder cuts = PeerCuts.newBuilder();
        for (Cut cut :
                region.storage().cut(keys.global(request.getRange()), 0, 0, Region.deadline())) {
            cuts.addCutsBuilder()
                    .setRange(keys.relative(cut.range()))
                    .setPosition(cut.present())
                    .setClosed(replica.phase() == Phase.LEAVING ? Long.MAX_VALUE : cut.closed());
        }
        return cuts.build();
    }

    @Override
    public PeerPage scan(PeerReadRequest request) {
        LocalReplica replica = source(request.getRoute());
        TableKeys keys = new TableKeys(replica.table().keyspace());
        Deadline deadline = Region.deadline();
        ScanPage page =
                JoinedPages.scan(
                        keys.global(request.getRange()),
                        request.getPages(),
                        range -> region.storage().scan(range, request.getAfter(), true, deadline));
        return page(replica, page.records())
                .setRest(keys.relative(page.rest().map(KeyRange::start).orElse(null)))
                .build();
    }

    @Override
    public PeerPage readLog(PeerReadRequest request) {
        LocalReplica replica = source(request.getRoute());
        TableKeys keys = new TableKeys(replica.table().keyspace());
        KeyRange range = keys.global(request.getRange());
        Duration wait = replica.isChanging() ? Coordinator.BUSY_PERIOD : LONG_POLL;
        Deadline deadline = Region.deadline();
        LogPage page =
                JoinedPages.readLog(
                        new LogRead(
                                range,
                                request.getAfter(),
                                Long.MAX_VALUE,
                                true,
                                request.getLongPoll() ? wait : Duration.ZERO),
                        request.getPages(),
                        read -> region.storage().readLog(read, deadline));
        return page(replica, page.records().stream().map(LogRecord::getState).toList())
                .setRest(
                        page.range().equals(range)
                                ? ByteString.EMPTY
                                : keys.relative(page.range().end()))
                .setPosition(page.position())
                .setMore(page.more())
                .build();
    }

    @Override
    public PeerWatchResponse watchLogs(PeerWatchRequest request) {
        long waitMs = Integer.toUnsignedLong(request.getWaitMs());
        if (request.getLogsCount() == 0
                || request.getLogsCount() > WATCHED_LOGS_MAX
                || waitMs > WATCH_WAIT_MS_MAX) {
            throw new InvalidArgumentException(
                    "the request has %d logs and wait_ms %d; the limits are 1 to %d logs and %d ms"
                            .formatted(
                                    request.getLogsCount(),
                                    waitMs,
                                    WATCHED_LOGS_MAX,
                                    WATCH_WAIT_MS_MAX));
        }
        List<Optional<KeyspaceId>> tables = new ArrayList<>();
        Map<KeyspaceId, Long> positions = new LinkedHashMap<>();
        for (PeerReadRequest log : request.getLogsList()) {
            tables.add(
                    cachedSource(log.getRoute())
                            .filter(replica -> !replica.isChanging())
                            .map(replica -> replica.table().keyspace()));
            tables.getLast().ifPresent(table -> positions.merge(table, log.getAfter(), Math::min));
        }
        Deadline deadline =
                Deadline.after(waitMs + WATCH_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        Map<KeyspaceId, Long> idleTo =
                new HashMap<>(
                        request.getCut()
                                ? region.storage().cutIdle(positions, false, deadline)
                                : positions);
        if (!request.getCut() && tables.stream().allMatch(Optional::isPresent)) {
            idleTo.keySet()
                    .removeAll(
                            region.storage()
                                    .awaitChanges(positions, Duration.ofMillis(waitMs), deadline));
        }
        return PeerWatchResponse.newBuilder()
                .addAllIdleTo(
                        tables.stream()
                                .map(table ->
                                        table.map(keyspace -> idleTo.getOrDefault(keyspace, 0L))
                                                .orElse(0L))
                                .toList())
                .build();
    }

    private static PeerPage.Builder page(LocalReplica replica, List<ItemRecord> records) {
        int own = LocalReplica.origin(replica.self().getRegion());
        PeerPage.Builder page = PeerPage.newBuilder();
        for (ItemRecord record : records) {
            page.addRecords(
                    record.toBuilder()
                            .setKey(record.getKey().substring(GlobalKey.KEYSPACE_BYTES))
                            .setOrigin(record.getOrigin() == 0 ? own : record.getOrigin()));
        }
        return page;
    }

    /// Checks that a call is meant for the local table, and comes from one of its replicas.
    public void requirePeer(PeerRoute route) {
        LocalReplica replica = region.describe(table(route));
        // A new member's gossip would be accepted, so it must not conclude that there is no
        // replica.
        if (replica.isGlobal()
                && replica.id().equals(route.getTo())
                && LocalReplica.member(replica.group(), route.getFrom()).isEmpty()) {
            throw notListed(replica);
        }
        if (!connects(route, replica)) {
            throw notReplica(replica.table().name());
        }
    }

    /// The replica to read. It must list the caller, so that it keeps tombstones for it.
    private LocalReplica source(PeerRoute route) {
        TableName name = table(route);
        LocalReplica replica = cachedSource(route).orElseGet(() -> region.describe(name));
        if (!replica.id().equals(route.getTo())) {
            throw notReplica(name);
        }
        if (!isReady(route, replica)) {
            throw new RequestFailedException(
                    ErrorCode.TABLE_IN_USE,
                    "table " + name + " is still applying a change of its replicas");
        }
        return replica;
    }

    private Optional<LocalReplica> cachedSource(PeerRoute route) {
        return region.tables()
                .cached(table(route))
                .map(LocalReplica::of)
                .filter(replica -> isReady(route, replica));
    }

    private boolean isReady(PeerRoute route, LocalReplica replica) {
        return connects(route, replica)
                && replica.generation() == route.getGeneration()
                && replica.areRulesApplied();
    }

    private boolean connects(PeerRoute route, LocalReplica replica) {
        return replica.id().equals(route.getTo())
                && isCaller(replica.group(), route)
                && replica.members().stream()
                        .anyMatch(member -> member.getId().equals(route.getFrom()));
    }

    private TableName table(PeerRoute route) {
        if (!route.getRegion().equals(region.name())) {
            throw new RequestFailedException(
                    ErrorCode.PRECONDITION_FAILED,
                    "the router has dynamodb-region "
                            + region.name()
                            + ", not '"
                            + ErrorText.value(route.getRegion())
                            + "'; correct that setting or the caller's regions file");
        }
        if (route.getFrom().isEmpty() || route.getTo().isEmpty()) {
            throw new InvalidArgumentException("route.from and route.to must name members");
        }
        return new TableName(route.getTable());
    }

    private static RequestFailedException notReplica(TableName name) {
        return new RequestFailedException(
                ErrorCode.TABLE_NOT_FOUND, "the table named " + name + " is not the replica");
    }
}
