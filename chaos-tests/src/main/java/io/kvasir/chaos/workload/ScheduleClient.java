package io.kvasir.chaos.workload;

import io.kvasir.chaos.tls.Switchable;
import io.kvasir.client.KvasirClient;
import io.kvasir.proto.v1.Backup;
import io.kvasir.proto.v1.ChangeSettingsRequest;
import io.kvasir.proto.v1.CreateBackupRequest;
import io.kvasir.proto.v1.ListBackupsRequest;
import io.kvasir.proto.v1.ScheduleStatus;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A client that has the cluster back all tables up on a schedule, and watches which backups of the
/// bank disappear. The schedule is fast until one has expired, and again after the last fault.
final class ScheduleClient {
    static final String CHECKER = "scheduled-backups";

    private static final int KEPT = 2;
    private static final String FAST = "15s=" + KEPT;
    private static final String SLOW = "2m=" + KEPT + ",10m=2";

    private final List<String> tables;
    private final Switchable<KvasirClient> client;
    private final Polling polling;
    private final Recorder recorder;

    /// The complete backups that have been listed, and have not disappeared since.
    private final Map<String, Backup> seen = new LinkedHashMap<>();

    private String schedule = "";
    private int expired;

    ScheduleClient(
            List<String> tables,
            Switchable<KvasirClient> client,
            Polling polling,
            Recorder recorder) {
        this.tables = tables;
        this.client = client;
        this.polling = polling;
        this.recorder = recorder;
        recorder.compared(CHECKER, 0, List.of());
    }

    /// Also takes a user's backup whose name looks scheduled.
    void start() throws InterruptedException {
        var request =
                CreateBackupRequest.newBuilder()
                        .addTables(tables.getFirst())
                        .setName("scheduled-20200101-000000");
        polling.retry("a user's backup", () -> client.get().backups().create(request.build()));
        use(FAST);
    }

    void step() throws InterruptedException {
        polling.retry("the list of backups", this::check);
        use(expired > 0 ? SLOW : FAST);
    }

    /// Waits for an expiry and a complete run without warnings, and switches the schedule off.
    ///
    /// @return the bank's newest scheduled backups of one moment
    List<Backup> finish() throws InterruptedException {
        use(FAST);
        long sinceMs = polling.retry("the schedule", this::status).getTimeMs();
        polling.await(
                "an expired and a new scheduled backup",
                () -> newestMoment(check()),
                newest ->
                        expired > 0
                                && newest.stream().anyMatch(each -> each.getTimeMs() > sinceMs));
        polling.await(
                "a schedule without warnings",
                this::status,
                status -> status.getMissed().getCount() + status.getDamaged().getCount() == 0);
        use("off");
        return polling.await(
                "the newest scheduled backups",
                () -> newestMoment(check()),
                newest -> !newest.isEmpty());
    }

    private ScheduleStatus status() {
        return client.get().backups().describeSchedule();
    }

    private void use(String wanted) throws InterruptedException {
        if (!wanted.equals(schedule)) {
            var change = ChangeSettingsRequest.newBuilder().putSet("backup-schedule", wanted);
            polling.retry(
                    "the schedule " + wanted,
                    () -> client.get().admin().changeSettings(change.build()));
            schedule = wanted;
        }
    }

    /// Judges the backups that have disappeared, and returns the present ones.
    private List<Backup> check() {
        List<Backup> first = list();
        List<Backup> gone = new ArrayList<>(seen.values());
        gone.removeIf(old -> first.stream().anyMatch(each -> each.getId().equals(old.getId())));
        // A listing is not of one moment, so it may lack a backup and its successor.
        List<Backup> present = gone.isEmpty() ? first : list();
        for (Backup old : gone) {
            recorder.compared(CHECKER, 1, objection(old, present).stream().toList());
            seen.remove(old.getId());
            expired++;
        }
        present.forEach(each -> seen.put(each.getId(), each));
        return present;
    }

    static Optional<String> objection(Backup gone, List<Backup> present) {
        if (!gone.getScheduled()) {
            return Optional.of("the user's backup " + gone.getId() + " was deleted");
        }
        long newer =
                present.stream()
                        .filter(each ->
                                each.getScheduled()
                                        && each.getTable().getId().equals(gone.getTable().getId())
                                        && each.getTimeMs() > gone.getTimeMs())
                        .count();
        return newer >= KEPT
                ? Optional.empty()
                : Optional.of(
                        "backup %s was deleted with %d of %d successors"
                                .formatted(gone.getId(), newer, KEPT));
    }

    private List<Backup> list() {
        return tables.stream()
                .map(table -> ListBackupsRequest.newBuilder().setTable(table).build())
                .flatMap(request -> client.get().backups().list(request).stream())
                .filter(each ->
                        each.getState() == Backup.State.AVAILABLE
                                && each.getName().startsWith("scheduled-"))
                .toList();
    }

    private List<Backup> newestMoment(List<Backup> backups) {
        List<Backup> scheduled = backups.stream().filter(Backup::getScheduled).toList();
        return scheduled.reversed().stream()
                .map(one ->
                        scheduled.stream()
                                .filter(other -> other.getTimeMs() == one.getTimeMs())
                                .toList())
                .filter(moment -> moment.size() == tables.size())
                .findFirst()
                .orElse(List.of());
    }
}
