package io.kvasir.jobs.region;

import static io.kvasir.model.table.SharedSettingNames.CAPACITY;
import static io.kvasir.model.table.SharedSettingNames.INDEX;
import static io.kvasir.model.table.SharedSettingNames.INDEX_CAPACITY;
import static io.kvasir.model.table.SharedSettingNames.STREAM;
import static io.kvasir.model.table.SharedSettingNames.TTL;

import io.kvasir.jobs.TableSetting;
import io.kvasir.model.table.StreamSettings;
import io.kvasir.model.table.StreamView;
import io.kvasir.model.table.managed.Replication;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.StreamCodec;
import io.kvasir.proto.internal.v1.GroupMember.Phase;
import io.kvasir.proto.internal.v1.PeerJoinRequest;
import io.kvasir.proto.internal.v1.ReplicaGroup;
import io.kvasir.proto.internal.v1.SharedSetting;
import io.kvasir.proto.v1.CreateTableRequest;
import io.kvasir.proto.v1.DisableStream;
import io.kvasir.proto.v1.ExpiryStatus;
import io.kvasir.proto.v1.Index;
import io.kvasir.proto.v1.IndexCapacity;
import io.kvasir.proto.v1.IndexChange;
import io.kvasir.proto.v1.IndexScope;
import io.kvasir.proto.v1.IndexState;
import io.kvasir.proto.v1.StreamChange;
import io.kvasir.proto.v1.StreamState;
import io.kvasir.proto.v1.Table;
import io.kvasir.proto.v1.TableSettings;
import io.kvasir.proto.v1.UpdateTableRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The settings that all replicas share: capacity, TTL, stream and global indexes. Each is a
/// last-writer-wins register. The control plane records when users change them. Below cluster level
/// 8, local changes are found only by comparing the table with its last observation.
final class GlobalTableSettings {
    static final UpdateTableRequest ABSENT = UpdateTableRequest.getDefaultInstance();

    private GlobalTableSettings() {}

    /// An update that moves one setting toward its register.
    ///
    /// @param replica the state to store atomically with it, so that it is not taken for a local
    ///   change
    record Step(String name, UpdateTableRequest update, LocalReplica replica) {}

    /// Writes the table's local changes to the registers. Idempotent.
    static LocalReplica observed(LocalReplica replica, long nowMs) {
        if (replica.phase() == Phase.REMOVED) {
            return replica;
        }
        Map<String, UpdateTableRequest> values = values(ClusterCodec.toWire(replica.table()));
        List<SharedSetting> changes = new ArrayList<>();
        changeTimes(replica, values, nowMs)
                .forEach((name, changedMs) -> {
                    SharedSetting.Builder change =
                            write(replica, name, changedMs)
                                    .setValue(values.getOrDefault(name, ABSENT));
                    if (name.startsWith(INDEX_CAPACITY)) {
                        change.setTableProvisioned(isProvisioned(values));
                    }
                    changes.add(change.build());
                });
        values.values().removeIf(ABSENT::equals);
        return new LocalReplica(
                withoutChangeTimes(replica.table()),
                with(replica, changes).state().toBuilder()
                        .clearObserved()
                        .putAllObserved(values)
                        .build());
    }

    /// The settings that users changed since the last observation, and when.
    private static Map<String, Long> changeTimes(
            LocalReplica replica, Map<String, UpdateTableRequest> values, long nowMs) {
        Map<String, UpdateTableRequest> observed = replica.state().getObservedMap();
        Map<String, Long> times = new TreeMap<>();
        replica.table()
                .managed()
                .replication()
                .map(Replication::changedMs)
                .ifPresent(times::putAll);
        for (String name :
                Stream.concat(values.keySet().stream(), observed.keySet().stream()).toList()) {
            UpdateTableRequest value = values.getOrDefault(name, ABSENT);
            if (!value.equals(observed.getOrDefault(name, ABSENT))
                    && !value.equals(register(replica, name).getValue())) {
                times.putIfAbsent(name, nowMs);
            }
        }
        if (isProvisioned(values) != isProvisioned(observed)) {
            // The user chose to leave these as they are, which is no conflict to resolve.
            long switchedMs = times.getOrDefault(CAPACITY, nowMs);
            values.keySet().stream()
                    .filter(name -> name.startsWith(INDEX_CAPACITY))
                    .forEach(name -> times.merge(name, switchedMs, Math::max));
        }
        times.keySet()
                .removeIf(name -> name.startsWith(INDEX_CAPACITY) && !values.containsKey(name));
        return times;
    }

    private static boolean isProvisioned(Map<String, UpdateTableRequest> values) {
        return values.getOrDefault(CAPACITY, ABSENT).hasProvisioned();
    }

    private static io.kvasir.model.table.Table withoutChangeTimes(
            io.kvasir.model.table.Table table) {
        return table.managed()
                .replication()
                .map(stored -> table.with(table.managed().withReplication(stored.withoutChanges())))
                .orElse(table);
    }

    /// Starts a write of a register. It wins against the value that this replica knows, whatever
    /// the clocks say.
    static SharedSetting.Builder write(LocalReplica replica, String name, long changedMs) {
        return SharedSetting.newBuilder()
                .setName(name)
                .setMember(replica.id())
                .setChangedMs(Math.max(changedMs, register(replica, name).getChangedMs() + 1));
    }

    static LocalReplica with(LocalReplica replica, List<SharedSetting> writes) {
        ReplicaGroup changes = ReplicaGroup.newBuilder().addAllSettings(writes).build();
        return replica.with(
                replica.state().toBuilder().setGroup(LocalReplica.union(replica.group(), changes)));
    }

    static SharedSetting register(LocalReplica replica, String name) {
        return replica.group().getSettingsList().stream()
                .filter(setting -> setting.getName().equals(name))
                .findFirst()
                .orElse(SharedSetting.getDefaultInstance());
    }

    /// The initial observation of a new replica.
    static Map<String, UpdateTableRequest> values(CreateTableRequest definition) {
        Table.Builder table =
                Table.newBuilder()
                        .setSettings(definition.getSettings())
                        .addAllIndexes(definition.getIndexesList())
                        .setExpiryStatus(ExpiryStatus.EXPIRY_ENABLED);
        if (definition.hasStream()) {
            table.addStreamsBuilder()
                    .setState(StreamState.STREAM_ENABLED)
                    .setView(definition.getStream().getView())
                    .setRetentionHours(definition.getStream().getRetentionHours());
        }
        return values(table.build());
    }

    /// @param table with its stored capacity, not the units that auto scaling reports
    private static Map<String, UpdateTableRequest> values(Table table) {
        Map<String, UpdateTableRequest> values = new TreeMap<>();
        TableSettings settings = table.getSettings();
        UpdateTableRequest.Builder capacity =
                settings.hasProvisioned()
                        ? ABSENT.toBuilder().setProvisioned(settings.getProvisioned())
                        : ABSENT.toBuilder().setOnDemand(settings.getOnDemand());
        values.put(CAPACITY, capacity.build());
        values.put(
                TTL,
                ABSENT.toBuilder()
                        .setTimeToLiveAttribute(timeToLiveAttribute(table))
                        .setReturnsExpired(settings.getReturnsExpired())
                        .build());
        values.put(STREAM, stream(table));
        for (Index index : indexes(table)) {
            if (index.getScope() == IndexScope.GLOBAL) {
                values.put(
                        INDEX + index.getName(),
                        update(
                                        IndexChange.newBuilder()
                                                .setCreate(
                                                        index.toBuilder()
                                                                .clearCapacity()
                                                                .clearThroughput()))
                                .build());
                IndexCapacity.Builder units = IndexCapacity.newBuilder().setIndex(index.getName());
                IndexChange.Builder change =
                        IndexChange.newBuilder()
                                .setUpdate(
                                        index.hasProvisioned()
                                                ? units.setProvisioned(index.getProvisioned())
                                                : units.setOnDemand(index.getOnDemand()));
                values.put(INDEX_CAPACITY + index.getName(), update(change).build());
            }
        }
        return values;
    }

    static IndexCapacity indexCapacity(UpdateTableRequest value) {
        return value.getIndexChangesCount() == 0
                ? IndexCapacity.getDefaultInstance()
                : value.getIndexChanges(0).getUpdate();
    }

    private static UpdateTableRequest.Builder update(IndexChange.Builder change) {
        return ABSENT.toBuilder().addIndexChanges(change);
    }

    private static String timeToLiveAttribute(Table table) {
        return table.getExpiryStatus() == ExpiryStatus.EXPIRY_ENABLED
                        || table.getExpiryStatus() == ExpiryStatus.EXPIRY_ENABLING
                ? table.getSettings().getTimeToLiveAttribute()
                : "";
    }

    private static UpdateTableRequest stream(Table table) {
        UpdateTableRequest.Builder value = ABSENT.toBuilder();
        for (var stream : table.getStreamsList()) {
            if (stream.getState() == StreamState.STREAM_ENABLED
                    || stream.getState() == StreamState.STREAM_ENABLING) {
                value.getStreamChangeBuilder()
                        .getEnableBuilder()
                        .setView(stream.getView())
                        .setRetentionHours(stream.getRetentionHours());
            }
        }
        return value.build();
    }

    private static List<Index> indexes(Table table) {
        return table.getIndexesList().stream()
                .filter(index -> index.getState() != IndexState.INDEX_DELETING)
                .map(index ->
                        index.toBuilder()
                                .clearNumber()
                                .clearKeyspace()
                                .clearState()
                                .clearSize()
                                .clearLagMs()
                                .clearHistory()
                                .build())
                .toList();
    }

    /// The definition of a new replica.
    static CreateTableRequest definition(LocalReplica replica) {
        Table table = ClusterCodec.toWire(replica.table());
        CreateTableRequest.Builder definition =
                CreateTableRequest.newBuilder()
                        .setTable(table.getName())
                        .setKeySchema(table.getKeySchema())
                        .addAllIndexes(indexes(table))
                        .setSettings(
                                TableSetting.forNewReplica(table.getSettings())
                                        .setTimeToLiveAttribute(timeToLiveAttribute(table)));
        StreamChange stream = stream(table).getStreamChange();
        return (stream.hasEnable() ? definition.setStream(stream.getEnable()) : definition).build();
    }

    /// Adds a stream of both images to a new replica that has none, as a change that all regions
    /// follow.
    static PeerJoinRequest withStream(LocalReplica replica, PeerJoinRequest join, long nowMs) {
        if (join.getDefinition().hasStream()) {
            return join;
        }
        var stream = StreamCodec.toWire(new StreamSettings(StreamView.NEW_AND_OLD_IMAGES));
        SharedSetting.Builder change = write(replica, STREAM, nowMs);
        change.getValueBuilder().getStreamChangeBuilder().setEnable(stream);
        return join.toBuilder()
                .setDefinition(join.getDefinition().toBuilder().setStream(stream))
                .setGroup(
                        LocalReplica.union(
                                join.getGroup(),
                                ReplicaGroup.newBuilder().addSettings(change).build()))
                .build();
    }

    /// The possible next updates of an observed replica.
    static List<Step> steps(LocalReplica replica) {
        List<Step> steps = new ArrayList<>();
        for (SharedSetting register : replica.group().getSettingsList()) {
            String name = register.getName();
            UpdateTableRequest current = replica.state().getObservedOrDefault(name, ABSENT);
            UpdateTableRequest wanted = register.getValue();
            if (current.equals(wanted)) {
                continue;
            }
            if (name.startsWith(INDEX)) {
                steps.add(indexStep(replica, name, current, wanted));
            } else if (name.equals(STREAM)) {
                steps.add(streamStep(replica, current, wanted));
            } else if (!current.equals(ABSENT)) {
                steps.add(step(replica, name, wanted.toBuilder(), wanted));
            }
        }
        return steps;
    }

    private static Step indexStep(
            LocalReplica replica,
            String name,
            UpdateTableRequest current,
            UpdateTableRequest wanted) {
        String index = name.substring(INDEX.length());
        if (!current.equals(ABSENT)) {
            return step(replica, name, update(IndexChange.newBuilder().setDelete(index)), ABSENT);
        }
        Index.Builder created = wanted.getIndexChanges(0).getCreate().toBuilder();
        IndexCapacity units = indexCapacity(register(replica, INDEX_CAPACITY + index).getValue());
        return step(
                replica,
                name,
                update(
                        IndexChange.newBuilder()
                                .setCreate(
                                        units.hasProvisioned()
                                                ? created.setProvisioned(units.getProvisioned())
                                                : created.setOnDemand(units.getOnDemand()))),
                wanted);
    }

    private static Step streamStep(
            LocalReplica replica, UpdateTableRequest current, UpdateTableRequest wanted) {
        UpdateTableRequest.Builder update = wanted.toBuilder();
        var settings = wanted.getStreamChange().getEnable();
        if (current.getStreamChange().getEnable().getView() == settings.getView()) {
            update.getStreamChangeBuilder().setRetentionHours(settings.getRetentionHours());
        } else if (!current.equals(ABSENT)) {
            update.getStreamChangeBuilder().setDisable(DisableStream.getDefaultInstance());
            return step(replica, STREAM, update, ABSENT);
        }
        return step(replica, STREAM, update, wanted);
    }

    private static Step step(
            LocalReplica replica,
            String name,
            UpdateTableRequest.Builder update,
            UpdateTableRequest result) {
        return new Step(
                name,
                update.build(),
                replica.with(replica.state().toBuilder().putObserved(name, result)));
    }
}
