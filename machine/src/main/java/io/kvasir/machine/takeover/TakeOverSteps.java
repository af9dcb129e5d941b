package io.kvasir.machine.takeover;

import io.kvasir.machine.takeover.ArchiveState.Heartbeat;
import io.kvasir.proto.v1.MachineStatus;
import io.kvasir.proto.v1.PartitionRecovery;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// The steps of `kvasir machine take-over --apply` (decision 43).
///
/// When most machines are lost for good, the *survivors* have no quorum, so the cluster cannot
/// repair itself. A take-over gives up the lost machines, and continues from what the survivors
/// have. If the control plane is lost too, the [TakeOverPlan] names one survivor as the
/// *successor*, which runs the new one.
///
/// The next step follows from the plan and an [Observation] alone, so the command can be repeated
/// after an interruption:
///
/// 1. The lost machines must stay silent for [#SILENCE_MIN]. If there is an archive, only survivors
///    may write heartbeats to it, for [#ARCHIVE_SILENCE_MIN].
/// 2. If the control plane is lost, each survivor restarts its servers. The successor restarts as
///    the only voter of an empty control plane, which has revoked the lost machines' keys. Any
///    other survivor waits for that, and then restarts to *follow* it, that is, to use the new
///    control plane. The command on such a survivor skips the remaining steps, and waits for their
///    result.
/// 3. The control plane is rebuilt from the nodes' reports and the stored maps. It gets the
///    archive's users if those are newer than the survivors', or of a later history.
/// 4. Each partition that lost its quorum is replaced by a new one, which is copied from its best
///    surviving replica.
/// 5. If the control plane had survived, the lost machines are removed from it.
///
/// Invariants:
///
/// - Nothing is changed before step 1 has passed. No flag skips it.
/// - There is one new control plane. The successor stops its servers, and then requires a response
///   from every other survivor, so of two that restart at once at most one proceeds.
/// - Steps 3 and 4 wait for all survivors, because any of them may have the best replica.
/// - No partition is replaced while the control plane has older users than the archive.
/// - Items that no survivor has are given up only with `--allow-empty`, and table definitions only
///   with `--force`. The command stops at damaged replicas, if salvaging them loses data that the
///   preview did not list.
/// - The command succeeds only once every partition has a leader.
///
/// Example: machine-2 and machine-4 are left of five, and machine-2 is the successor because it ran
/// a control plane. The command on machine-4 waits in step 2 until machine-2 has restarted. The
/// command on machine-2 waits in step 3 until machine-4 follows it, and then does the rest.
public record TakeOverSteps(TakeOverPlan plan, Set<Consent> consents) {
    /// Longer than another survivor is silent in step 2.
    static final Duration SILENCE_MIN = Duration.ofSeconds(15);

    /// Longer than the gap between the heartbeats of a running cluster.
    public static final Duration ARCHIVE_SILENCE_MIN = Duration.ofSeconds(60);

    public Step next(Observation seen) {
        if (seen.request().isEmpty()) {
            return watch(seen).orElseGet(() -> new Step.Store(plan.lost(), Optional.empty()));
        }
        // The machine may have carried out the request of an interrupted command meanwhile.
        if (plan.successor().isPresent() && seen.peers().recovery() == plan.peers().recovery()) {
            return restart(seen.peers(), seen.request().get());
        }
        if (!seen.runs()) {
            return new Step.Start();
        }
        return cancel(seen.peers())
                .or(() -> awaitSurvivors(seen.peers()))
                .or(() -> seen.controlPlane().map(each -> recover(seen.peers(), each)))
                .orElseGet(Step.Inspect::new);
    }

    /// Whether step 1 needs the archive's present heartbeats.
    public boolean watchesArchive() {
        return plan.needsWatch() && archive() instanceof ArchiveState.Read;
    }

    private ArchiveState archive() {
        return plan.findings().evidence().archive();
    }

    private Optional<Step> watch(Observation seen) {
        if (seen.peers().recovered().isPresent()) {
            return plan.follows() ? Optional.empty() : Optional.of(overtaken(seen.peers()));
        }
        // A stopped machine starts first, so that other survivors do not take it for lost. It
        // cannot if they have a new control plane already.
        if (!seen.runs()) {
            return Optional.of(new Step.Start());
        }
        return cancel(seen.peers())
                .or(() -> watchesArchive() ? watchArchive(seen) : Optional.empty())
                .or(() ->
                        waitIf(
                                !plan.lost().isEmpty() && seen.watched().compareTo(SILENCE_MIN) < 0,
                                "checking that the lost machines stay silent"));
    }

    private static Step overtaken(RollCall peers) {
        return new Step.Stop(peers.overtaking().orElseThrow());
    }

    private Optional<Step> cancel(RollCall peers) {
        return peers.cancellation(plan.lost()).map(Step.Cancel::new);
    }

    /// Compares the heartbeats with those that the plan saw, and so trusts no clock.
    private Optional<Step> watchArchive(Observation seen) {
        for (Heartbeat each : seen.archive().heartbeats()) {
            if (!plan.survivors().contains(each.writer())
                    && !archive().heartbeats().contains(each)) {
                return Optional.of(
                        new Step.Cancel(
                                "the take-over is canceled, because "
                                        + each.writer()
                                        + " still writes to the archive, so the cluster runs without this machine; see docs/DISASTER-RECOVERY.md#if-the-command-stops"));
            }
        }
        if (seen.archive() instanceof ArchiveState.Unreadable(String reason)
                && !consents.contains(Consent.ARCHIVE_DOUBTS)) {
            return waitIf(true, "waiting for the archive: " + reason);
        }
        return waitIf(
                seen.watched().compareTo(ARCHIVE_SILENCE_MIN) < 0,
                "checking for %d s that only survivors write to the archive"
                        .formatted(ARCHIVE_SILENCE_MIN.toSeconds()));
    }

    private Step restart(RollCall peers, TakeOverRequest request) {
        if (request.failure().isPresent()) {
            return new Step.Stop(request.failure().get().strip());
        }
        if (!plan.follows()) {
            return awaitAbsent(peers.silent()).orElseGet(Step.Restart::new);
        }
        if (request.followed().isPresent()) {
            return new Step.Restart();
        }
        if (peers.recovered().isPresent()) {
            return new Step.Store(peers.revoked(), peers.recovered());
        }
        return cancel(peers)
                .orElse(new Step.Wait(runThere(List.of(plan.successor().orElseThrow().getId()))));
    }

    /// Uses the agents' responses, because an empty control plane serves nothing but its recovery.
    private Optional<Step> awaitSurvivors(RollCall peers) {
        if (peers.recovered().isPresent()) {
            return Optional.of(overtaken(peers));
        }
        List<String> behind = peers.behind().stream().filter(plan.survivors()::contains).toList();
        return waitIf(!behind.isEmpty(), runThere(behind)).or(() -> awaitAbsent(peers.silent()));
    }

    private Optional<Step> awaitAbsent(List<String> machines) {
        List<String> absent = machines.stream().filter(plan.survivors()::contains).toList();
        return waitIf(
                !absent.isEmpty(),
                absent.contains(plan.peers().self())
                        ? "waiting for this machine's report"
                        : "waiting for "
                                + String.join(", ", absent)
                                + "; if a survivor is lost too, repeat the command with --lost ID");
    }

    private Step recover(RollCall peers, Observation.ControlPlane controlPlane) {
        if (plan.follows()) {
            return controlPlane instanceof Observation.Serving serving
                            && awaitLeaders(serving).isEmpty()
                    ? new Step.Finish(List.of())
                    : new Step.Wait(
                            "waiting for the command on the new voter, which does the rest");
        }
        return switch (controlPlane) {
            case Observation.Unavailable(String reason) -> new Step.Wait("waiting: " + reason);
            case Observation.Empty empty -> recoverControlPlane(peers, empty);
            case Observation.Serving serving ->
                    checkMachines(serving.machines())
                            .or(() -> restoreUsers(serving))
                            .or(() -> replacePartitions(serving.lostPartitions()))
                            .or(() -> awaitLeaders(serving))
                            .orElse(new Step.Finish(plan.lost()));
        };
    }

    private Step recoverControlPlane(RollCall peers, Observation.Empty empty) {
        if (!peers.appointed().contains(peers.self())) {
            // The new voter has the old control plane's directory, and so the better map.
            return new Step.Wait(runThere(List.of("the new voter")));
        }
        if (empty.findings().getNodes()
                < empty.mappedNodes().stream().filter(plan.survivors()::contains).count()) {
            return new Step.Wait("waiting for the reports of all survivors");
        }
        List<String> risks =
                empty.findings().getRisksList().stream()
                        .filter(risk -> !empty.findings().getQuorumRisksList().contains(risk))
                        .toList();
        return risks.isEmpty() || consents.contains(Consent.TABLE_RISKS)
                ? new Step.RecoverControlPlane(risks)
                : new Step.Stop(
                        "the take-over has stopped at these risks. Add --force to accept them, or see docs/DISASTER-RECOVERY.md#if-the-command-stops",
                        risks,
                        List.of());
    }

    private Optional<Step> checkMachines(List<MachineStatus> machines) {
        for (MachineStatus each : machines) {
            if (each.getAlive() && plan.lost().contains(each.getId())) {
                return Optional.of(
                        new Step.Stop(
                                "the take-over is canceled, because the control plane has a response from "
                                        + each.getId()
                                        + "; see `kvasir cluster health`"));
            }
        }
        return awaitAbsent(
                machines.stream()
                        .filter(each ->
                                !each.getAlive() && each.getState() != MachineStatus.State.REMOVED)
                        .map(MachineStatus::getId)
                        .toList());
    }

    /// The control plane takes the highest version from before its recovery, and none once its
    /// users have been changed.
    private Optional<Step> restoreUsers(Observation.Serving serving) {
        UsersCopy archived = archive().users();
        long recovered = serving.recoveredVersion();
        if (archived.version() > serving.usersVersion() && archived.version() >= recovered) {
            return stopForUsers(
                    "the archive has newer users, of %s, which the control plane does not take. Add --accept-old-users, and then restore them with `kvasir cluster restore-config`"
                            .formatted(archived.changedAt()));
        }
        long offered = archived.version() < recovered ? archived.version() : 0;
        long required = Math.max(offered, Math.min(plan.requiredUsers(), recovered - 1));
        boolean isChanged = serving.usersVersion() >= recovered;
        if ((isChanged ? serving.restoredVersion() : serving.usersVersion()) >= required) {
            return Optional.empty();
        }
        boolean hasCopy =
                offered == required
                        || (offered > 0 && plan.findings().evidence().overridesAbandonedUsers());
        return !isChanged && hasCopy
                ? Optional.of(new Step.RestoreUsers(required))
                : stopForUsers(
                        "the users or their archive were changed before the archive's newer users were restored, so removed keys may be valid again. Remove those that `kvasir user list` shows, and add --accept-old-users");
    }

    private Optional<Step> stopForUsers(String reason) {
        return consents.contains(Consent.OLD_USERS)
                ? Optional.empty()
                : Optional.of(new Step.Stop(reason));
    }

    private Optional<Step> replacePartitions(List<PartitionRecovery> found) {
        List<PartitionRecovery> due =
                found.stream()
                        .filter(each -> TakeOverPlan.isDamaged(each) || plan.givesUp(each))
                        .toList();
        List<PartitionRecovery> accepted =
                due.stream()
                        .filter(each ->
                                !each.getSurveying()
                                        && !TakeOverPlan.isDamaged(each)
                                        && !isWithheld(each))
                        .toList();
        if (due.isEmpty()) {
            return Optional.empty();
        }
        if (!accepted.isEmpty()) {
            return Optional.of(new Step.Replace(accepted));
        }
        if (due.stream().anyMatch(TakeOverPlan::isDamaged)) {
            return stopAt(
                    due,
                    "Salvage the damaged replicas with `kvasir partition recover --all`, and repeat this command");
        }
        return waitIf(
                        due.stream().anyMatch(PartitionRecovery::getSurveying),
                        "waiting for the nodes to read their stopped replicas")
                .or(() -> stopAt(due, TakeOverPlan.ALLOW_EMPTY));
    }

    private static Optional<Step> stopAt(List<PartitionRecovery> partitions, String advice) {
        return Optional.of(
                new Step.Stop("the take-over has stopped. " + advice, List.of(), partitions));
    }

    private boolean isWithheld(PartitionRecovery partition) {
        return TakeOverPlan.empties(partition) && !consents.contains(Consent.EMPTY_PARTITIONS);
    }

    private static Optional<Step> awaitLeaders(Observation.Serving serving) {
        long count =
                serving.partitions().stream()
                        .filter(each ->
                                each.getLaggingCount() == each.getPartition().getReplicasCount())
                        .count();
        return waitIf(
                count > 0 || serving.partitions().isEmpty(),
                "partitions without a leader: " + count);
    }

    private static String runThere(List<String> machines) {
        return "waiting for "
                + String.join(", ", machines)
                + "; run `kvasir machine take-over --apply` there too";
    }

    private static Optional<Step> waitIf(boolean isDue, String reason) {
        return isDue ? Optional.of(new Step.Wait(reason)) : Optional.empty();
    }
}
