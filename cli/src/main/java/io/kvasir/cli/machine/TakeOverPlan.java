package io.kvasir.cli.machine;

import io.kvasir.machine.Survivors;
import io.kvasir.machine.TakeOverFile;
import io.kvasir.model.Plural;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.Partition;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.MachineAddresses;
import io.kvasir.proto.internal.v1.Machine;
import io.kvasir.proto.v1.MapUpdate;
import io.kvasir.proto.v1.Table;
import java.io.PrintStream;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// The preview of a take-over: the machines that it gives up, and what that costs. It comes from a
/// roll call and the stored map, so the nodes' reports may still correct it.
///
/// @param lost the members whose keys are to be revoked
/// @param awaited the silent members that an unfinished take-over counts as survivors
/// @param successor the survivor that gets the new control plane; empty if the present one stays
/// @param losesAuthority whether the successor lacks the authority's key
/// @param isResumed whether an earlier command has not finished
record TakeOverPlan(
        String self,
        long recovery,
        List<Machine> members,
        List<String> lost,
        List<String> awaited,
        Optional<Machine> successor,
        boolean losesAuthority,
        boolean isResumed,
        MapUpdate map) {
    private static final int TABLES_NAMED_MAX = 20;

    /// What becomes of a partition.
    enum Fate {
        /// The survivors have a quorum.
        KEPT,
        /// It continues from a minority of its replicas.
        REPLACED,
        /// No survivor has a replica.
        EMPTIED
    }

    /// A repeated command keeps to the lost machines of the first, because a survivor may be silent
    /// only while it restarts for the new control plane. After an outdated command, a new disaster
    /// is judged afresh. Without one, that command is still continued, because its control plane
    /// may be empty.
    ///
    /// @param isOutdated whether the unfinished command ran long ago
    /// @param alsoLost members that have been lost since the first command
    static TakeOverPlan of(
            Survivors survivors,
            Optional<TakeOverFile.Request> unfinished,
            boolean isOutdated,
            List<String> alsoLost,
            MapUpdate map) {
        survivors.requireAccepted();
        if (isOutdated) {
            TakeOverPlan fresh = of(survivors, Optional.empty(), alsoLost, map);
            if (fresh.isNeeded()) {
                return fresh;
            }
        }
        return of(survivors, unfinished, alsoLost, map);
    }

    private static TakeOverPlan of(
            Survivors survivors,
            Optional<TakeOverFile.Request> unfinished,
            List<String> alsoLost,
            MapUpdate map) {
        List<String> silent = survivors.silent();
        for (String id : alsoLost) {
            if (!silent.contains(id)) {
                throw new InvalidArgumentException(
                        "--lost is '%s'; it must be one of the members that do not respond: %s"
                                .formatted(id, silent));
            }
        }
        List<String> ids = survivors.members().stream().map(Machine::getId).toList();
        // If a lost machine is back, the earlier command's assumptions no longer hold.
        Optional<List<String>> earlier =
                unfinished
                        .map(TakeOverFile.Request::lost)
                        .filter(all ->
                                all.stream().filter(ids::contains).allMatch(silent::contains));
        Optional<String> recovered = survivors.recovered();
        List<String> lost =
                recovered.isPresent()
                        ? survivors.revoked()
                        : silent.stream()
                                .filter(id ->
                                        earlier.map(all -> all.contains(id)).orElse(true)
                                                || alsoLost.contains(id))
                                .toList();
        Optional<Machine> successor =
                recovered.isPresent()
                        ? survivors.members().stream()
                                .filter(each -> each.getId().equals(recovered.get()))
                                .findAny()
                        : survivors.isControlPlaneLost(lost)
                                ? Optional.of(survivors.successor(lost))
                                : Optional.empty();
        return new TakeOverPlan(
                survivors.self(),
                survivors.recovery(),
                survivors.members(),
                lost,
                silent.stream().filter(id -> !lost.contains(id)).toList(),
                successor,
                successor.filter(each -> !survivors.hasAuthority(each)).isPresent(),
                earlier.isPresent(),
                map);
    }

    List<String> survivors() {
        return members.stream().map(Machine::getId).filter(id -> !lost.contains(id)).toList();
    }

    boolean follows() {
        return successor.filter(each -> !each.getId().equals(self)).isPresent();
    }

    List<Partition> partitions(Fate fate) {
        List<String> survivors = survivors();
        return map.getPartitionsList().stream()
                .map(ClusterCodec::fromWire)
                .filter(each -> fateOf(each, survivors) == fate)
                .toList();
    }

    private static Fate fateOf(Partition partition, List<String> survivors) {
        long left =
                partition.replicas().stream()
                        .filter(each -> survivors.contains(each.node().value()))
                        .count();
        return 2 * left > partition.replicas().size()
                ? Fate.KEPT
                : left > 0 ? Fate.REPLACED : Fate.EMPTIED;
    }

    boolean isNeeded() {
        return isResumed
                || successor.isPresent()
                || partitions(Fate.KEPT).size() < map.getPartitionsCount();
    }

    void print(PrintStream out) {
        if (isResumed) {
            out.println("an earlier take-over has not finished; this one continues it");
        }
        out.println("kept:");
        out.println("  machines: " + named(survivors().stream().filter(this::responds).toList()));
        out.println("  " + Plural.of(map.getTablesCount(), "table") + ", the users and settings");
        successor.ifPresentOrElse(
                each -> out.println("  the control plane, which is rebuilt on " + each.getId()),
                () -> out.println("  the control plane, as it is"));
        print(out, Fate.KEPT, "all writes in %s with a quorum");
        print(out, Fate.REPLACED, "the survivors' copies of %s without a quorum");
        out.println("lost:");
        if (!lost.isEmpty()) {
            out.println("  machines, whose keys are revoked: " + named(lost));
        }
        out.println("  all join tokens, and any join secret");
        print(out, Fate.REPLACED, "writes that no survivor received, in %s");
        printTables(out, Fate.REPLACED);
        print(out, Fate.EMPTIED, "ALL items of %s without a surviving replica");
        printTables(out, Fate.EMPTIED);
        if (losesAuthority) {
            out.println("  the authority's key, so all clients will need a new ca.crt");
        }
        if (!awaited.isEmpty()) {
            out.println(
                    "no response from "
                            + named(awaited)
                            + ". Start each, or pass --lost ID if it is lost too.");
        }
    }

    private boolean responds(String id) {
        return !awaited.contains(id);
    }

    private String named(List<String> ids) {
        return members.stream()
                .filter(each -> ids.contains(each.getId()))
                .map(each -> each.getId() + " (" + MachineAddresses.current(each).getHost() + ")")
                .collect(Collectors.joining(", "));
    }

    private void print(PrintStream out, Fate fate, String format) {
        int count = partitions(fate).size();
        if (count > 0) {
            out.println("  " + format.replace("%s", Plural.of(count, "partition")));
        }
    }

    private void printTables(PrintStream out, Fate fate) {
        List<KeyRange> ranges = partitions(fate).stream().map(Partition::range).toList();
        List<String> names =
                map.getTablesList().stream()
                        .filter(each -> overlaps(each, ranges))
                        .map(Table::getName)
                        .sorted()
                        .toList();
        if (!names.isEmpty()) {
            int shown = Math.min(names.size(), TABLES_NAMED_MAX);
            out.println(
                    "    tables: "
                            + String.join(", ", names.subList(0, shown))
                            + (shown < names.size()
                                    ? " and " + (names.size() - shown) + " more"
                                    : ""));
        }
    }

    private static boolean overlaps(Table table, List<KeyRange> ranges) {
        KeyRange keys = GlobalKey.keyspaceRange(new KeyspaceId(table.getKeyspace()));
        return ranges.stream().anyMatch(keys::overlaps);
    }
}
