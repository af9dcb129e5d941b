package io.kvasir.replication.ratis;

import io.kvasir.replication.GroupId;
import io.kvasir.replication.LogCorruptedException;
import io.kvasir.replication.LogPosition;
import io.kvasir.replication.Member;
import io.kvasir.replication.StateMachine;
import io.kvasir.replication.probe.Probe;
import io.kvasir.replication.ratis.storage.GroupFiles;
import io.kvasir.replication.ratis.storage.GroupFiles.Entry;
import io.kvasir.replication.ratis.storage.GroupFiles.Phase;
import io.kvasir.replication.ratis.storage.LogScan;
import java.nio.file.Path;
import java.util.List;

/// The checks and repairs of a stored log before Ratis opens it. They complete what a crash has
/// interrupted, and reject a log that lacks anything that it once had.
record LogRecovery(GroupId group, GroupFiles files, LogScan scan) {
    /// @return the group's record
    /// @throws LogCorruptedException if the log must not be opened
    Entry run(StateMachine stateMachine) {
        Entry entry = usableRecord();
        LogPosition state = stateMachine.durablePosition();
        long durable = state.index();
        long last = scan.lastIndex(files.log(group), durable, files.marked(group));
        if (entry.phase() == Phase.INSTALLING) {
            Probe.INSTALLATION_INTERRUPTED.reached();
            // The installation may have completed before the crash. If the state has advanced, drop
            // the initial members, because the snapshot may have skipped membership changes.
            List<Member> initial = durable > entry.base() ? List.of() : entry.formedWith();
            entry = new Entry(initial, Math.max(durable, files.marked(group)), Phase.WHOLE);
            files.write(group, entry);
        }
        long known = Math.max(durable, files.marked(group));
        if (last < known && known > entry.base()) {
            throw new LogCorruptedException(
                    group,
                    "the log ends at "
                            + last
                            + ", but it once held committed entries up to "
                            + known);
        }
        if (durable > 0 && known == durable && durable == entry.base()) {
            // Nothing has been committed here since the last snapshot, so the log may still be the
            // one from before it.
            last = discardIfReplaced(state, last);
        }
        StoredMembers.restore(group, files.log(group), entry, scan, durable, last);
        scan.cutTornEnd();
        return entry;
    }

    private Entry usableRecord() {
        Entry entry =
                files.read(group)
                        .orElseThrow(
                                () -> new LogCorruptedException(group, "its record is missing"));
        if (entry.phase() == Phase.REMOVED || !files.hasLog(group)) {
            throw new LogCorruptedException(group, "its log is gone");
        }
        if (entry.phase() == Phase.DOUBTED) {
            throw new LogCorruptedException(
                    group,
                    "its record or the journal of all logs was damaged, and the log may lack what"
                            + " it held");
        }
        if (!files.hasVote(group)
                && !(entry.phase() == Phase.FORMING && files.resetIfUnformatted(group))) {
            throw new LogCorruptedException(group, "the record of its term and vote is damaged");
        }
        return entry;
    }

    /// @return the log's last index afterwards
    private long discardIfReplaced(LogPosition snapshot, long last) {
        Path log = files.log(group);
        if (!scan.isReplacedBy(snapshot, log, last)) {
            return last;
        }
        if (last > snapshot.index() && StoredMembers.areOfEarlierRelease(log)) {
            // A release up to 0.5.0 kept appending to such a log. Its later entries may have been
            // acknowledged, so it cannot be discarded.
            throw new LogCorruptedException(
                    group, "its log contradicts its snapshot at " + snapshot);
        }
        scan.discard(log);
        return -1;
    }
}
