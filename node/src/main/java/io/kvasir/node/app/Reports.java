package io.kvasir.node.app;

import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.model.table.Index;
import io.kvasir.node.assignment.ActualReplica;
import io.kvasir.node.assignment.ReplicaPlanner;
import io.kvasir.node.feed.IndexFeeder;
import io.kvasir.node.partition.FeedProgress;
import io.kvasir.node.partition.Merging;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.split.Splits;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.replica.Replicas;
import io.kvasir.node.store.StoreClosedException;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.internal.v1.IndexLag;
import io.kvasir.proto.internal.v1.LocalIndexSize;
import io.kvasir.proto.internal.v1.ReplicaReport;
import io.kvasir.proto.internal.v1.ReplicaRole;
import io.kvasir.proto.internal.v1.Seal;
import io.kvasir.proto.internal.v1.TableCount;
import io.kvasir.proto.internal.v1.TableCounts;
import io.kvasir.proto.internal.v1.TableRulesReport;
import io.kvasir.replication.Member;
import io.kvasir.replication.ReplicaStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Builders of the current state of this node's replicas, for the reconciler and for heartbeats.
final class Reports {
    private static final Logger LOG = LoggerFactory.getLogger(Reports.class);

    private Reports() {}

    static SequencedMap<PartitionId, ActualReplica> actual(Replicas replicas) {
        SequencedMap<PartitionId, ActualReplica> actual = new LinkedHashMap<>();
        for (Replica replica : replicas.all()) {
            actual.put(
                    replica.partition(),
                    new ActualReplica(replica.state(), Optional.of(replica.status())));
        }
        return actual;
    }

    /// Reports that may wait for the disk.
    ///
    /// @param nowMs the cluster time, which timestamps changes
    /// @param detailed whether to add the details for recovery to all reports
    static List<ReplicaReport> wire(
            Replicas replicas, ReplicaId self, IndexFeeder indexes, long nowMs, boolean detailed) {
        return all(replicas, replica -> measured(replica, self, indexes, nowMs, detailed));
    }

    /// Reports that need no disk, because they repeat the sizes of earlier ones.
    static List<ReplicaReport> interim(
            Replicas replicas, ReplicaId self, List<ReplicaReport> earlier) {
        Map<Long, ReplicaReport> known = new HashMap<>();
        earlier.forEach(each -> known.put(each.getPartition(), each));
        return all(
                replicas,
                replica -> {
                    ReplicaReport.Builder report =
                            inMemory(replica, replica.status(), replica.state(), self);
                    ReplicaReport last = known.get(report.getPartition());
                    return (last == null || last.getEpoch() != report.getEpoch()
                                    ? report.clearLoadSettled()
                                    : withSizesOf(last, report))
                            .build();
                });
    }

    private static ReplicaReport.Builder withSizesOf(
            ReplicaReport last, ReplicaReport.Builder report) {
        Map<Integer, TableRulesReport> tables = new HashMap<>();
        last.getRulesList().forEach(each -> tables.put(each.getKeyspace(), each));
        for (TableRulesReport.Builder table : report.getRulesBuilderList()) {
            TableRulesReport sizes = tables.get(table.getKeyspace());
            if (sizes != null) {
                table.mergeFrom(sizes.toBuilder().clearVersion().clearSettled().build());
            }
        }
        if (last.hasCounts() && report.getMembersCount() > 0) {
            report.setCounts(last.getCounts());
        }
        return report.setStoredBytes(last.getStoredBytes()).setChangeBytes(last.getChangeBytes());
    }

    private static List<ReplicaReport> all(
            Replicas replicas, Function<Replica, ReplicaReport> report) {
        List<ReplicaReport> reports = new ArrayList<>();
        for (Replica replica : replicas.all()) {
            try {
                reports.add(report.apply(replica));
            } catch (StoreClosedException e) {
                LOG.debug("partition {} was removed during a report", replica.partition());
            }
        }
        for (PartitionId stopped : replicas.stopped()) {
            reports.add(
                    ReplicaReport.newBuilder()
                            .setPartition(stopped.value())
                            .setRole(ReplicaRole.STOPPED)
                            .build());
        }
        return reports;
    }

    private static ReplicaReport measured(
            Replica replica, ReplicaId self, IndexFeeder indexes, long nowMs, boolean detailed) {
        // In this order, a ready leader's state has all entries of earlier terms.
        ReplicaStatus status = replica.status();
        PartitionState state = replica.state();
        ReplicaReport.Builder report =
                inMemory(replica, status, state, self)
                        .setStoredBytes(replica.storedBytes())
                        .setChangeBytes(replica.changeBytes());
        if (detailed || RecoveryReports.isLeaderless(status)) {
            report.setDetail(RecoveryReports.detail(state, status, replica.log().lastPosition()));
        }
        for (TableRulesReport.Builder table : report.getRulesBuilderList()) {
            TableRules rules =
                    Objects.requireNonNull(state.tables().rules().get(table.getKeyspace()));
            addSizes(table.addAllIndexLags(lags(replica, rules, indexes, nowMs)), replica, rules);
        }
        if (report.getMembersCount() > 0 && state.tables().counted()) {
            report.setCounts(counts(replica));
        }
        return report.build();
    }

    /// Must not touch the disk, or take a lock whose holder does.
    private static ReplicaReport.Builder inMemory(
            Replica replica, ReplicaStatus status, PartitionState state, ReplicaId self) {
        ReplicaReport.Builder report =
                ReplicaReport.newBuilder()
                        .setPartition(state.partition().value())
                        .setEpoch(state.epoch().value())
                        .setRange(ClusterCodec.toWire(state.range()))
                        .setRole(
                                replica.quarantine().isPresent()
                                        ? ReplicaRole.STOPPED
                                        : role(status))
                        .setTerm(status.leadership().term())
                        .setAppliedIndex(state.applied().index())
                        .setCommitIndex(status.commitIndex())
                        .setCopiedBytes(replica.copiedBytes())
                        .addAllDroppedKeyspaces(
                                state.droppedKeyspaces().stream()
                                        .filter(keyspace -> isInRange(keyspace, state))
                                        .toList());
        switch (state.merging().orElse(null)) {
            case Merging.Sealed(PartitionId into, Epoch epoch) ->
                    report.setSeal(
                            Seal.newBuilder().setInto(into.value()).setIntoEpoch(epoch.value()));
            case Merging.Receiving receiving -> report.setCopiedBytes(receiving.bytes());
            case null -> {}
        }

        // A leader that has not committed in its term does not know the committed membership.
        if (status.role() == ReplicaStatus.Role.LEADER && status.leadership().ready()) {
            report.setReadUnits(replica.load().readRate())
                    .setWriteUnits(replica.load().writeRate())
                    .setLoadSettled(replica.load().isSettled())
                    .setLoadNotDivisible(replica.load().notDivisible())
                    .setOpenShards(openShards(state));
            state.tables()
                    .rules()
                    .forEach((keyspace, rules) -> {
                        if (rules.isOrdered() && isInRange(keyspace, state)) {
                            report.addRules(
                                    TableRulesReport.newBuilder()
                                            .setKeyspace(keyspace)
                                            .setVersion(rules.version())
                                            .setSettled(rules.isSettled()));
                        }
                    });

            for (Member member : status.members()) {
                ReplicaId id = member.replica();
                report.addMembers(id.toString());
                if (id.equals(self) || ReplicaPlanner.isCaughtUp(id, status)) {
                    report.addCaughtUp(id.toString());
                }
            }
        }
        return report;
    }

    private static void addSizes(
            TableRulesReport.Builder report, Replica replica, TableRules rules) {
        int table = report.getKeyspace();
        report.addAllLocalIndexSizes(localSizes(replica, table));
        var count = replica.counts().get(table);
        long bytes = count == null ? 0 : Math.max(0, count.bytes());
        for (FeedProgress feed : rules.feeds()) {
            double share =
                    feed.shareWalked(
                            replica.state().range(),
                            range -> replica.store().storedBytes(Splits.items(range)));
            report.putBackfilledBytes(feed.index().value(), Math.round(share * bytes));
        }
    }

    /// Both halves of a split keep all rules and deletions. Reporting them all would make a
    /// heartbeat grow with tables times partitions.
    private static boolean isInRange(int keyspace, PartitionState state) {
        return GlobalKey.keyspaceRange(new KeyspaceId(keyspace)).overlaps(state.range());
    }

    private static int openShards(PartitionState state) {
        return state.tables().rules().values().stream()
                .mapToInt(rules -> rules.streams().openShards(state.range()))
                .max()
                .orElse(0);
    }

    private static List<IndexLag> lags(
            Replica replica, TableRules rules, IndexFeeder indexes, long nowMs) {
        List<IndexLag> lags = new ArrayList<>(0);
        for (Index index : rules.globalIndexes()) {
            long since = indexes.behindSinceMs(replica.partition(), index.keyspace());
            if (since > 0) {
                lags.add(
                        IndexLag.newBuilder()
                                .setIndex(index.keyspace().value())
                                .setLagMs(Math.max(0, nowMs - since))
                                .build());
            }
        }
        return lags;
    }

    private static List<LocalIndexSize> localSizes(Replica replica, int table) {
        io.kvasir.node.partition.count.TableCount count = replica.counts().get(table);
        List<LocalIndexSize> sizes = new ArrayList<>();
        if (count != null) {
            count.indexes()
                    .byNumber()
                    .forEach((index, size) ->
                            sizes.add(
                                    LocalIndexSize.newBuilder()
                                            .setIndex(index)
                                            .setItems(size.items())
                                            .setBytes(size.bytes())
                                            .build()));
        }
        return sizes;
    }

    private static TableCounts counts(Replica replica) {
        TableCounts.Builder counts = TableCounts.newBuilder();
        replica.counts()
                .forEach((keyspace, count) ->
                        counts.addTables(
                                TableCount.newBuilder()
                                        .setKeyspace(keyspace)
                                        .setItems(count.items())
                                        .setBytes(count.bytes())));
        return counts.build();
    }

    private static ReplicaRole role(ReplicaStatus status) {
        return switch (status.role()) {
            case LEADER -> ReplicaRole.LEADER;
            case FOLLOWER -> ReplicaRole.FOLLOWER;
            case CANDIDATE -> ReplicaRole.CANDIDATE;
            case LEARNER -> ReplicaRole.LEARNER;
            case STOPPED -> ReplicaRole.STOPPED;
        };
    }
}
