package io.kvasir.model.table.managed;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// A builder of [ManagedState]. It has the form of the other records' generated builders, but keeps
/// its released signatures when the record gains a component.
public final class ManagedStateBuilder {
    private Optional<Recovery> recovery;
    private List<String> backupHolds;
    private Optional<String> fill;
    private Optional<RestoreSummary> restoreSummary;
    private Optional<Replication> replication;
    private List<StrongReplica> strongReplicas;
    private Optional<Instant> retainedUntil;
    private long rulesVersion;
    private boolean rulesPending;
    private boolean declinesRecovery;

    private ManagedStateBuilder(With from) {
        recovery = from.recovery();
        backupHolds = from.backupHolds();
        fill = from.fill();
        restoreSummary = from.restoreSummary();
        replication = from.replication();
        strongReplicas = from.strongReplicas();
        retainedUntil = from.retainedUntil();
        rulesVersion = from.rulesVersion();
        rulesPending = from.rulesPending();
        declinesRecovery = from.declinesRecovery();
    }

    /// The accessors of a state, and its copies with one change.
    public interface With {
        Optional<Recovery> recovery();

        List<String> backupHolds();

        Optional<String> fill();

        Optional<RestoreSummary> restoreSummary();

        Optional<Replication> replication();

        List<StrongReplica> strongReplicas();

        Optional<Instant> retainedUntil();

        long rulesVersion();

        boolean rulesPending();

        default boolean declinesRecovery() {
            return false;
        }

        default ManagedStateBuilder with() {
            return new ManagedStateBuilder(this);
        }

        default ManagedState with(Consumer<ManagedStateBuilder> change) {
            ManagedStateBuilder builder = with();
            change.accept(builder);
            return builder.build();
        }

        default ManagedState withRecovery(Optional<Recovery> value) {
            return with().recovery(value).build();
        }

        default ManagedState withBackupHolds(List<String> value) {
            return with().backupHolds(value).build();
        }

        default ManagedState withFill(Optional<String> value) {
            return with().fill(value).build();
        }

        default ManagedState withRestoreSummary(Optional<RestoreSummary> value) {
            return with().restoreSummary(value).build();
        }

        default ManagedState withReplication(Optional<Replication> value) {
            return with().replication(value).build();
        }

        default ManagedState withStrongReplicas(List<StrongReplica> value) {
            return with().strongReplicas(value).build();
        }

        default ManagedState withRetainedUntil(Optional<Instant> value) {
            return with().retainedUntil(value).build();
        }

        default ManagedState withRulesVersion(long value) {
            return with().rulesVersion(value).build();
        }

        default ManagedState withRulesPending(boolean value) {
            return with().rulesPending(value).build();
        }

        default ManagedState withDeclinesRecovery(boolean value) {
            return with().declinesRecovery(value).build();
        }
    }

    public static ManagedState ManagedState(
            Optional<Recovery> recovery,
            List<String> backupHolds,
            Optional<String> fill,
            Optional<RestoreSummary> restoreSummary,
            Optional<Replication> replication,
            List<StrongReplica> strongReplicas,
            Optional<Instant> retainedUntil,
            long rulesVersion,
            boolean rulesPending) {
        return new ManagedState(
                recovery,
                backupHolds,
                fill,
                restoreSummary,
                replication,
                strongReplicas,
                retainedUntil,
                rulesVersion,
                rulesPending);
    }

    public static ManagedStateBuilder builder() {
        return ManagedState.NONE.with();
    }

    public static ManagedStateBuilder builder(ManagedState from) {
        return from.with();
    }

    public static With from(ManagedState from) {
        return from;
    }

    public static Stream<Map.Entry<String, Object>> stream(ManagedState state) {
        return Stream.of(
                Map.entry("recovery", state.recovery()),
                Map.entry("backupHolds", state.backupHolds()),
                Map.entry("fill", state.fill()),
                Map.entry("restoreSummary", state.restoreSummary()),
                Map.entry("replication", state.replication()),
                Map.entry("strongReplicas", state.strongReplicas()),
                Map.entry("retainedUntil", state.retainedUntil()),
                Map.entry("rulesVersion", state.rulesVersion()),
                Map.entry("rulesPending", state.rulesPending()),
                Map.entry("declinesRecovery", state.declinesRecovery()));
    }

    public ManagedState build() {
        return new ManagedState(
                recovery,
                backupHolds,
                fill,
                restoreSummary,
                replication,
                strongReplicas,
                retainedUntil,
                rulesVersion,
                rulesPending,
                declinesRecovery);
    }

    public Optional<Recovery> recovery() {
        return recovery;
    }

    public ManagedStateBuilder recovery(Optional<Recovery> value) {
        recovery = value;
        return this;
    }

    public List<String> backupHolds() {
        return backupHolds;
    }

    public ManagedStateBuilder backupHolds(List<String> value) {
        backupHolds = value;
        return this;
    }

    public Optional<String> fill() {
        return fill;
    }

    public ManagedStateBuilder fill(Optional<String> value) {
        fill = value;
        return this;
    }

    public Optional<RestoreSummary> restoreSummary() {
        return restoreSummary;
    }

    public ManagedStateBuilder restoreSummary(Optional<RestoreSummary> value) {
        restoreSummary = value;
        return this;
    }

    public Optional<Replication> replication() {
        return replication;
    }

    public ManagedStateBuilder replication(Optional<Replication> value) {
        replication = value;
        return this;
    }

    public List<StrongReplica> strongReplicas() {
        return strongReplicas;
    }

    public ManagedStateBuilder strongReplicas(List<StrongReplica> value) {
        strongReplicas = value;
        return this;
    }

    public Optional<Instant> retainedUntil() {
        return retainedUntil;
    }

    public ManagedStateBuilder retainedUntil(Optional<Instant> value) {
        retainedUntil = value;
        return this;
    }

    public long rulesVersion() {
        return rulesVersion;
    }

    public ManagedStateBuilder rulesVersion(long value) {
        rulesVersion = value;
        return this;
    }

    public boolean rulesPending() {
        return rulesPending;
    }

    public ManagedStateBuilder rulesPending(boolean value) {
        rulesPending = value;
        return this;
    }

    public ManagedStateBuilder declinesRecovery(boolean value) {
        declinesRecovery = value;
        return this;
    }
}
