package io.kvasir.chaos.run;

import io.kvasir.chaos.fault.FaultKind;
import io.kvasir.chaos.simulation.World;
import io.kvasir.model.Safeguard;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// A mutation test, which shows that the checkers detect a disabled safeguard.
public enum SafeguardMutation {
    READ_FENCE(Safeguard.READ_FENCE, World.PARTITION),
    TERM_CHECK(Safeguard.TERM_CHECK, World.PARTITION),
    ORDER_CHECK(Safeguard.ORDER_CHECK, World.PARTITION),
    TOKEN_CHECK(Safeguard.TOKEN_CHECK, World.PARTITION),
    TOKEN_CHECK_OF_PROCESSES(Safeguard.TOKEN_CHECK, Environment.PROCESSES),
    READ_FENCE_OF_PROCESSES(
            Safeguard.READ_FENCE, Environment.NAMESPACES, FaultKind.ISOLATED_LEADER),
    LEASE_EXPIRY(Safeguard.LEASE_EXPIRY, Environment.NAMESPACES, FaultKind.ISOLATED_LEADER),
    CHILD_SEED(Safeguard.CHILD_SEED, Environment.PROCESSES, FaultKind.SPLIT),
    EPOCH_CHECK(Safeguard.EPOCH_CHECK, World.PAGES),
    MAP_VERSION(Safeguard.MAP_VERSION, World.MAP),
    LOG_SYNC(Safeguard.LOG_SYNC, World.PARTITION),
    CUT_LOCKS(Safeguard.CUT_LOCKS, World.BACKUPS),
    REREAD_LOCKS(Safeguard.REREAD_LOCKS, World.TRANSACTIONS),
    CLOCK_LAG(Safeguard.CLOCK_LAG, World.CLOCKS),
    FEED_FENCE(Safeguard.FEED_FENCE, World.GLOBAL_INDEXES),
    CHANGE_LOG(Safeguard.CHANGE_LOG, World.GLOBAL_INDEXES),
    TABLE_WALK(Safeguard.TABLE_WALK, World.GLOBAL_INDEXES),
    TOMBSTONE_RETENTION(Safeguard.TOMBSTONE_RETENTION, World.REGIONS),
    SETTLED_CHECK(Safeguard.SETTLED_CHECK, World.REGIONS),
    REGION_FENCE(Safeguard.REGION_FENCE, World.REGIONS),
    TTL_TOMBSTONE(Safeguard.TTL_TOMBSTONE, World.REGIONS),
    JOIN_ADMISSION(Safeguard.JOIN_ADMISSION, World.REGIONS),
    JOIN_SOURCE(Safeguard.JOIN_SOURCE, World.REGIONS),
    LEAVE_DRAIN(Safeguard.LEAVE_DRAIN, World.REGIONS),
    RULES_DELIVERY(Safeguard.RULES_DELIVERY, World.CLUSTER),
    CACHE_INVALIDATION(Safeguard.CACHE_INVALIDATION, World.CACHES),
    CACHE_TOKEN(Safeguard.CACHE_TOKEN, World.CACHES);

    /// The environment that detects the mutation most reliably.
    public enum Environment {
        /// A simulated world: `--simulate`.
        SIMULATION,
        /// A cluster of processes on loopback.
        PROCESSES,
        /// A cluster of processes in network namespaces.
        NAMESPACES
    }

    private final Safeguard safeguard;
    private final Environment means;
    private final Optional<World> world;

    @SuppressWarnings("ImmutableEnumChecker") // Made by List.of.
    private final List<FaultKind> faults;

    SafeguardMutation(Safeguard safeguard, World world) {
        this(safeguard, Environment.SIMULATION, Optional.of(world), List.of());
    }

    SafeguardMutation(Safeguard safeguard, Environment means, FaultKind... faults) {
        this(safeguard, means, Optional.empty(), List.of(faults));
    }

    SafeguardMutation(
            Safeguard safeguard, Environment means, Optional<World> world, List<FaultKind> faults) {
        this.safeguard = safeguard;
        this.means = means;
        this.world = world;
        this.faults = faults;
    }

    public Safeguard safeguard() {
        return safeguard;
    }

    public Environment means() {
        return means;
    }

    /// The simulated world that detects the mutation; empty if it is not simulated.
    public Optional<World> world() {
        return world;
    }

    public List<FaultKind> faults() {
        return faults;
    }

    /// The faults in the syntax of `--faults`.
    String faultsText() {
        return faults.isEmpty()
                ? "none"
                : faults.stream().map(FaultKind::word).collect(Collectors.joining(","));
    }

    /// The JVM option that disables the safeguard.
    public String option() {
        return "-D" + safeguard.property() + "=true";
    }

    /// Safeguards that no mutation test covers yet.
    public static List<Safeguard> notShown() {
        List<Safeguard> shown = Arrays.stream(values()).map(SafeguardMutation::safeguard).toList();
        return Arrays.stream(Safeguard.values()).filter(each -> !shown.contains(each)).toList();
    }
}
