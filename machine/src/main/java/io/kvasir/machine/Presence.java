package io.kvasir.machine;

import com.google.protobuf.ByteString;
import io.kvasir.machine.MachineSettings.Port;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.MachineAddresses;
import io.kvasir.proto.internal.v1.AnnounceRequest;
import io.kvasir.proto.internal.v1.AnnounceResponse;
import io.kvasir.proto.internal.v1.CallBackRequest;
import io.kvasir.proto.internal.v1.CallBackResponse;
import io.kvasir.proto.internal.v1.Location;
import io.kvasir.proto.internal.v1.Machine;
import io.kvasir.runtime.lifecycle.ProcessEnd;
import io.kvasir.runtime.port.CallBackPorts;
import io.kvasir.runtime.tls.MemberTls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The check that this process is the real member and does not run on a copy of its data directory,
/// and the loop that announces its address to the peers (decision 56).
///
/// A machine that has moved and a copy of its directory look alike: both have the key, and a new
/// address. But if the original still runs, the copy would vote a second time in its name. And if
/// the original has run since the copy was made, the copy lacks writes that the member has
/// acknowledged. To detect the first case, this machine and its peers call the member's old
/// address. To detect the second, the peers remember the directory's *age*, a counter that rises
/// while the member runs.
///
/// In a *call-back*, a peer connects to the address that this machine claims, and checks that it
/// leads to this very process. The machine is in one of these states:
///
/// - *Arriving* ([#arrive]): no server runs yet. The peers that respond call the machine back.
/// - *Unconfirmed*: no peer has responded. The servers run, because after an outage of all machines
///   one has to start first. The machine requests a call-back every second. If it is the cluster's
///   only voter, it already records its new location, which its certificate and the join tokens
///   must name.
/// - *Confirmed*: a peer has reached this process, or it is the only member. Every five seconds it
///   raises its age, announces that and its location, and learns those of the others.
///
/// Invariants:
///
/// - Only a confirmed machine raises its age, or announces a location. A copy therefore cannot
///   reach the original's age by restarting, and cannot redirect the peers to itself.
/// - An age is stored before it is announced, so no crash makes a directory look old.
/// - A move that is rejected on arrival does not store its options. If no peer has responded, they
///   are stored, but the move stays marked as unconfirmed, and a restart checks it again.
/// - The age is enforced only for a move. An old directory at the member's own address starts, and
///   its servers find out by their own, exact ages (decision 61).
///
/// Example: a directory is copied at age 700, and its machine runs until age 710. The copy starts
/// with a new `--host`. Nothing responds at the old address, but a peer has seen age 710, so the
/// copy exits. The original directory, started at that host instead, has age 710. It is confirmed,
/// and the peers connect to it there.
final class Presence implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Presence.class);
    private static final Duration PERIOD = Duration.ofSeconds(5);
    private static final Duration UNCONFIRMED_PERIOD = Duration.ofSeconds(1);
    private static final Duration ANNOUNCE_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration CALL_BACK_TIMEOUT = Duration.ofSeconds(12);
    private static final int ANNOUNCED_TO_MAX = 3;

    /// The time for which a JVM remembers a name's address.
    static final Duration DNS_CACHE = Duration.ofSeconds(30);

    private final MachineDirectory directory;
    private final MachineSettings settings;
    private final MemberTls tls;
    private final Sightings sightings;
    private final ByteString incarnation;
    private final Machine self;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Thread loop = Thread.ofPlatform().name("presence").daemon().unstarted(this::run);

    /// The age on this directory's disk. That in the sightings may be another directory's.
    private long age;

    /// Whether the directory last ran at another host, even if the peers know this one already.
    private boolean isMove;

    private boolean isConfirmed;

    private String loggedProblem = "";

    Presence(
            MachineDirectory directory,
            MachineSettings settings,
            MemberTls tls,
            Sightings sightings,
            ByteString incarnation) {
        this.directory = directory;
        this.settings = settings;
        this.tls = tls;
        this.sightings = sightings;
        this.incarnation = incarnation;
        self = directory.self();
        age = sightings.age(self.getId());
    }

    /// This machine with the newest location that is known of it.
    private Machine known() {
        return sightings.members().withKey(self.getKey()).orElse(self);
    }

    private String knownHost() {
        return MachineAddresses.current(known()).getHost();
    }

    private boolean isMoving() {
        return !knownHost().equals(settings.host());
    }

    /// Has the peers call this machine back, and then keeps announcing it. Its agent port must be
    /// open, and its other ports free.
    ///
    /// @param peers those that have just responded
    /// @throws InvalidArgumentException if this process may not act as the member
    /// @throws IOException if no peer reaches it, which a later start may find repaired
    void arrive(Collection<Peer> peers) throws IOException, InterruptedException {
        settings.requireRequestedIfMoved(known());
        isMove = settings.isMove() || directory.has(MachineDirectory.MOVING);
        if (isMoving() && Peer.of(known()).identify(tls, incarnation) == Peer.Responder.OTHER) {
            throw runsElsewhere(Peer.of(known()).address());
        }
        Map<Peer, CallBackResponse> findings = callBackAllPorts(peers);

        if (!findings.isEmpty() && !isReached(findings)) {
            throw new IOException(unreachable(findings));
        }
        if (isMove) {
            settings.storeMove();
        }
        conclude(findings);
        loop.start();
    }

    /// A call-back that fails is repeated: once, because either machine may have had a slow moment,
    /// and for a DNS name until the peers' caches have expired.
    private Map<Peer, CallBackResponse> callBackAllPorts(Collection<Peer> peers)
            throws IOException, InterruptedException {
        List<Integer> ports =
                Stream.of(Port.CONTROL, Port.CONTROL_RAFT, Port.STORAGE, Port.RAFT)
                        .map(settings::port)
                        .toList();
        long end =
                System.nanoTime() + (HostAddress.isName(settings.host()) ? DNS_CACHE.toNanos() : 0);
        try (var _ = CallBackPorts.open(settings.bind(), ports, incarnation)) {
            for (boolean isFirst = true; ; isFirst = false) {
                boolean isLast = !isFirst && System.nanoTime() - end > 0;
                Map<Peer, CallBackResponse> findings = callBack(peers, ports);
                if (findings.isEmpty() || isReached(findings) || isLast) {
                    return findings;
                }
                warn(unreachable(findings));
                Thread.sleep(UNCONFIRMED_PERIOD);
            }
        }
    }

    /// @throws InvalidArgumentException if a peer finds that this is a copy
    private Map<Peer, CallBackResponse> callBack(Collection<Peer> peers, List<Integer> ports) {
        CallBackRequest request =
                CallBackRequest.newBuilder()
                        .setHost(settings.host())
                        .setIncarnation(incarnation)
                        .addAllPorts(ports)
                        .build();
        Map<Peer, CallBackResponse> findings =
                Peer.callAll(peers, tls, CALL_BACK_TIMEOUT, agent -> agent.callBack(request));
        for (CallBackResponse each : findings.values()) {
            if (!each.getOtherProcess().isEmpty()) {
                throw runsElsewhere(each.getOtherProcess());
            }
            sightings.addAges(each.getAges());
        }
        if ((isMove || isMoving()) && sightings.age(self.getId()) > age) {
            throw new InvalidArgumentException(
                    "%s is an old copy: %s has run since, at %s. Start that machine's own directory. If it is lost, run `kvasir machine remove %2$s` on a member, and join this machine as a new one"
                            .formatted(directory.path(), self.getId(), knownHost()));
        }
        return findings;
    }

    private static boolean isReached(Map<Peer, CallBackResponse> findings) {
        return findings.values().stream().anyMatch(each -> each.getUnreachableCount() == 0);
    }

    private String unreachable(Map<Peer, CallBackResponse> findings) {
        var first = findings.entrySet().iterator().next();
        return CallBackPorts.advice(
                "the member at " + first.getKey().address(),
                settings.host(),
                first.getValue().getUnreachableList());
    }

    private InvalidArgumentException runsElsewhere(String address) {
        return new InvalidArgumentException(
                "%s already runs at %s, so %s is a copy of its directory. To add this machine to the cluster, join it with a token and another --data directory"
                        .formatted(self.getId(), address, directory.path()));
    }

    private void conclude(Map<Peer, CallBackResponse> findings) {
        List<Machine> own = List.of(known());
        if (isReached(findings) || sightings.members().current().equals(own)) {
            confirm(findings.keySet());
        } else if (!findings.isEmpty()) {
            warn(unreachable(findings));
        } else if (sightings.members().controlPlanes().equals(own)) {
            relocate();
        } else if (isMoving()) {
            warn(
                    "No member responds to confirm the move; if the others have moved too, pass one of their new addresses as --seeds");
        }
    }

    private void relocate() {
        if (isMoving()) {
            LOG.info("{} has moved from {} to {}", self.getId(), knownHost(), settings.host());
            Location moved =
                    Location.newBuilder()
                            .setHost(settings.host())
                            .setMoves(known().getLocation().getMoves() + 1)
                            .build();
            sightings.addLocations(Map.of(self.getId(), moved));
        }
    }

    private void confirm(Collection<Peer> witnesses) {
        relocate();
        isConfirmed = true;
        grow();
        announce(witnesses);
    }

    /// On a full disk, the directory keeps its age.
    private void grow() {
        long next = sightings.age(self.getId()) + 1;
        try {
            directory.write(
                    MachineDirectory.AGES,
                    sightings.ages().toBuilder().putById(self.getId(), next).build().toByteArray());
            age = next;
            sightings.addAge(self.getId(), next);
            if (directory.has(MachineDirectory.MOVING)
                    && directory.self().getLocation().equals(known().getLocation())) {
                directory.delete(MachineDirectory.MOVING);
            }
        } catch (IOException | UncheckedIOException e) {
            warn("Cannot store the directory's age: " + e);
        }
    }

    /// @return the number of peers that have responded
    private int announce(Collection<Peer> peers) {
        AnnounceRequest request =
                AnnounceRequest.newBuilder().setLocation(known().getLocation()).setAge(age).build();
        Collection<AnnounceResponse> responses =
                Peer.callAll(peers, tls, ANNOUNCE_TIMEOUT, agent -> agent.announce(request))
                        .values();
        for (AnnounceResponse each : responses) {
            sightings.addLocations(each.getLocationsMap());
            sightings.addAges(each.getAges());
        }
        return responses.size();
    }

    private void run() {
        try {
            while (!closed.await(
                    (isConfirmed ? PERIOD : UNCONFIRMED_PERIOD).toMillis(),
                    TimeUnit.MILLISECONDS)) {
                if (isConfirmed) {
                    continueConfirmed();
                } else {
                    seekConfirmation();
                }
            }
        } catch (InterruptedException | RuntimeException e) {
            // A copy must not hand anything over, so this is no graceful stop.
            ProcessEnd.inDoubt("this process cannot continue as " + self.getId(), e);
        }
    }

    private void continueConfirmed() {
        if (isMoving() && sightings.members().withKey(self.getKey()).isPresent()) {
            throw new InvalidArgumentException(
                    "a copy of its directory has moved to " + knownHost() + ", and replaced it");
        }
        grow();
        List<Peer> peers = sightings.members().somePeers(self.getKey(), ANNOUNCED_TO_MAX);
        if (announce(peers) < peers.size()) {
            announce(sightings.members().atSeeds(self.getKey(), settings.seeds()));
        }
    }

    private void seekConfirmation() {
        Map<Peer, Members> lists =
                sightings.members().responses(self.getKey(), settings.seeds(), tls);
        lists.values().forEach(each -> sightings.addLocations(each.locations()));
        settings.requireRequestedIfMoved(known());
        conclude(callBack(lists.keySet(), List.of()));
    }

    private void warn(String problem) {
        if (!problem.equals(loggedProblem)) {
            LOG.warn("{}", problem);
            loggedProblem = problem;
        }
    }

    /// The loop is stopped by a latch, because an interrupt would close a file in the middle of a
    /// write.
    @Override
    public void close() {
        closed.countDown();
        try {
            loop.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
