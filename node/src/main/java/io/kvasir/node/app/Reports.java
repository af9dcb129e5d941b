package io.kvasir.node.app;

import io.kvasir.model.collection.HashTrie;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.node.assignment.ActualReplica;
import io.kvasir.node.assignment.ReplicaPlanner;
import io.kvasir.node.partition.Merging;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.replica.Replicas;
import io.kvasir.node.store.StoreClosedException;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.internal.v1.ReplicaReport;
import io.kvasir.proto.internal.v1.ReplicaRole;
import io.kvasir.proto.internal.v1.Seal;
import io.kvasir.proto.internal.v1.TableCounts;
import io.kvasir.proto.internal.v1.TableRulesReport;
import io.kvasir.replication.Member;
import io.kvasir.replication.ReplicaStatus;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;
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

    /// Reports that need no disk, because they repeat the sizes of earlier ones.
    static SequencedMap<PartitionId, ReplicaSample> interim(
            Replicas replicas, ReplicaId self, Map<PartitionId, ReplicaSample> earlier) {
        return all(
                replicas,
                replica ->
                        interim(
                                replica,
                                self,
                                earlier.getOrDefault(replica.partition(), ReplicaSample.NONE)));
    }

    private static ReplicaSample interim(Replica replica, ReplicaId self, ReplicaSample earlier) {
        ReplicaStatus status = replica.status();
        PartitionState state = replica.state();
        ReplicaReport.Builder report = summary(replica, status, state, self);
        boolean applies = earlier.summary().getEpoch() == report.getEpoch();
        ReplicaSample last = applies ? earlier : ReplicaSample.NONE;
        report.setLoadSettled(applies && report.getLoadSettled())
                .setStoredBytes(last.summary().getStoredBytes())
                .setChangeBytes(last.summary().getChangeBytes());
        if (last.summary().hasCounts() && leads(status)) {
            report.setCounts(TableCounts.getDefaultInstance());
        }
        return last.next(
                report,
                keyspaces(state, last),
                table -> {
                    TableReport sizes =
                            leads(status) ? last.table(table.value()) : TableReport.NONE;
                    return TableReport.of(state, table, leads(status))
                            .with(
                                    sizes.rules().orElse(TableRulesReport.getDefaultInstance()),
                                    sizes.count());
                });
    }

    /// All keyspaces of a state and of an earlier sample.
    static Set<Integer> keyspaces(PartitionState state, ReplicaSample earlier) {
        Set<Integer> all = new TreeSet<>(earlier.tables().keySet());
        all.addAll(state.droppedKeyspaces());
        all.addAll(state.tables().rules().keySet());
        return all;
    }

    static SequencedMap<PartitionId, ReplicaSample> all(
            Replicas replicas, Function<Replica, ReplicaSample> sample) {
        SequencedMap<PartitionId, ReplicaSample> samples = new LinkedHashMap<>();
        for (Replica replica : replicas.all()) {
            try {
                samples.put(replica.partition(), sample.apply(replica));
            } catch (StoreClosedException e) {
                LOG.debug("partition {} was removed during a report", replica.partition());
            }
        }
        for (PartitionId stopped : replicas.stopped()) {
            ReplicaReport report =
                    ReplicaReport.newBuilder()
                            .setPartition(stopped.value())
                            .setRole(ReplicaRole.STOPPED)
                            .build();
            samples.put(stopped, new ReplicaSample(report, HashTrie.empty()));
        }
        return samples;
    }

    /// Must not touch the disk, or take a lock whose holder does.
    static ReplicaReport.Builder summary(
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
                        .setReadUnits(replica.load().readRate());
        switch (state.merging().orElse(null)) {
            case Merging.Sealed(PartitionId into, Epoch epoch) ->
                    report.setSeal(
                            Seal.newBuilder().setInto(into.value()).setIntoEpoch(epoch.value()));
            case Merging.Receiving receiving -> report.setCopiedBytes(receiving.bytes());
            case null -> {}
        }

        if (leads(status)) {
            report.setWriteUnits(replica.load().writeRate())
                    .setLoadSettled(replica.load().isSettled())
                    .setLoadNotDivisible(replica.load().notDivisible());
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

    /// Whether the replica is reported as the leader. It must be ready, because until it has
    /// committed an entry in its term, it may know neither the committed membership nor all rules.
    static boolean leads(ReplicaStatus status) {
        return status.role() == ReplicaStatus.Role.LEADER && status.leadership().ready();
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
