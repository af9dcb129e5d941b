package io.kvasir.machine.takeover;

import io.kvasir.machine.takeover.TakeOverPlan.Fate;
import io.kvasir.model.Plural;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.MachineAddresses;
import io.kvasir.proto.v1.MapUpdate;
import io.kvasir.proto.v1.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The text of a [TakeOverPlan], for the operator.
public final class Preview {
    private static final int TABLES_NAMED_MAX = 20;

    private final TakeOverPlan plan;
    private final MapUpdate map;
    private final Map<Long, Fate> fates;
    private final List<String> lines = new ArrayList<>();

    private Preview(TakeOverPlan plan) {
        this.plan = plan;
        map = plan.findings().map();
        fates = plan.fates();
    }

    public static List<String> of(TakeOverPlan plan) {
        Preview preview = new Preview(plan);
        if (plan.isResumed()) {
            preview.lines.add("an earlier take-over has not finished; this one continues it");
        }
        preview.addKept();
        preview.addLost();
        if (!plan.awaited().isEmpty()) {
            preview.lines.add(
                    "no response from "
                            + preview.named(plan.awaited())
                            + ". Start each, or pass --lost ID if it is lost too.");
        }
        return preview.lines;
    }

    private void addKept() {
        List<String> responding = new ArrayList<>(plan.survivors());
        responding.removeAll(plan.awaited());
        lines.add("kept:");
        lines.add("  machines: " + named(responding));
        if (!plan.findings().quorums().reverted().isEmpty()) {
            lines.add("    with reverted disks: " + named(plan.findings().quorums().reverted()));
        }
        lines.add("  " + Plural.of(map.getTablesCount(), "table") + ", the users and settings");
        Evidence evidence = plan.findings().evidence();
        if (plan.successor().isPresent() && evidence.requiredUsers() > 0) {
            lines.add(
                    "    the users come from the archive, as they were changed at "
                            + evidence.archive().users().changedAt());
        }
        lines.add(
                plan.successor()
                        .map(each -> "  the control plane, which is rebuilt on " + each.getId())
                        .orElse("  the control plane, as it is"));
        addCount(Fate.KEPT, "all writes in %s with a quorum");
        addCount(Fate.REPLACED, "the survivors' copies of %s without a quorum");
    }

    private void addLost() {
        lines.add("lost:");
        if (!plan.lost().isEmpty()) {
            lines.add("  machines, whose keys are revoked: " + named(plan.lost()));
        }
        if (plan.revokesJoins()) {
            lines.add("  all join tokens, and any join secret");
        }
        if (plan.hasDoubtfulUsers()) {
            lines.add(
                    "  any change of the users after "
                            + plan.findings().evidence().users().changedAt());
        }
        addCount(Fate.REPLACED, "writes that no survivor received, in %s");
        addTables(Fate.REPLACED);
        addCount(Fate.EMPTIED, "ALL items of %s without a surviving replica");
        addTables(Fate.EMPTIED);
        if (plan.losesAuthority()) {
            lines.add("  the authority's key, so all clients will need a new ca.crt");
        }
    }

    private String named(List<String> ids) {
        return plan.peers().members().stream()
                .filter(each -> ids.contains(each.getId()))
                .map(each -> each.getId() + " (" + MachineAddresses.current(each).getHost() + ")")
                .collect(Collectors.joining(", "));
    }

    private void addCount(Fate fate, String format) {
        long count = fates.values().stream().filter(fate::equals).count();
        if (count > 0) {
            lines.add("  " + format.replace("%s", Plural.of(count, "partition")));
        }
    }

    private void addTables(Fate fate) {
        List<KeyRange> ranges =
                map.getPartitionsList().stream()
                        .filter(each -> fates.get(each.getId()) == fate)
                        .map(each -> ClusterCodec.fromWire(each.getRange()))
                        .toList();
        // The leader may know partitions and tables that the stored map lacks.
        Stream<String> reported =
                plan.findings().quorums().lostPartitions().stream()
                        .filter(each -> fates.get(each.getPartition()) == fate)
                        .flatMap(each -> each.getTablesList().stream());
        Stream<String> mapped =
                map.getTablesList().stream()
                        .filter(each -> overlaps(each, ranges))
                        .map(Table::getName);
        List<String> names = Stream.concat(mapped, reported).distinct().sorted().toList();
        if (!names.isEmpty()) {
            int shown = Math.min(names.size(), TABLES_NAMED_MAX);
            lines.add(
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
