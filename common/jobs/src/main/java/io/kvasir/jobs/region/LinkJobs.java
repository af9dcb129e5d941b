package io.kvasir.jobs.region;

import com.google.protobuf.ByteString;
import io.kvasir.jobs.Job;
import io.kvasir.jobs.SharedLease;
import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.proto.internal.v1.GroupMember;
import io.kvasir.proto.internal.v1.GroupMember.Phase;
import io.kvasir.proto.internal.v1.LinkCursor;
import io.kvasir.proto.internal.v1.LinkState;
import io.kvasir.proto.internal.v1.PeerReport;
import io.kvasir.proto.internal.v1.PeerRoute;
import io.kvasir.proto.v1.TableReplica;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// A snapshot of the jobs that replicate into one replica. Each peer starts with one job, which is
/// halved as the table grows so that several routers share the work.
record LinkJobs(List<Job> jobs) {

    static final LinkJobs NONE = new LinkJobs(List.of());

    private static final int WIDTH_MAX = 256;
    private static final int WIDTH_MIN = 4;
    private static final int CURSORS_MAX = 4;

    /// A running link records its progress more often than this.
    private static final long CHECKPOINT_AGE_MS_MAX = 15_000;

    static LinkJobs of(Region region, String member) {
        return new LinkJobs(region.jobs().list(Link.JOB, member + "/"));
    }

    static KeyRange range(LinkState link) {
        int end = link.getFirst() + link.getWidth();
        return new KeyRange(
                link.getFirst() == 0
                        ? Bytes.EMPTY
                        : Bytes.ofOwned(new byte[] {(byte) link.getFirst()}),
                end == WIDTH_MAX ? null : Bytes.ofOwned(new byte[] {(byte) end}));
    }

    private static LinkState state(Job job) {
        return job.state(LinkState.parser());
    }

    private List<Job> on(PeerRoute route) {
        return jobs.stream().filter(job -> state(job).getRoute().equals(route)).toList();
    }

    /// The cursors of a route; none unless they cover all keys.
    private List<LinkCursor> cursors(PeerRoute route) {
        BitSet covered = new BitSet();
        List<LinkCursor> cursors = new ArrayList<>();
        for (Job job : on(route)) {
            LinkState link = state(job);
            covered.set(link.getFirst(), link.getFirst() + link.getWidth());
            cursors.addAll(link.getCursorsList());
        }
        return covered.cardinality() == WIDTH_MAX ? cursors : List.of();
    }

    /// @param replica must have been read after this snapshot
    PeerReport report(LocalReplica replica) {
        PeerReport.Builder report =
                PeerReport.newBuilder()
                        .setMember(replica.id())
                        .setSettled(replica.state().getSettled())
                        .setUnopened(replica.isUnopened())
                        .setError(firstError(jobs.stream().map(LinkJobs::error)));
        for (GroupMember peer : replica.peers()) {
            report.putReceived(
                    peer.getId(),
                    cursors(replica.routeTo(peer)).stream()
                            .mapToLong(LinkCursor::getReceived)
                            .min()
                            .orElse(0));
        }
        return (replica.phase() == Phase.REMOVED ? report : report.setGroup(replica.group()))
                .build();
    }

    private static String error(Job job) {
        return firstError(Stream.of(state(job).getError(), job.error()));
    }

    private static String firstError(Stream<String> errors) {
        return errors.filter(error -> !error.isEmpty()).findFirst().orElse("");
    }

    /// Stores the errors of the peers on which a change of replicas waits, for [#withStatus]. An
    /// update restarts the link, so only the start and the end of a failure are stored.
    void recordPeerErrors(Region region, LocalReplica replica, Map<String, PeerReport> reports) {
        for (GroupMember peer : replica.peers()) {
            PeerReport report = reports.get(peer.getId());
            boolean isAwaited = peer.getPhase() != Phase.ACTIVE || replica.phase() != Phase.ACTIVE;
            String error = isAwaited && report != null ? report.getError() : "";
            for (Job job : on(replica.routeTo(peer))) {
                if (state(job).getPeerError().isEmpty() != error.isEmpty()) {
                    region.jobs()
                            .update(
                                    Link.JOB,
                                    job.id(),
                                    stored ->
                                            state(stored).toBuilder().setPeerError(error).build());
                }
            }
        }
    }

    /// Starts missing links, halves large ones and deletes those of other generations.
    void reconcile(Region region, LocalReplica replica) {
        List<PeerRoute> routes = replica.peers().stream().map(replica::routeTo).toList();
        for (PeerRoute route : routes) {
            if (cursors(route).isEmpty()) {
                start(
                        region,
                        LinkState.newBuilder()
                                .setRoute(route)
                                .setKeyspace(replica.table().keyspace().value())
                                .setWidth(WIDTH_MAX)
                                .addCursors(
                                        LinkCursor.newBuilder()
                                                .setScanned(replica.state().getSettled())
                                                .setCurrentMs(region.nowMs()))
                                .build());
            }
        }
        for (Job job : jobs) {
            LinkState link = state(job);
            if (!routes.contains(link.getRoute())) {
                region.jobs().delete(Link.JOB, job.id());
            } else if (link.getCursorsCount() > CURSORS_MAX && link.getWidth() > WIDTH_MIN) {
                start(region, half(link, link.getFirst()).build());
                start(
                        region,
                        half(link, link.getFirst() + link.getWidth() / 2).clearConflicts().build());
                region.jobs().delete(Link.JOB, job.id());
            }
        }
    }

    void delete(Region region) {
        jobs.forEach(job -> region.jobs().delete(Link.JOB, job.id()));
    }

    private static LinkState.Builder half(LinkState link, int first) {
        LinkState.Builder half =
                link.toBuilder().setFirst(first).setWidth(link.getWidth() / 2).clearCursors();
        KeyRange range = range(half.build());
        link.getCursorsList()
                .forEach(cursor -> Link.within(cursor, range).ifPresent(half::addCursors));
        return half;
    }

    private static void start(Region region, LinkState link) {
        PeerRoute route = link.getRoute();
        var _ =
                region.jobs()
                        .create(
                                Link.JOB,
                                "%s/%s/%x/%x+%x"
                                        .formatted(
                                                route.getFrom(),
                                                route.getTo(),
                                                route.getGeneration(),
                                                link.getFirst(),
                                                link.getWidth()),
                                link);
    }

    /// Adds the lag, conflicts, error and scan progress of a route.
    TableReplica withStatus(TableReplica replica, PeerRoute route, Region region) {
        TableReplica.Builder status = replica.toBuilder();
        for (Job job : on(route)) {
            LinkState link = state(job);
            long age = region.nowMs() - SharedLease.confirmed(region.jobs(), job).toEpochMilli();
            status.setLagMs(
                            Math.max(
                                    status.getLagMs(),
                                    link.getLagMs() + (age > CHECKPOINT_AGE_MS_MAX ? age : 0)))
                    .setConflicts(status.getConflicts() + link.getConflicts());
            status.setError(
                    firstError(Stream.of(error(job), status.getError(), link.getPeerError())));
        }
        List<LinkCursor> scanning =
                cursors(route).stream()
                        .filter(cursor -> cursor.getPosition() == 0 || cursor.hasScanNext())
                        .toList();
        if (!scanning.isEmpty()) {
            status.setScanPercent(
                    (int)
                            (100
                                    * Math.max(
                                            0,
                                            1
                                                    - scanning.stream()
                                                            .mapToDouble(LinkJobs::unscanned)
                                                            .sum())));
        }
        return status.build();
    }

    private static double unscanned(LinkCursor cursor) {
        ByteString end = cursor.getRange().getEnd();
        return (end.isEmpty() ? 1 : fraction(end))
                - fraction(
                        cursor.hasScanNext() ? cursor.getScanNext() : cursor.getRange().getStart());
    }

    /// Keys start with a hash, so their first bytes give their place in the table.
    private static double fraction(ByteString key) {
        return Integer.toUnsignedLong(
                        ByteBuffer.wrap(Arrays.copyOf(key.toByteArray(), Integer.BYTES)).getInt())
                / 0x1p32;
    }
}
