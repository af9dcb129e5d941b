package io.kvasir.jobs.region;

import static io.kvasir.jobs.region.GlobalTableSettings.ABSENT;
import static io.kvasir.model.table.SharedSettingNames.CAPACITY;
import static io.kvasir.model.table.SharedSettingNames.INDEX;
import static io.kvasir.model.table.SharedSettingNames.INDEX_CAPACITY;

import io.kvasir.proto.internal.v1.SharedSetting;
import io.kvasir.proto.v1.IndexCapacity;
import io.kvasir.proto.v1.OnDemandCapacity;
import io.kvasir.proto.v1.UpdateTableRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The resolution of conflicts between different [GlobalTableSettings], where it loses nothing. A
/// resolution is only a millisecond later than the value that it replaces, so it never overrides a
/// user's later change.
final class SettingConflicts {
    private SettingConflicts() {}

    static LocalReplica resolved(LocalReplica replica) {
        List<SharedSetting> resolutions = new ArrayList<>();
        for (SharedSetting index : replica.group().getSettingsList()) {
            if (!index.getName().startsWith(INDEX) || index.getValue().equals(ABSENT)) {
                continue;
            }
            if (isOrphan(replica, index)) {
                resolutions.add(successor(replica, index, ABSENT).build());
            } else {
                inBillingMode(replica, index.getName().substring(INDEX.length()))
                        .ifPresent(resolutions::add);
            }
        }
        return GlobalTableSettings.with(replica, resolutions);
    }

    /// Whether an index existed only in removed regions, so that no user could delete it.
    private static boolean isOrphan(LocalReplica replica, SharedSetting index) {
        return LocalReplica.isRemoved(replica.group(), index.getMember())
                && replica.members().stream()
                        .allMatch(member ->
                                RejectedSettings.of(replica, member).stream()
                                        .anyMatch(each -> each.getName().equals(index.getName())));
    }

    /// Moves an index to its table's billing mode, if they differ only because two regions changed
    /// them concurrently. DynamoDB's API cannot represent such a table.
    private static Optional<SharedSetting> inBillingMode(LocalReplica replica, String index) {
        UpdateTableRequest table = GlobalTableSettings.register(replica, CAPACITY).getValue();
        SharedSetting capacity = GlobalTableSettings.register(replica, INDEX_CAPACITY + index);
        boolean isProvisioned = table.hasProvisioned();
        if (!capacity.hasTableProvisioned()
                || capacity.getTableProvisioned() == isProvisioned
                || GlobalTableSettings.indexCapacity(capacity.getValue()).hasProvisioned()
                        == isProvisioned) {
            return Optional.empty();
        }
        UpdateTableRequest.Builder value = ABSENT.toBuilder();
        IndexCapacity.Builder units =
                value.addIndexChangesBuilder().getUpdateBuilder().setIndex(index);
        if (isProvisioned) {
            units.setProvisioned(table.getProvisioned());
        } else {
            units.setOnDemand(OnDemandCapacity.getDefaultInstance());
        }
        return Optional.of(
                successor(replica, capacity, value.build())
                        .setTableProvisioned(isProvisioned)
                        .build());
    }

    private static SharedSetting.Builder successor(
            LocalReplica replica, SharedSetting register, UpdateTableRequest value) {
        return GlobalTableSettings.write(replica, register.getName(), 0).setValue(value);
    }
}
