package io.kvasir.replication.internals;

import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.ratis.util.VersionInfo;

/// A private field or method of Ratis that Kvasir accesses by reflection. The list is complete, so
/// a Ratis version that lacks one fails at server startup rather than when a partition starts. The
/// compiler checks all other uses of Ratis's internals.
public enum PrivateMember {
    /// The log, created when a replica initializes its state machine.
    REPLICA_LOG("org.apache.ratis.server.impl.ServerState", "log"),
    /// The directory, with the records of the term, vote and members.
    REPLICA_STORAGE("org.apache.ratis.server.impl.ServerState", "raftStorage"),
    /// The configurations, of which the last decides the quorums.
    REPLICA_CONFIGURATIONS("org.apache.ratis.server.impl.ServerState", "configurationManager"),
    /// The updater that applies committed entries.
    REPLICA_UPDATER("org.apache.ratis.server.impl.ServerState", "stateMachineUpdater"),
    /// The role (leader, follower or candidate) and its thread.
    REPLICA_ROLE("org.apache.ratis.server.impl.RaftServerImpl", "role"),
    /// The life cycle state, which decides whether the replica votes.
    REPLICA_LIFE("org.apache.ratis.server.impl.RaftServerImpl", "lifeCycle"),
    REPLICA_THREADS("org.apache.ratis.server.impl.RaftServerImpl", "serverExecutor"),
    /// The handler of snapshot notifications.
    REPLICA_INSTALLATION(
            "org.apache.ratis.server.impl.RaftServerImpl", "snapshotInstallationHandler"),
    /// The position of a snapshot that is installed, but that the log does not continue from yet.
    INSTALLATION_RESULT(
            "org.apache.ratis.server.impl.SnapshotInstallationHandler",
            "installedSnapshotTermIndex"),
    /// The mark of a running installation, during which appends are rejected.
    INSTALLATION_INDEX(
            "org.apache.ratis.server.impl.SnapshotInstallationHandler",
            "inProgressInstallSnapshotIndex"),
    /// The membership change whose new members are catching up.
    LEADER_STAGING("org.apache.ratis.server.impl.LeaderStateImpl", "stagingState"),
    /// Its only parameter is a reason for the message.
    STAGING_FAIL(
            "org.apache.ratis.server.impl.LeaderStateImpl$ConfigurationStagingState", "fail()"),
    /// The worker that writes and syncs a log's files.
    LOG_WORKER("org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog", "fileLogWorker"),
    /// The trigger for evicting a log's cached entries.
    LOG_EVICTION("org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog", "cacheEviction"),
    LOG_EVICT("org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog", "checkAndEvictCache()"),
    /// The maps of the cache of log positions, by term.
    CACHED_TERMS("org.apache.ratis.util.BiWeakValueCache", "map");

    private static final String CALL = "()";

    private final String owner;
    private final String member;

    PrivateMember(String owner, String member) {
        this.owner = owner;
        this.member = member;
    }

    /// @throws IllegalStateException if the Ratis version lacks any member; the message lists all
    ///   missing ones
    public static void requireAll() {
        resolved(PrivateMember.class.getClassLoader());
    }

    static Map<PrivateMember, AccessibleObject> resolved(ClassLoader ratis) {
        Map<PrivateMember, AccessibleObject> resolved = new EnumMap<>(PrivateMember.class);
        List<String> missing = new ArrayList<>();
        for (PrivateMember part : values()) {
            try {
                AccessibleObject found = part.find(ratis);
                found.setAccessible(true);
                resolved.put(part, found);
            } catch (ReflectiveOperationException e) {
                missing.add(part.owner + "." + part.member);
            }
        }
        if (!missing.isEmpty()) {
            throw new IllegalStateException(
                    "Kvasir cannot work with Apache Ratis "
                            + VersionInfo.getSoftwareInfoVersion()
                            + ", which lacks "
                            + String.join(", ", missing));
        }
        return resolved;
    }

    /// The name without the package, such as `ServerState.log`.
    String shortName() {
        return owner.substring(owner.lastIndexOf('.') + 1) + "." + member;
    }

    private AccessibleObject find(ClassLoader ratis) throws ReflectiveOperationException {
        Class<?> type = Class.forName(owner, false, ratis);
        return member.endsWith(CALL)
                ? Arrays.stream(type.getDeclaredMethods())
                        .filter(method -> member.equals(method.getName() + CALL))
                        .findFirst()
                        .orElseThrow(NoSuchMethodException::new)
                : type.getDeclaredField(member);
    }

    /// A holder that resolves the members once, on first use.
    private static final class Members {
        static final Map<PrivateMember, AccessibleObject> ALL =
                resolved(PrivateMember.class.getClassLoader());
    }

    private AccessibleObject resolved() {
        return Objects.requireNonNull(Members.ALL.get(this));
    }

    public Object get(Object of) {
        try {
            return ((Field) resolved()).get(of);
        } catch (ReflectiveOperationException e) {
            throw unreachable(e);
        }
    }

    /// The fields are final, so a thread that must see the new value must not have read the old
    /// one.
    public void set(Object of, Object value) {
        try {
            ((Field) resolved()).set(of, value);
        } catch (ReflectiveOperationException e) {
            throw unreachable(e);
        }
    }

    /// Passes null for any parameters.
    public void call(Object of) {
        try {
            Method method = (Method) resolved();
            method.invoke(of, new Object[method.getParameterCount()]);
        } catch (ReflectiveOperationException e) {
            throw unreachable(e);
        }
    }

    private IllegalStateException unreachable(ReflectiveOperationException e) {
        return new IllegalStateException(owner + "." + member + " cannot be used", e);
    }
}
