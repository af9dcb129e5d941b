package io.kvasir.chaos.fault;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/// The pairs of faults that leave every partition of a healthy cluster a quorum, because together
/// they disable at most one node. The second fault is injected and healed while the first lasts.
final class FaultPairs {
    private static final Set<FaultKind> COMMANDS =
            EnumSet.of(FaultKind.SPLIT, FaultKind.TRANSFER, FaultKind.MOVE, FaultKind.DRAIN);
    private static final Set<FaultKind> BAD_LINKS =
            EnumSet.of(FaultKind.PACKET_LOSS, FaultKind.PACKET_DELAY);
    private static final Set<FaultKind> CONTROL_LEADER =
            EnumSet.of(FaultKind.KILL_CONTROL_LEADER, FaultKind.PAUSE_CONTROL_LEADER);

    /// Faults that disable one node, and can be healed whatever the operator does meanwhile.
    private static final Set<FaultKind> ONE_NODE =
            EnumSet.of(
                    FaultKind.KILL_LEADER,
                    FaultKind.KILL_FOLLOWER,
                    FaultKind.PAUSE_LEADER,
                    FaultKind.PAUSE_FOLLOWER,
                    FaultKind.ISOLATED_LEADER,
                    FaultKind.ISOLATED_FOLLOWER,
                    FaultKind.DEAF_LEADER,
                    FaultKind.MUTE_LEADER,
                    FaultKind.DISK_FULL,
                    FaultKind.DISK_SLOW,
                    FaultKind.DISK_STALLED,
                    FaultKind.DISK_FAILING,
                    FaultKind.POWER_CUT);

    private FaultPairs() {}

    /// The kinds that may be injected while this one lasts.
    static List<FaultKind> partners(FaultKind first) {
        Set<FaultKind> partners = EnumSet.noneOf(FaultKind.class);
        if (COMMANDS.contains(first)) {
            partners.addAll(ONE_NODE);
        } else if (ONE_NODE.contains(first)
                || BAD_LINKS.contains(first)
                || first == FaultKind.COPY_SLOW
                || first == FaultKind.DISK_HUNG) {
            partners.addAll(COMMANDS);
            partners.addAll(ofNodes(first));
        } else {
            return List.of();
        }
        partners.addAll(BAD_LINKS);
        partners.addAll(CONTROL_LEADER);
        if (first.needs() == FaultKind.Needs.NETWORK) {
            // Healing one network fault heals all.
            partners.removeIf(second -> second.needs() == FaultKind.Needs.NETWORK);
        }
        return List.copyOf(partners);
    }

    /// A node that is cut off does not become ready, and one with a frozen disk cannot be killed.
    private static Set<FaultKind> ofNodes(FaultKind first) {
        return switch (first) {
            case COPY_SLOW ->
                    EnumSet.of(
                            FaultKind.KILL_FOLLOWER,
                            FaultKind.PAUSE_FOLLOWER,
                            FaultKind.DISK_STALLED);
            case PACKET_LOSS, PACKET_DELAY ->
                    EnumSet.of(FaultKind.PAUSE_LEADER, FaultKind.DISK_STALLED);
            case DISK_FULL, DISK_HUNG, DISK_STALLED, DISK_SLOW ->
                    EnumSet.of(FaultKind.ISOLATED_FOLLOWER);
            default -> Set.of();
        };
    }

    /// Whether the second fault must hit the node of the first.
    static boolean shareNode(FaultKind first, FaultKind second) {
        return first.replicasLost() > 0 && second.replicasLost() > 0;
    }
}
