package io.kvasir.replication.search;

import io.kvasir.model.cluster.StorageId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.replication.GroupId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The fault that restores one server's disk from a snapshot, at most once in a trial.
///
/// It waits until every other server can know, because it has synced a later age of that disk
/// (decision 61). From then on no quorum may count the server, until it has noticed. Its owner then
/// wipes it and gives it a new storage id, and the operators remove the old one from its groups.
/// Each step happens while the server is down after a crash.
final class Revert {
    private enum Stage {
        /// The next crash takes a snapshot.
        PLANNED,
        /// The others have yet to see the disk age.
        COPIED,
        /// The next crash restores the snapshot.
        DUE,
        /// The server runs on the snapshot.
        RESTORED,
        /// The server has noticed. The next crash wipes it.
        NOTICED,
        WIPED
    }

    /// The rounds by which ages may differ without any revert.
    private static final int SKEW_ROUNDS = 2;

    private static final String AGES = "ages";

    private final Server victim;
    private final String id;
    private final List<Server> others;
    private final Path snapshot;
    private final Journal journal;
    private final Map<GroupId, Replica.State> states = new HashMap<>();
    private volatile Stage stage = Stage.PLANNED;
    private long age;

    Revert(Server victim, List<Server> servers, Trial trial) {
        this.victim = victim;
        this.id = victim.member.replica().toString();
        this.others = servers.stream().filter(each -> each != victim).toList();
        this.snapshot = trial.directory.resolve("snapshot");
        this.journal = trial.journal;
    }

    /// Whether this is the id of a disk that has gone back.
    boolean hasHit(String replica) {
        return stage.compareTo(Stage.RESTORED) >= 0 && id.equals(replica);
    }

    /// Whether the victim is about to be restored, or has yet to be wiped.
    boolean isInProgress() {
        Stage now = stage;
        return now.compareTo(Stage.DUE) >= 0 && now != Stage.WIPED;
    }

    /// Takes the next step that is possible.
    ///
    /// @param mayCopy whether to try a snapshot, if there is none
    void advance(boolean mayCopy) {
        if (!victim.isReady()) {
            return;
        }
        if (stage == Stage.COPIED && others.stream().allMatch(this::knowsBetter)) {
            stage = Stage.DUE;
        }
        if ((stage == Stage.PLANNED && mayCopy) || stage == Stage.DUE) {
            victim.crash();
        }
    }

    private boolean knowsBetter(Server witness) {
        return witness.disk
                .synced(AGES)
                .map(file -> column(file, 2).getOrDefault(id, 0L) > age + SKEW_ROUNDS)
                .orElse(false);
    }

    /// Each line of a peer has its id, the age toward it, and the age that it has announced.
    private static Map<String, Long> column(String ages, int column) {
        return ages.lines()
                .map(line -> line.split(" ", -1))
                .filter(words -> words.length == 5)
                .collect(
                        Collectors.toMap(
                                words -> words[0], words -> Long.parseLong(words[column])));
    }

    void noticed() {
        journal.event("reverts noticed", id);
        stage = Stage.NOTICED;
    }

    /// Call while a server is down.
    void crashed(Server server, Map<GroupId, AtomicReference<Replica.State>> stores)
            throws IOException {
        if (server != victim) {
            return;
        }
        switch (stage) {
            case PLANNED -> copy(stores);
            case DUE -> {
                journal.event("reverts", id + " to age " + age);
                Search.delete(victim.directory);
                copy(snapshot, victim.directory);
                stores.clear();
                states.forEach((group, state) -> stores.put(group, new AtomicReference<>(state)));
                victim.replacedDisk(victim.member.replica());
                stage = Stage.RESTORED;
            }
            case NOTICED -> {
                Search.delete(victim.directory);
                stores.clear();
                victim.replacedDisk(
                        new ReplicaId(victim.member.replica().node(), new StorageId("b")));
                stage = Stage.WIPED;
            }
            case COPIED, RESTORED, WIPED -> {}
        }
    }

    /// Takes no snapshot whose ages differ widely. A peer could not tell it from a disk that has
    /// run on without that peer, and would stop its own replicas rather than risk their entries.
    private void copy(Map<GroupId, AtomicReference<Replica.State>> stores) throws IOException {
        Path file = victim.directory.resolve(AGES);
        var ages =
                column(Files.exists(file) ? Files.readString(file) : "", 1).values().stream()
                        .mapToLong(each -> each)
                        .summaryStatistics();
        if (ages.getCount() == others.size() && ages.getMax() - ages.getMin() <= SKEW_ROUNDS) {
            journal.event("disk snapshots", id + " at age " + ages.getMax());
            copy(victim.directory, snapshot);
            stores.forEach((group, state) -> states.put(group, state.get()));
            age = ages.getMax();
            stage = Stage.COPIED;
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }
}
