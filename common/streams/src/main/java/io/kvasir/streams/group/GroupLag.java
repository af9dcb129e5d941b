package io.kvasir.streams.group;

import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.table.ChangeStream;
import io.kvasir.model.table.Table;
import io.kvasir.proto.v1.GroupStatus;
import io.kvasir.routing.Caller;
import io.kvasir.routing.DataPlane;
import io.kvasir.streams.Shard;
import io.kvasir.streams.group.GroupSearch.Probe;
import io.kvasir.streams.group.GroupStates.Reader;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// A read-only measurement of how far the groups of a table are behind its streams.
record GroupLag(GroupStates states, OpenShards shards, Table table, Instant now, Caller caller) {
    private static final GroupState NOT_BEGUN =
            new GroupState(new LinkedHashMap<>(), new LinkedHashMap<>());

    /// @param begun the newest stream that the group has begun; later ones are wholly unread
    GroupStatus of(GroupName group, int begun) {
        GroupStatus.Builder status = GroupStatus.newBuilder().setName(group.value());
        GroupState state =
                states.read(new Reader(group, table.id(), begun), caller).orElse(NOT_BEGUN);
        if (table.streams().stream().noneMatch(stream -> stream.number() == begun)) {
            status.setGap(state.shards().isEmpty() || state.hasUnendedShard());
        }
        for (ChangeStream stream : table.streams()) {
            if (stream.number() >= begun && stream.state() != ChangeStream.State.ENABLING) {
                measure(stream, stream.number() == begun ? state : NOT_BEGUN, status);
            }
        }
        return status.build();
    }

    private void measure(ChangeStream stream, GroupState state, GroupStatus.Builder status) {
        // A cached listing could be older than the state, and lack a shard that the group reads.
        List<Shard> all = DataPlane.await(shards.streams().shards(table, stream, caller));
        if (!state.gone(all, 1).unread().isEmpty()) {
            status.setGap(true);
        }
        GroupSearch search = new GroupSearch(shards, table, stream, state, caller);
        List<CompletableFuture<Probe>> probes = new ArrayList<>();
        for (Shard shard : all) {
            if (!state.of(shard).isEnded()) {
                probes.add(search.probe(shard, state.of(shard)));
            }
            if (probes.size() == GroupSearch.PROBES_MAX) {
                probes.forEach(probe -> add(probe, status));
                probes.clear();
            }
        }
        probes.forEach(probe -> add(probe, status));
    }

    private void add(CompletableFuture<Probe> pending, GroupStatus.Builder status) {
        Probe probe;
        try {
            probe = DataPlane.await(pending);
        } catch (RequestFailedException e) {
            if (e.code() != ErrorCode.TRIMMED) {
                throw e;
            }
            // The shard was removed after the listing.
            status.setGap(true);
            return;
        }
        status.setGap(status.getGap() || probe.isGap());
        if (probe.progress().isLeased(now)) {
            status.setBatchesLeased(status.getBatchesLeased() + 1);
        }
        if (!probe.page().changes().isEmpty()) {
            Instant oldest = probe.page().changes().getFirst().position().time();
            status.setShardsBehind(status.getShardsBehind() + 1);
            status.setLagMs(Math.max(status.getLagMs(), Duration.between(oldest, now).toMillis()));
        }
    }
}
