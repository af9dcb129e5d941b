package io.kvasir.cli.cluster;

import io.kvasir.control.log.StoredState;
import io.kvasir.control.service.MapView;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.v1.MapUpdate;
import io.kvasir.proto.v1.Table;
import io.kvasir.routing.map.MapFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/// The reader of the maps that `cluster recover --map` names.
public final class SurvivingMaps {
    private SurvivingMaps() {}

    /// @param path a control plane's data directory or snapshot, or a router's map-cache file
    static MapUpdate read(Path path, Consumer<String> warnings) throws IOException {
        Optional<Path> directory = StoredState.directory(path);
        Optional<MapUpdate> map =
                directory.isPresent()
                        ? Optional.of(StoredState.read(directory.get(), warnings))
                                .filter(state -> !state.isRecoverable())
                                .map(MapView::of)
                        : new MapFile(path).read();
        return map.orElseThrow(() ->
                new InvalidArgumentException(
                        "--map '"
                                + path
                                + "' is missing, corrupt or not a map-cache file or an old control plane's data directory"));
    }

    /// Merges those of the maps that can be read, and warns of the others.
    public static MapUpdate readable(List<Path> paths, Consumer<String> warnings)
            throws IOException {
        List<MapUpdate> maps = new ArrayList<>();
        for (Path path : paths) {
            try {
                maps.add(read(path, warnings));
            } catch (InvalidArgumentException unusable) {
                warnings.accept(path + " is missing or corrupt");
            }
        }
        if (maps.isEmpty()) {
            throw new InvalidArgumentException(
                    "this machine has no map of the tables; see docs/DISASTER-RECOVERY.md#step-by-step");
        }
        return merge(maps);
    }

    /// Returns the newest map, plus the tables that only older maps have, because an earlier
    /// recovery may have missed those. This does not bring deleted tables back: the nodes report
    /// which were deleted.
    static MapUpdate merge(List<MapUpdate> maps) {
        List<MapUpdate> newestFirst =
                maps.stream()
                        .sorted(Comparator.comparingLong(MapUpdate::getVersion).reversed())
                        .toList();
        MapUpdate.Builder merged = newestFirst.getFirst().toBuilder().clearTables();
        Set<String> names = new HashSet<>();
        Set<Integer> keyspaces = new HashSet<>();
        for (MapUpdate map : newestFirst) {
            if (map.getCluster() != merged.getCluster()) {
                throw new InvalidArgumentException(
                        "--map names maps of the clusters %016x and %016x"
                                .formatted(merged.getCluster(), map.getCluster()));
            }
            for (Table table : map.getTablesList()) {
                if (keyspaces.add(table.getKeyspace()) && names.add(table.getName())) {
                    merged.addTables(table);
                }
            }
        }
        return merged.build();
    }
}
