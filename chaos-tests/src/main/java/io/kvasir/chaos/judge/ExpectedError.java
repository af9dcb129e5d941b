package io.kvasir.chaos.judge;

import io.kvasir.chaos.cluster.LogWatch.LoggedError;
import io.kvasir.chaos.fault.FaultKind;
import io.kvasir.chaos.fault.FaultRecord;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/// The errors that a server is expected to log while its disk fails or when it finds a corrupt
/// file.
enum ExpectedError {
    /// The node exits rather than continue with a log that may not be on disk.
    FULL_DISK("No space left on device", FaultKind.DISK_FULL),
    FAILED_DISK(
            "Input/output error|Read-only file system",
            FaultKind.DISK_FAILING,
            FaultKind.DISK_OUTAGE,
            FaultKind.DISK_READ_ONLY,
            FaultKind.POWER_CUT,
            FaultKind.POWER_CUT_ALL),
    /// The error that ext4 reports for a block past the end of a shrunken device.
    LOST_DISK("Cannot allocate memory", FaultKind.DISK_OUTAGE),
    /// The replica is rebuilt from the others.
    DAMAGED_LOG(
            "logger=(ReplicaStorage|SyncJournal) .* is damaged ",
            FaultKind.LOST_LOG,
            FaultKind.TORN_LOG,
            FaultKind.FLIPPED_LOG,
            FaultKind.FLIPPED_JOURNAL),
    /// Corruption may be read much later. A store that is dropped because of it leaves its log
    /// behind.
    DAMAGED_TABLE("[Dd]amaged|Corruption|has a log but no store", FaultKind.FLIPPED_TABLE),
    /// A reverted node gives up its replicas. Only the first target is reverted.
    REVERTED_DISK(
            "is damaged and is not started",
            FaultKind.MACHINE_REVERT,
            FaultKind.MACHINE_REVERT_OUTAGE),
    /// A survivor's new control plane is empty until the take-over has filled it.
    EMPTY_CONTROL_PLANE("logger=MapWatcher .* has the map of cluster", FaultKind.MACHINE_TAKE_OVER),
    /// A build that may not open the data exits, and its peers exclude it. The first release also
    /// logs an error when a peer calls a replica that is closing.
    OTHER_BUILD(
            "start a newer version|this version reads|its build is of level"
                    + "|its build supports only cluster level"
                    + "|ServerNotReadyException|Failed appendEntries.*it is CLOSED",
            FaultKind.UPGRADE);

    /// An operation in flight when the fault was healed may still fail this way.
    private static final long SETTLED_NANOS = 5_000_000_000L;

    private final Pattern text;

    @SuppressWarnings("ImmutableEnumChecker") // Made by List.of.
    private final List<FaultKind> kinds;

    ExpectedError(String text, FaultKind... kinds) {
        this.text = Pattern.compile(text, Pattern.DOTALL);
        this.kinds = List.of(kinds);
    }

    /// Whether one of the faults explains this error on the server that logged it.
    static boolean explains(LoggedError complaint, List<FaultRecord> faults) {
        return Arrays.stream(values())
                .filter(each -> each.text.matcher(complaint.text()).find())
                .anyMatch(each -> faults.stream().anyMatch(fault -> each.is(complaint, fault)));
    }

    private boolean is(LoggedError complaint, FaultRecord fault) {
        List<String> targets = List.of(fault.target().split(", "));
        return kinds.contains(fault.kind())
                && (fault.kind() == FaultKind.UPGRADE
                        || (this == REVERTED_DISK ? targets.subList(0, 1) : targets)
                                .contains(complaint.server()))
                && complaint.seenNanos() >= fault.injectedNanos()
                && (this == DAMAGED_TABLE
                        || complaint.seenNanos() - fault.healedNanos() <= SETTLED_NANOS);
    }
}
