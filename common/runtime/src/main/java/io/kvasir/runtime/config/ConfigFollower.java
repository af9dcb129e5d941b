package io.kvasir.runtime.config;

import com.google.common.util.concurrent.Uninterruptibles;
import io.grpc.MethodDescriptor;
import io.kvasir.proto.internal.v1.ClusterConfig;
import io.kvasir.proto.internal.v1.ConfigDocument;
import io.kvasir.proto.internal.v1.ConfigState;
import io.kvasir.proto.internal.v1.ConfigStoreGrpc;
import io.kvasir.proto.internal.v1.DocumentState;
import io.kvasir.proto.internal.v1.FetchConfigRequest;
import io.kvasir.proto.internal.v1.FetchConfigResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The loop that keeps a server's copy of the cluster's users, settings and named secrets up to
/// date (decision 54). Nodes get only the settings.
///
/// The control plane holds these documents, but servers must start and authorize requests while it
/// is down, so each keeps a copy on disk. The control plane can also lose its disks. A server that
/// believed whatever it was told would then drop all users, or accept keys that had been removed.
///
/// Every second, the loop fetches from the leader and puts the users in force. A second thread then
/// stores the copy and applies the settings, because a disk or a file that a setting names can
/// hang. What a fetch does depends on how the leader's documents compare with the copy:
///
/// - *The same or newer*: the copy takes each document that has a higher version.
/// - *Older, after a recovery*: the copy is from before the recovery, so the server sends it to the
///   leader, which restores it.
/// - *Older for another reason, or from another cluster*: the copy stays in force, and the server
///   reports the problem with its health.
/// - *No response, or an empty control plane*: the copy stays in force. A server without a copy
///   does not start until a leader has responded.
///
/// Invariants:
///
/// - The version of each document only increases.
/// - Once the copy has any content, it accepts documents only from the same cluster.
/// - The fetching thread never waits for the second one, so neither a full or hung disk nor a
///   setting keeps a removed key valid while the server runs.
///
/// Example: a router has version 40 of the users when all control planes lose their disks. The
/// empty control planes belong to no cluster, so the router ignores them and keeps serving. An
/// operator recovers the cluster, which continues at a far higher version, but without users. The
/// router sends version 40 back, and the leader passes it on to the other routers.
public final class ConfigFollower implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigFollower.class);
    private static final Duration PERIOD = Duration.ofSeconds(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

    /// A caller of the control planes' leader.
    public interface Leader {
        /// @throws RequestFailedException if the call fails
        <Q, R> R call(MethodDescriptor<Q, R> method, Q request, Duration timeout);
    }

    private final ConfigFile file;

    /// The file in which [#keepIfLost] saves users that a recovered control plane never received.
    private final Path kept;

    /// The same for the named secrets.
    private final Path keptSecrets;

    private final boolean withUsers;
    private final Leader leader;
    private volatile Optional<ClusterConfig> stored = Optional.empty();
    private volatile ClusterConfig current = ClusterConfig.getDefaultInstance();
    private volatile ConfigState state = ConfigState.getDefaultInstance();
    private volatile boolean hasDiverged;
    private boolean isFailing;
    private @Nullable Thread thread;

    /// Holds one round at most while another runs, because each round reads the newest copy.
    private final ExecutorService applier =
            new ThreadPoolExecutor(
                    1,
                    1,
                    0,
                    TimeUnit.SECONDS,
                    new ArrayBlockingQueue<>(1),
                    Thread.ofPlatform().daemon().name("kvasir-config-apply").factory(),
                    new ThreadPoolExecutor.DiscardPolicy());

    private ConfigFollower(ConfigFile file, boolean withUsers, Leader leader) {
        this.file = file;
        this.kept = Path.of(file.path() + ".before-recovery");
        this.keptSecrets = Path.of(file.path() + ".secrets-before-recovery");
        this.withUsers = withUsers;
        this.leader = leader;
    }

    /// Reads the copy, and tries to update it. Without a copy, it blocks until a leader responds.
    ///
    /// @throws IllegalStateException if the thread is interrupted
    public static ConfigFollower open(ConfigFile file, boolean withUsers, Leader leader) {
        ConfigFollower follower = new ConfigFollower(file, withUsers, leader);
        try {
            follower.stored = file.read();
            follower.current = follower.stored.orElse(follower.current);
        } catch (IOException e) {
            LOG.warn("Ignoring the copy of the cluster's configuration: {}", e.toString());
        }
        try {
            while (!follower.fetch() && follower.stored.isEmpty()) {
                Thread.sleep(PERIOD);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for a control plane", e);
        }
        return follower;
    }

    public ClusterConfig current() {
        return current;
    }

    /// What the server has applied and stored.
    public ConfigState state() {
        return state;
    }

    /// Calls both functions before it returns, and then every second.
    ///
    /// @param users puts the users in force, and must not block
    /// @param server applies the rest, and returns the state of all documents. It may block for a
    ///   few seconds, and may get an older copy than `users` has already received.
    public void start(Consumer<ClusterConfig> users, Function<ClusterConfig, ConfigState> server) {
        users.accept(current);
        apply(server);
        thread = Thread.ofVirtual().name("kvasir-config").start(() -> follow(users, server));
    }

    private void follow(
            Consumer<ClusterConfig> users, Function<ClusterConfig, ConfigState> server) {
        try {
            while (true) {
                Thread.sleep(PERIOD);
                fetch();
                users.accept(current);
                applier.execute(() -> apply(server));
            }
        } catch (InterruptedException e) {
            LOG.debug("Stopped following the cluster's configuration");
        }
    }

    /// Returns whether a leader responded.
    boolean fetch() {
        var request =
                FetchConfigRequest.newBuilder()
                        .setSettingsVersion(current.getSettings().getVersion());
        if (withUsers) {
            request.setUsersVersion(current.getUsers().getVersion())
                    .setSecretsVersion(current.getSecrets().getVersion());
        }
        try {
            accept(leader.call(ConfigStoreGrpc.getFetchConfigMethod(), request.build(), TIMEOUT));
            isFailing = false;
        } catch (RuntimeException e) {
            if (!isFailing && !Thread.currentThread().isInterrupted()) {
                LOG.warn(
                        "Cannot fetch the cluster's configuration, {}: {}",
                        stored.isPresent() ? "so the copy stays in force" : "and waiting for it",
                        e.getMessage());
            }
            isFailing = true;
        }
        return !isFailing;
    }

    private void accept(FetchConfigResponse response) {
        ClusterConfig theirs = response.getConfig();
        boolean isBlank =
                current.getUsers().getVersion() == 0
                        && current.getSettings().getVersion() == 0
                        && current.getSecrets().getVersion() == 0
                        && current.getSecretsVersionSeen() == 0
                        && current.getUsersVersionSeen() == 0;
        if (!isBlank && theirs.getCluster() != current.getCluster()) {
            hasDiverged = theirs.getCluster() != 0;
            return;
        }
        keepIfLost(current.getUsers(), theirs.getUsers(), response.getRecoveredVersion(), kept);
        keepIfLost(
                current.getSecrets(),
                theirs.getSecrets(),
                response.getRecoveredVersion(),
                keptSecrets);
        ClusterConfig.Builder merged = theirs.toBuilder();
        if (current.hasSecrets()) {
            merged.setSecrets(newer(current.getSecrets(), theirs.getSecrets()));
        }
        current =
                merged.setSecretsVersionSeen(
                                withUsers
                                        ? 0
                                        : Math.max(
                                                current.getSecretsVersionSeen(),
                                                theirs.getSecretsVersionSeen()))
                        .setUsers(newer(current.getUsers(), theirs.getUsers()))
                        .setSettings(newer(current.getSettings(), theirs.getSettings()))
                        .setUsersVersionSeen(
                                Math.max(
                                        current.getUsersVersionSeen(),
                                        theirs.getUsersVersionSeen()))
                        .build();
        long ahead =
                Math.max(
                        Math.max(
                                ahead(current.getUsers(), theirs.getUsers()),
                                ahead(current.getSecrets(), theirs.getSecrets())),
                        ahead(current.getSettings(), theirs.getSettings()));
        hasDiverged = ahead > 0 && ahead >= response.getRecoveredVersion();
        if (ahead > 0 && !hasDiverged) {
            var _ = leader.call(ConfigStoreGrpc.getRestoreConfigMethod(), current, TIMEOUT);
        }
    }

    /// Saves the copy in a separate file before a document is overwritten, if it is newer than the
    /// one that a recovered cluster restored, and the cluster's has been changed since. The
    /// overwritten users may have removed keys that are now valid again, and the overwritten
    /// secrets may hold a key of the archive. An operator must check that.
    private void keepIfLost(ConfigDocument present, ConfigDocument next, long recovered, Path to) {
        long own = present.getVersion();
        if (next.getRestoredVersion() < own
                && own < recovered
                && recovered < next.getVersion()
                && !(next.getText().equals(present.getText())
                        && next.getEntriesMap().equals(present.getEntriesMap()))) {
            LOG.warn(
                    "The users or secrets were changed after a recovery, without version {} of this server; keeping that in {}",
                    own,
                    to);
            try {
                new ConfigFile(to).write(current);
            } catch (IOException e) {
                LOG.warn("Cannot write {}: {}", to, e.toString());
            }
        }
    }

    private static ConfigDocument newer(ConfigDocument own, ConfigDocument theirs) {
        return theirs.getVersion() > own.getVersion() ? theirs : own;
    }

    /// Returns the version of a document that the leader lacks, or 0.
    private static long ahead(ConfigDocument own, ConfigDocument theirs) {
        return own.getVersion() > theirs.getVersion() ? own.getVersion() : 0;
    }

    /// Stores the copy first, so that a crash while a setting hangs revives no removed key.
    void apply(Function<ClusterConfig, ConfigState> server) {
        ClusterConfig held = current;
        String problem = store(held);
        ConfigState.Builder next =
                server.apply(held).toBuilder()
                        .setUsersVersionSeen(held.getUsersVersionSeen())
                        .setSecretsVersionSeen(held.getSecretsVersionSeen());
        if (next.getUsers().getProblem().isEmpty() && Files.exists(kept)) {
            next.getUsersBuilder()
                    .setProblem(
                            "had users that the recovered control plane did not receive; if they were newer than the restored ones, removed keys may be valid again: check the users, then delete "
                                    + kept);
        }
        if (next.getSecrets().getProblem().isEmpty() && Files.exists(keptSecrets)) {
            next.getSecretsBuilder()
                    .setProblem(
                            "had secrets that the recovered control plane did not receive; check the backups and the links to other regions, then delete "
                                    + keptSecrets);
        }
        if (hasDiverged) {
            problem =
                    "its copy is from another cluster, or newer than the control plane's; to discard it, stop the server and delete "
                            + file.path();
        }
        if (!problem.isEmpty()) {
            next.getSettingsBuilder().setProblem(problem);
            if (withUsers) {
                next.getUsersBuilder().setProblem(problem);
                next.getSecretsBuilder().setProblem(problem).clearApplying();
            }
        }
        log("users", state.getUsers(), next.getUsers());
        log("settings", state.getSettings(), next.getSettings());
        log("secrets", state.getSecrets(), next.getSecrets());
        state = next.build();
    }

    private String store(ClusterConfig held) {
        try {
            if (!stored.equals(Optional.of(held))) {
                file.write(held);
                stored = Optional.of(held);
            }
            return "";
        } catch (IOException e) {
            return "cannot store its copy: " + e;
        }
    }

    private static void log(String document, DocumentState before, DocumentState now) {
        if (now.equals(before)) {
            return;
        }
        if (now.getProblem().isEmpty()) {
            LOG.info("Applied version {} of the cluster's {}", now.getVersion(), document);
        } else {
            LOG.warn(
                    "Version {} of the cluster's {}: {}",
                    now.getVersion(),
                    document,
                    now.getProblem());
        }
    }

    @Override
    public void close() {
        if (thread != null) {
            thread.interrupt();
            Uninterruptibles.joinUninterruptibly(thread);
        }
        applier.shutdownNow();
        var _ = Uninterruptibles.awaitTerminationUninterruptibly(applier, CLOSE_TIMEOUT);
    }
}
