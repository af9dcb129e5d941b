package io.kvasir.router.region;

import io.grpc.Deadline;
import io.kvasir.jobs.region.GlobalTables;
import io.kvasir.jobs.region.Region;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.table.Table;
import io.kvasir.proto.v1.ChangeSettingsRequest;
import io.kvasir.proto.v1.TableReplica;
import io.kvasir.router.config.ConfigEditor;
import io.kvasir.runtime.config.ClusterSecrets;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// The cluster's setting `dynamodb-region`, which must not change while other regions know it.
public record RegionName(ConfigEditor editor) {
    private static final String KEY = "dynamodb-region";

    Optional<String> shared() {
        return Optional.ofNullable(editor.copy().get().getSettings().getValuesMap().get(KEY));
    }

    /// Sets it unless it is set, because a machine that joins without `--dynamodb-region` would
    /// otherwise have the default. Blocks.
    void share(String region) {
        if (shared().isEmpty()) {
            var _ =
                    editor.changeSettings(
                            ChangeSettingsRequest.newBuilder().putSet(KEY, region).build(),
                            Deadline.after(Region.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS),
                            _ -> {});
        }
    }

    /// @throws InvalidArgumentException if the change could rename a region that has links, or
    ///   replicas that were made over links
    public static void requireKept(
            ChangeSettingsRequest change, ClusterSecrets secrets, Collection<Table> tables) {
        if (!change.containsSet(KEY) && !change.getResetList().contains(KEY)) {
            return;
        }
        Optional<String> known =
                LinkStore.linkedAs(secrets)
                        .or(() ->
                                LinkStore.wasUsed(secrets)
                                        ? replicatedAs(tables)
                                        : Optional.empty());
        if (known.isPresent() && !known.get().equals(change.getSetOrDefault(KEY, ""))) {
            throw new InvalidArgumentException(
                    "%s must stay %s, by which other regions know this one; first remove the replicas of all global tables, and unlink all regions"
                            .formatted(KEY, known.get()));
        }
    }

    private static Optional<String> replicatedAs(Collection<Table> tables) {
        return tables.stream()
                .flatMap(table -> GlobalTables.replicas(table).stream())
                .filter(TableReplica::getLocal)
                .map(TableReplica::getRegion)
                .findFirst();
    }
}
