package io.kvasir.machine;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.kvasir.certificates.SigningRequests;
import io.kvasir.control.machine.Admissions;
import io.kvasir.control.machine.JoinTokens;
import io.kvasir.control.state.Registry;
import io.kvasir.machine.MachineSettings.Port;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.error.FailureCause;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.proto.Errors;
import io.kvasir.proto.internal.v1.AdmitRequest;
import io.kvasir.proto.internal.v1.JoinToken;
import io.kvasir.proto.internal.v1.ListedMachines;
import io.kvasir.proto.internal.v1.MachineAgentGrpc;
import io.kvasir.proto.internal.v1.MemberList;
import io.kvasir.proto.internal.v1.MemberUpdate;
import io.kvasir.routing.RoutingCore;
import io.kvasir.routing.retry.RetryRules;
import io.kvasir.runtime.lifecycle.ProcessEnd;
import io.kvasir.runtime.port.CallBackPorts;
import io.kvasir.runtime.tls.PinnedKeys;
import java.io.IOException;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The steps that make a directory a member of a new or an existing cluster. After a crash they are
/// all repeated, with the same key.
record FirstStart(MachineDirectory directory, MachineSettings settings, InstantSource clock) {
    private static final Logger LOG = LoggerFactory.getLogger(FirstStart.class);
    private static final MemberSigner SIGNER = new MemberSigner();
    private static final Duration JOIN_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(15);
    private static final Duration PAUSE = Duration.ofSeconds(1);
    private static final Duration CALL_BACK_PAUSE = Duration.ofSeconds(3);

    /// Joins the token's cluster, or creates a new cluster if there is no token. If the directory
    /// already belongs to a member, this only stores the settings.
    void run(Optional<JoinToken> token) throws IOException, InterruptedException {
        if (directory.has(MachineDirectory.MEMBERS)) {
            if (token.isPresent() && token.get().getCluster() != directory.members().getCluster()) {
                throw new InvalidArgumentException(
                        directory.path()
                                + " has the data of another cluster than the token's; start without the token to keep it, or move this directory away and start with the token");
            }
            settings.store();
        } else if (token.isPresent()) {
            join(token.get());
        } else if (directory.has(MachineDirectory.JOINING)) {
            throw new InvalidArgumentException(
                    "an earlier join did not finish; repeat it with a token or the join secret, or empty "
                            + directory.path()
                            + " to start a new cluster");
        } else {
            found(Optional.empty());
        }
    }

    private String signingRequest() throws IOException {
        settings.store();
        if (!directory.has(MachineDirectory.REQUEST)) {
            SigningRequests.Keyed made = SigningRequests.newRequest();
            directory.write(MachineDirectory.KEY, made.key());
            directory.write(MachineDirectory.REQUEST, made.document());
        }
        return directory.text(MachineDirectory.REQUEST);
    }

    /// Creates a cluster, which admits the listed machines if there are any.
    void found(Optional<ListedMachines> listed) throws IOException {
        String request = signingRequest();
        Registry seed =
                Registry.NONE.changed(first -> {
                    SIGNER.addAuthority(first);
                    MemberList.Builder members =
                            first.getMembersBuilder()
                                    .setCluster(new SecureRandom().nextLong())
                                    .setCertificateSeconds(
                                            settings.certificateLifetime().toSeconds());
                    listed.ifPresent(members::setListed);
                    Admissions.add(members, settings.address(), SIGNER.keyOf(request))
                            .setAppointment(1);
                });
        directory.write(MachineDirectory.SEED, seed.stored().toByteArray());
        directory.write(
                MachineDirectory.CERTIFICATE,
                SIGNER.sign(seed, seed.machines().getFirst(), request, clock.instant()));
        directory.store(seed.members());
    }

    private void join(JoinToken token) throws IOException, InterruptedException {
        directory.write(MachineDirectory.JOINING, "");
        directory.delete(MachineDirectory.SEED);
        MemberUpdate admitted = admissionOnceResolved(token);
        MemberList members = admitted.getMembers();
        if (members.getCluster() != token.getCluster()
                || !JoinTokens.authority(members).equals(token.getAuthority())) {
            throw new InvalidArgumentException(
                    "cannot join: the cluster or its authority is not the token's");
        }
        directory.write(MachineDirectory.CERTIFICATE, admitted.getCertificate());
        directory.store(members);
    }

    /// The leader may not resolve a new name yet, or may have cached its former address. A failed
    /// call-back to a name is therefore repeated until the caches have expired.
    private MemberUpdate admissionOnceResolved(JoinToken token)
            throws IOException, InterruptedException {
        long start = System.nanoTime();
        while (true) {
            boolean isLast =
                    !HostAddress.isName(settings.host())
                            || System.nanoTime() - start > Presence.DNS_CACHE.toNanos();
            try {
                return admissionWithCallBack(token);
            } catch (InvalidArgumentException e) {
                if (isLast || e.failureCause() != FailureCause.UNREACHABLE) {
                    throw e;
                }
                LOG.warn("Trying again, in case DNS is not up to date: {}", e.getMessage());
                Thread.sleep(CALL_BACK_PAUSE);
            }
        }
    }

    /// Draws a new incarnation, because the leader remembers its finding for each.
    private MemberUpdate admissionWithCallBack(JoinToken token)
            throws IOException, InterruptedException {
        ByteString incarnation = CallBackPorts.newIncarnation();
        List<Integer> ports =
                Stream.of(Port.CONTROL, Port.CONTROL_RAFT, Port.STORAGE, Port.RAFT, Port.AGENT)
                        .map(settings::port)
                        .toList();
        AdmitRequest.Builder request =
                AdmitRequest.newBuilder()
                        .setIncarnation(incarnation)
                        .setStoragePort(settings.port(Port.STORAGE))
                        .setSecret(token.getSecret())
                        .setAddress(settings.address())
                        .setLevel(Level.OF_BUILD.value())
                        .setSigningRequest(signingRequest());
        try (var _ = CallBackPorts.open(settings.bind(), ports, incarnation)) {
            return admission(token, request);
        }
    }

    private MemberUpdate admission(JoinToken token, AdmitRequest.Builder request)
            throws IOException, InterruptedException {
        long start = System.nanoTime();
        Deque<JoinToken.Contact> contacts = new ArrayDeque<>(token.getContactsList());
        while (!contacts.isEmpty()) {
            JoinToken.Contact contact = contacts.removeFirst();
            try {
                return ask(contact, request.setClockMs(clock.millis()).build());
            } catch (StatusRuntimeException e) {
                Optional<RequestFailure> rejection =
                        Errors.fromStatus(e)
                                .filter(failure ->
                                        !RetryRules.mayRetry(failure, RetryRules.Idempotency.SAFE));
                if (rejection.isPresent()) {
                    throw new InvalidArgumentException(
                            rejection.get().cause(), "cannot join: " + rejection.get().message());
                }
                if (System.nanoTime() - start > JOIN_TIMEOUT.toNanos()) {
                    throw new IOException(
                            "the join through "
                                    + contact.getAddress()
                                    + " did not finish; repeat the command",
                            e);
                }
                if (!isImpostor(e)) {
                    LOG.warn(
                            "Cannot join through {} yet: {}",
                            contact.getAddress(),
                            ProcessEnd.reason(e));
                    contacts.addLast(contact);
                    Thread.sleep(PAUSE);
                }
            }
        }
        throw new InvalidArgumentException(
                "cannot join: the token is of another cluster than the machines at its addresses; its secret was not sent");
    }

    private static boolean isImpostor(@Nullable Throwable failure) {
        return failure != null
                && (failure instanceof CertificateException || isImpostor(failure.getCause()));
    }

    private static MemberUpdate ask(JoinToken.Contact contact, AdmitRequest request) {
        PinnedKeys expected = new PinnedKeys();
        expected.set(List.of(contact.getKey()));
        ManagedChannel channel =
                RoutingCore.channel(
                                contact.getAddress(),
                                TlsChannelCredentials.newBuilder().trustManager(expected).build())
                        .build();
        try {
            return MachineAgentGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(ATTEMPT_TIMEOUT)
                    .join(request);
        } finally {
            channel.shutdownNow();
        }
    }
}
