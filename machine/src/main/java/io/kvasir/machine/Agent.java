package io.kvasir.machine;

import com.google.protobuf.ByteString;
import io.kvasir.machine.MachineSettings.Port;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.internal.v1.EnrollmentGrpc;
import io.kvasir.proto.internal.v1.Machine;
import io.kvasir.proto.internal.v1.MemberUpdate;
import io.kvasir.proto.internal.v1.RefreshRequest;
import io.kvasir.proto.internal.v1.StoredRegistry;
import io.kvasir.routing.ControlPlaneCalls;
import io.kvasir.runtime.port.CallBackPorts;
import io.kvasir.runtime.tls.MemberTls;
import io.kvasir.runtime.tls.PortConnections;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The keeper of a machine's member list and certificate (decision 53). One thread at a time calls
/// it.
///
/// The member list says which keys the machine's servers trust, and where the control planes are.
/// It comes from the control plane's leader. But a machine that was switched off for long may know
/// none of the current control planes, and may still trust a machine that has been removed. The
/// agent therefore stores the list, and can also update it from its peers. It is in one of these
/// states:
///
/// - *Starting* ([#catchUp]): before any server runs, it asks up to seven peers for their lists.
///   The machine does not start if it was removed, or if its peers run a recovered control plane
///   and its own has no leader. The peers then call it back ([Presence]).
/// - *Following the leader* ([#refresh], every second): it takes the leader's list, and a new
///   certificate whenever the leader issues one.
/// - *Without a leader*: it asks the peers again in each round, and keeps its certificate.
/// - *Removed*: the list no longer has this machine as a member, so [#self] is empty and the
///   machine stops.
///
/// Invariants:
///
/// - A list from the peers is taken only if it is newer, and if more than half of those that
///   responded have reached its version.
/// - A list from another recovery of the cluster is never taken, not even from a leader. That needs
///   an operator's command.
/// - No list replaces a newer location of a member, not even the leader's.
/// - A new list takes effect before it is stored, so a full disk does not keep a removed key
///   trusted.
/// - A certificate that is valid by this machine's clock is never replaced by one that is not.
///
/// Example: a machine starts with version 10 of the list. Three peers respond, with versions 10, 14
/// and 15. Two of the three have reached 14, so the agent takes that list, and finds the control
/// planes in it. Its first refresh then gets version 15 from their leader.
final class Agent implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Agent.class);
    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(5);

    private final MachineDirectory directory;
    private final MemberTls tls;
    private final Machine self;
    private final String signingRequest;
    private final ControlPlaneCalls leader;
    private final AgentPort port;
    private final MachineSettings settings;
    private final Sightings sightings;
    private final Presence presence;
    private Members members;
    private String certificate;

    /// The version of the current list, if that came from the leader and is stored on disk.
    /// Otherwise 0, which makes the leader send its list again at the next refresh.
    private long confirmed;

    private String loggedProblem = "";

    Agent(
            MachineDirectory directory,
            MachineSettings settings,
            MemberTls tls,
            PortConnections connections)
            throws IOException {
        this.directory = directory;
        this.settings = settings;
        this.tls = tls;
        self = directory.self();
        members = new Members(directory.members());
        signingRequest = directory.text(MachineDirectory.REQUEST);
        certificate = directory.text(MachineDirectory.CERTIFICATE);
        tls.admit(members.keys());
        tls.setOwnHost(settings.localHost());
        ByteString incarnation = CallBackPorts.newIncarnation();
        sightings = new Sightings(directory, tls);
        presence = new Presence(directory, settings, tls, sightings, incarnation);
        leader = new ControlPlaneCalls(List.of(settings.ownAgent()), tls.credentials());
        port =
                new AgentPort(
                        new InetSocketAddress(settings.bind(), settings.port(Port.AGENT)),
                        tls,
                        sightings,
                        incarnation,
                        leader,
                        connections);
    }

    Members members() {
        return members;
    }

    /// Empty once the machine has been removed.
    Optional<Machine> self() {
        return members.withKey(self.getKey());
    }

    /// Catches up with the peers before any server starts.
    ///
    /// @throws InvalidArgumentException if the machine may not run
    void catchUp() throws IOException, InterruptedException {
        Map<Peer, Members> responses = members.responses(self.getKey(), settings.seeds(), tls);
        List<Members> peers = Members.oldestFirst(responses.values());
        Optional<Members> rival = peers.stream().filter(members::isContestedBy).findAny();
        if (rival.isPresent() && !members.hasLeader(tls)) {
            throw members.conflictWith(rival.get());
        }
        follow(peers);
        if (self().isEmpty()) {
            throw new InvalidArgumentException(
                    self.getId()
                            + " was removed from its cluster; to join again, empty "
                            + directory.path());
        }
        presence.arrive(responses.keySet());
    }

    /// @return whether the leader has responded
    boolean refresh() {
        if (!sightings.members().equals(members)) {
            adopt(members);
        }
        try {
            MemberUpdate update =
                    leader.repeat(EnrollmentGrpc.getRefreshMethod(), request(), LEADER_TIMEOUT);
            Members next = new Members(update.getMembers());
            if (update.hasMembers() && !next.isRelatedTo(members)) {
                warn(
                        "The leader and this machine disagree about a recovery; see `kvasir machine recover --help`");
                return false;
            }
            if (update.hasMembers() && adopt(next)) {
                confirmed = next.version();
            }
            if (!update.getCertificate().isEmpty()) {
                install(update.getCertificate());
            } else if (confirmed != 0) {
                loggedProblem = "";
            }
            return true;
        } catch (RequestFailedException e) {
            if (loggedProblem.isEmpty()) {
                warn("No leader renews the member list and the certificate: " + e.getMessage());
            }
            follow(members.ofPeers(self.getKey(), tls));
        } catch (IOException | UncheckedIOException | CertificateException e) {
            warn("Cannot renew the certificate: " + e);
        }
        return false;
    }

    private RefreshRequest request() throws IOException {
        RefreshRequest.Builder request =
                RefreshRequest.newBuilder()
                        .setId(self.getId())
                        .setVersion(confirmed)
                        .setCertificate(certificate)
                        .setSigningRequest(signingRequest);
        self().filter(Machine::hasLocation)
                .map(Machine::getLocation)
                .ifPresent(request::setLocation);
        if (directory.has(MachineDirectory.SEED)) {
            request.setSeed(StoredRegistry.parseFrom(directory.bytes(MachineDirectory.SEED)));
        }
        return request.build();
    }

    private void follow(List<Members> peers) {
        Members next = members.updatedFrom(peers);
        if (!next.equals(members)) {
            adopt(next);
        } else if (!peers.isEmpty() && peers.getLast().version() > members.version()) {
            warn(
                    "Some members have a newer list; if no leader responds, copy the file `members` from one");
        }
    }

    /// Applies a list even if the disk is full. A removed machine keeps its files as they are.
    ///
    /// @return whether the list is stored
    private boolean adopt(Members list) {
        Members next = sightings.replace(list);
        members = next;
        confirmed = 0;
        if (self().isEmpty()) {
            return false;
        }
        tls.admit(next.keys());
        port.publish(next);
        try {
            directory.store(next.list());
            tls.material().reload();
            return true;
        } catch (IOException | UncheckedIOException e) {
            warn("Cannot store the member list: " + e);
            return false;
        }
    }

    private void install(String renewed) throws IOException, CertificateException {
        if (isValid(certificate) && !isValid(renewed)) {
            warn(
                    "Keeping the certificate, because this machine's clock differs from the cluster's");
            return;
        }
        directory.write(MachineDirectory.CERTIFICATE, renewed);
        tls.material().reload();
        certificate = renewed;
    }

    private static boolean isValid(String pem) throws CertificateException {
        var parsed =
                (X509Certificate)
                        CertificateFactory.getInstance("X.509")
                                .generateCertificate(ByteString.copyFromUtf8(pem).newInput());
        Instant now = Instant.now();
        return now.isAfter(parsed.getNotBefore().toInstant())
                && now.isBefore(parsed.getNotAfter().toInstant());
    }

    private void warn(String problem) {
        if (!problem.equals(loggedProblem)) {
            LOG.warn("{}", problem);
            loggedProblem = problem;
        }
    }

    @Override
    public void close() {
        presence.close();
        port.close();
        leader.close();
    }
}
