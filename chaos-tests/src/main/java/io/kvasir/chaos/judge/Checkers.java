package io.kvasir.chaos.judge;

import io.kvasir.chaos.cluster.LogWatch.LoggedError;
import io.kvasir.chaos.cluster.SnapshotPull;
import io.kvasir.chaos.fault.FaultRecord;
import io.kvasir.chaos.workload.Recorder;
import io.kvasir.testkit.checker.Checker;
import io.kvasir.testkit.checker.Verdict;
import io.kvasir.testkit.history.History;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// A runner of all checkers over a run's recorded history. A checker that unexpectedly had nothing
/// to check is reported as undecided, because it would otherwise always pass.
public final class Checkers {
    private Checkers() {}

    /// @param recorder the clients' other recorded operations
    /// @param complaints the errors in the local servers' logs
    /// @param pulls the snapshot pulls in those logs; empty if the logs cannot be read
    /// @param lacks the cluster's remaining problem when healing timed out; empty if none
    /// @param bankTotal the expected sum of all accounts
    /// @param unread the data that could not be read at the end, by checker; a loss in it would go
    ///   undetected
    public record Evidence(
            History history,
            Recorder recorder,
            List<LoggedError> complaints,
            Optional<List<SnapshotPull>> pulls,
            List<FaultRecord> faults,
            Optional<String> lacks,
            long bankTotal,
            Map<String, String> unread) {}

    public static Verdicts judge(Evidence evidence) {
        TreeMap<String, Verdict> verdicts =
                new TreeMap<>(Checker.run(Checker.all(), evidence.history()));
        Recorder recorder = evidence.recorder();
        verdicts.put("bank-sum", BankSum.check(recorder.balances(), evidence.bankTotal()));
        verdicts.put(
                "page-completeness", PageCompleteness.check(recorder.inserts(), recorder.pages()));
        verdicts.putAll(
                servers(
                        recorder,
                        recorder.probes(),
                        evidence.complaints(),
                        evidence.faults(),
                        evidence.lacks()));
        evidence.pulls()
                .ifPresent(pulls ->
                        verdicts.put(
                                "replication",
                                Replication.check(pulls, evidence.faults(), evidence.lacks())));
        if (!recorder.ttlReads().isEmpty()) {
            verdicts.put("expiry", ExpiryCheck.check(recorder.ttlReads(), evidence.faults()));
        }
        Verdict versions = VersionTimes.check(evidence.history().operations());
        if (!versions.equals(new Verdict.Holds(0))) {
            verdicts.put("version-times", versions);
        }
        recorder.compared()
                .forEach((checker, compared) -> verdicts.put(checker, compared(compared)));
        List<Latency.Measurement> latency =
                Latency.measureAll(recorder.probes(), evidence.faults());
        if (!latency.isEmpty()) {
            verdicts.put("latency", Latency.check(latency));
        }

        verdicts.replaceAll((_, verdict) -> nothingChecked(verdict));
        evidence.unread()
                .forEach((checker, what) ->
                        verdicts.computeIfPresent(
                                checker,
                                (_, verdict) ->
                                        verdict.holds() ? new Verdict.Undecided(what) : verdict));
        return new Verdicts(verdicts, latency);
    }

    /// The verdicts on one cluster's errors, availability and recovery.
    public static Map<String, Verdict> servers(
            Recorder recorder,
            List<Recorder.Probe> probes,
            List<LoggedError> complaints,
            List<FaultRecord> faults,
            Optional<String> lacks) {
        Map<String, Verdict> verdicts = new TreeMap<>();
        verdicts.put(
                "server-errors",
                ServerErrors.check(
                        recorder.events().size(),
                        recorder.internalResponses(),
                        complaints,
                        faults));
        verdicts.put("service", nothingChecked(ServiceAvailability.check(probes, faults)));
        verdicts.put("liveness", liveness(faults, lacks));
        List<FaultRecord> timed = faults.stream().filter(fault -> fault.kind().isTimed()).toList();
        if (!timed.isEmpty()) {
            verdicts.put("failover", Failover.check(probes, timed));
        }
        return verdicts;
    }

    static Verdict nothingChecked(Verdict verdict) {
        return verdict instanceof Verdict.Holds(long checked) && checked == 0
                ? new Verdict.Undecided("there was nothing to check")
                : verdict;
    }

    private static Verdict compared(Recorder.Compared compared) {
        return compared.wrong().isEmpty()
                ? new Verdict.Holds(compared.readings())
                : new Verdict.Violated(compared.wrong().getFirst(), compared.wrong());
    }

    private static Verdict liveness(List<FaultRecord> faults, Optional<String> lacks) {
        List<String> failures =
                faults.stream()
                        .filter(fault -> fault.failure().isPresent())
                        .map(fault ->
                                fault.kind()
                                        + " of "
                                        + fault.target()
                                        + ": "
                                        + fault.failure().orElse(""))
                        .toList();
        if (lacks.isPresent()) {
            return new Verdict.Violated(
                    "the cluster did not recover after the faults were healed: " + lacks.get(),
                    failures);
        }
        return failures.isEmpty()
                ? new Verdict.Holds(1 + faults.size())
                : new Verdict.Violated("a fault could not be healed", failures);
    }
}
