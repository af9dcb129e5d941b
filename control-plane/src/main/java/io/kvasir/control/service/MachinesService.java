package io.kvasir.control.service;

import com.google.protobuf.ByteString;
import io.grpc.BindableService;
import io.grpc.stub.StreamObserver;
import io.kvasir.access.user.Users;
import io.kvasir.control.log.CommandLog;
import io.kvasir.control.machine.Admissions;
import io.kvasir.control.machine.Fleet;
import io.kvasir.control.machine.JoinCallBacks;
import io.kvasir.control.machine.JoinTokens;
import io.kvasir.control.machine.ListedAdmissions;
import io.kvasir.control.machine.SharedNames;
import io.kvasir.control.machine.Signer;
import io.kvasir.control.machine.TokenCreators;
import io.kvasir.control.reconcile.ClusterTime;
import io.kvasir.control.state.Command;
import io.kvasir.control.state.Registry;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.internal.v1.AdmitRequest;
import io.kvasir.proto.internal.v1.EnrollmentGrpc;
import io.kvasir.proto.internal.v1.Machine;
import io.kvasir.proto.internal.v1.MemberList;
import io.kvasir.proto.internal.v1.MemberUpdate;
import io.kvasir.proto.internal.v1.RefreshRequest;
import io.kvasir.proto.v1.AcceptJoinSecretRequest;
import io.kvasir.proto.v1.ChangeSharedNamesRequest;
import io.kvasir.proto.v1.CreateJoinTokenRequest;
import io.kvasir.proto.v1.CreateJoinTokenResponse;
import io.kvasir.proto.v1.ListMachinesRequest;
import io.kvasir.proto.v1.MachineList;
import io.kvasir.proto.v1.MachinesGrpc;
import io.kvasir.proto.v1.RemoveMachineRequest;
import io.kvasir.proto.v1.RevokeJoinTokensRequest;
import io.kvasir.proto.v1.RotateAuthorityRequest;
import io.kvasir.proto.v1.SetSharedNamesRequest;
import io.kvasir.proto.v1.TokenCreator;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The kvasir.v1.Machines service for operators, and the kvasir.internal.v1.Enrollment service for
/// agents.
public final class MachinesService extends MachinesGrpc.MachinesImplBase {
    private static final Logger LOG = LoggerFactory.getLogger(MachinesService.class);

    private final Supplier<Fleet> fleet;
    private final LeaderGate gate;
    private final CommandLog commands;
    private final Optional<Signer> signer;
    private final JoinCallBacks callBacks = new JoinCallBacks();
    private final Optional<? extends ConfigService.Holder> holder;
    private final SecureRandom random = new SecureRandom();

    /// The last version for which each machine needed no update.
    private final Map<String, Long> applied = new ConcurrentHashMap<>();

    /// @param signer empty in a separate control plane
    /// @param holder present whenever `signer` is
    public MachinesService(
            Supplier<Fleet> fleet,
            LeaderGate gate,
            CommandLog commands,
            Optional<Signer> signer,
            Optional<? extends ConfigService.Holder> holder) {
        this.fleet = fleet;
        this.gate = gate;
        this.commands = commands;
        this.signer = signer;
        this.holder = holder;
    }

    @Override
    public void listMachines(ListMachinesRequest request, StreamObserver<MachineList> reply) {
        Calls.respond(reply, () -> list(current()));
    }

    @Override
    public void removeMachine(RemoveMachineRequest request, StreamObserver<MachineList> reply) {
        respond(reply, now -> now.removing(request.getId(), request.getImmediately()));
    }

    @Override
    public void createJoinToken(
            CreateJoinTokenRequest request, StreamObserver<CreateJoinTokenResponse> reply) {
        byte[] secret = new byte[JoinTokens.SECRET_BYTES];
        random.nextBytes(secret);
        Calls.respond(
                reply,
                () -> {
                    Fleet after = change(now -> withToken(now, secret, request));
                    return CreateJoinTokenResponse.newBuilder()
                            .setToken(JoinTokens.text(after, secret))
                            .build();
                });
    }

    private Registry withToken(Fleet now, byte[] secret, CreateJoinTokenRequest request) {
        requireCurrent(request.getCreator(), now);
        TokenCreator.Builder creator = request.getCreator().toBuilder();
        if (!now.snapshot().state().level().has(Level.CREATOR_CONTEXTS)) {
            creator.clearContext();
        }
        return JoinTokens.adding(
                now.registry(),
                users(),
                secret,
                request.getValidSeconds(),
                Optional.of(creator.build()),
                time(now));
    }

    /// The router may not have received the latest change of users yet.
    private void requireCurrent(TokenCreator creator, Fleet now) {
        if (!TokenCreators.mayCreate(creator, users(), bestTime(now))) {
            throw new RequestFailedException(
                    ErrorCode.UNAUTHENTICATED,
                    "the access key, session or permission has been revoked");
        }
    }

    private boolean acceptsSecret(Fleet now) {
        return !now.registry().members().getListed().getSecret().isEmpty()
                && !TokenCreators.hasEndedSecret(now.registry(), users(), bestTime(now));
    }

    @Override
    public void revokeJoinTokens(
            RevokeJoinTokensRequest request, StreamObserver<MachineList> reply) {
        respond(reply, now -> now.registry().revokingJoins());
    }

    @Override
    public void acceptJoinSecret(
            AcceptJoinSecretRequest request, StreamObserver<MachineList> reply) {
        respond(
                reply,
                now -> {
                    requireCurrent(request.getCreator(), now);
                    return ListedAdmissions.accepting(now, request);
                });
    }

    @Override
    public void setSharedNames(SetSharedNamesRequest request, StreamObserver<MachineList> reply) {
        List<String> names = request.getNamesList();
        changeNames(reply, names, registry -> SharedNames.replacing(registry, names));
    }

    @Override
    public void changeSharedNames(
            ChangeSharedNamesRequest request, StreamObserver<MachineList> reply) {
        List<String> add = request.getAddList();
        changeNames(
                reply,
                add,
                registry -> SharedNames.changing(registry, add, request.getRemoveList()));
    }

    private void changeNames(
            StreamObserver<MachineList> reply, List<String> added, UnaryOperator<Registry> edit) {
        Calls.respond(
                reply,
                () -> {
                    SharedNames.requireFew(added);
                    signer().requireHosts(added);
                    List<String> before = new ArrayList<>();
                    MachineList after =
                            list(
                                    change(now -> {
                                        before.addAll(
                                                now.registry().members().getSharedNamesList());
                                        return edit.apply(now.registry());
                                    }));
                    return after.toBuilder()
                            .addAllDroppedNames(
                                    SharedNames.without(before, after.getSharedNamesList()))
                            .build();
                });
    }

    @Override
    public void rotateAuthority(RotateAuthorityRequest request, StreamObserver<MachineList> reply) {
        respond(reply, now -> rotated(now.registry(), request.getFinish()));
    }

    private Registry rotated(Registry registry, boolean finish) {
        if (registry.members().getAuthoritiesCount() > 1) {
            return finish ? registry.withNextAuthority() : registry;
        }
        if (finish) {
            throw new RequestFailedException(
                    ErrorCode.PRECONDITION_FAILED,
                    "no rotation is in progress: it has finished, or a machine's removal has canceled it");
        }
        return registry.changed(signer()::addAuthority);
    }

    public BindableService enrollment() {
        return new EnrollmentGrpc.EnrollmentImplBase() {
            @Override
            public void admit(AdmitRequest request, StreamObserver<MemberUpdate> reply) {
                Calls.respond(reply, () -> audited(request));
            }

            @Override
            public void refresh(RefreshRequest request, StreamObserver<MemberUpdate> reply) {
                Calls.respond(reply, () -> refreshed(request));
            }
        };
    }

    private MemberUpdate audited(AdmitRequest request) throws InterruptedException {
        Registry registry = current().registry();
        JoinAudit audit = new JoinAudit(holder.orElseThrow().audit(), registry, request);
        try {
            MemberUpdate update = admitted(request);
            audit.admitted(
                    Admissions.withKey(
                                    update.getMembers(),
                                    signer().keyOf(request.getSigningRequest()))
                            .orElseThrow(),
                    update.getMembers());
            return update;
        } catch (RuntimeException e) {
            audit.failed(e);
            throw e;
        }
    }

    private MemberUpdate admitted(AdmitRequest request) throws InterruptedException {
        String signingRequest = request.getSigningRequest();
        Fleet after =
                change(now -> {
                    boolean isListed =
                            acceptsSecret(now)
                                    && ListedAdmissions.appliesTo(now.registry(), request);
                    if (!isListed) {
                        JoinTokens.require(now.registry(), request.getSecret(), users(), time(now));
                    }
                    signer().requireHosts(List.of(request.getAddress().getHost()));
                    ByteString key = signer().keyOf(signingRequest);
                    Registry next =
                            isListed
                                    ? ListedAdmissions.admitting(now, request, key, time(now))
                                    : Admissions.admitting(now, request, key, time(now));
                    callBacks.require(request);
                    return next;
                });
        Machine machine = member(after, signingRequest);
        LOG.info(
                "{} has joined at {}, from {}",
                machine.getId(),
                Admissions.agent(request.getAddress()),
                request.getSource());
        return MemberUpdate.newBuilder()
                .setMembers(after.registry().members())
                .setCertificate(
                        signer().sign(after.registry(), machine, signingRequest, time(after)))
                .build();
    }

    private MemberUpdate refreshed(RefreshRequest request) throws InterruptedException {
        if (request.hasSeed()) {
            seed(request);
        }
        Fleet now =
                request.hasLocation()
                        ? change(at ->
                                Admissions.locating(at, request.getId(), request.getLocation()))
                        : current();
        MemberList members = now.registry().members();
        MemberUpdate.Builder update =
                MemberUpdate.newBuilder().setLevel(now.snapshot().state().level().value());
        if (request.getVersion() != members.getVersion()) {
            update.setMembers(members);
        }
        Optional<Machine> caller = now.registry().machine(request.getId()).filter(Fleet::isMember);
        if (caller.isPresent() && knowsTime(now)) {
            if (!signer().isCurrent(members, caller.get(), request.getCertificate(), time(now))) {
                String signingRequest = request.getSigningRequest();
                update.setCertificate(
                        signer().sign(
                                        now.registry(),
                                        member(now, signingRequest),
                                        signingRequest,
                                        time(now)));
            } else {
                applied.put(request.getId(), request.getVersion());
            }
        }
        return update.build();
    }

    /// Stores the initial registry that a machine has sent. It is accepted only while the control
    /// plane has no registry, and only from the machine that is its sole voter.
    private void seed(RefreshRequest request) throws InterruptedException {
        Fleet now = fleet.get();
        if (signer.isPresent()
                && !now.registry().exists()
                && now.voters().equals(List.of(request.getId()))) {
            Calls.run(
                    commands,
                    gate,
                    new Command.ReplaceRegistry(0, new Registry(request.getSeed())));
        }
    }

    private Machine member(Fleet now, String signingRequest) {
        return Admissions.withKey(now.registry().members(), signer().keyOf(signingRequest))
                .filter(Fleet::isMember)
                .orElseThrow(() ->
                        new RequestFailedException(
                                ErrorCode.PERMISSION_DENIED, "the key is not that of a member"));
    }

    private void respond(StreamObserver<MachineList> reply, Function<Fleet, Registry> change) {
        Calls.respond(reply, () -> list(change(change)));
    }

    /// A concurrent change fails this one as `REJECTED`, which callers retry.
    private Fleet change(Function<Fleet, Registry> change) throws InterruptedException {
        Fleet before = current();
        Registry next = change.apply(before);
        if (!next.equals(before.registry())) {
            Calls.run(
                    commands, gate, new Command.ReplaceRegistry(before.registry().version(), next));
        }
        return new Fleet(next, before.snapshot(), before.voters(), before.running());
    }

    private Fleet current() throws InterruptedException {
        var _ = signer();
        gate.passReadBarrier();
        Fleet now = fleet.get();
        if (!now.registry().exists()) {
            throw new RequestFailedException(
                    ErrorCode.UNAVAILABLE,
                    "the control plane knows no machines; if it has lost its data, follow docs/DISASTER-RECOVERY.md#machines-of-kvasir-start");
        }
        return now;
    }

    private Users users() {
        return holder.orElseThrow().users();
    }

    private Signer signer() {
        return signer.orElseThrow(() ->
                new RequestFailedException(
                        ErrorCode.PRECONDITION_FAILED,
                        "this cluster has separate servers; only `kvasir start` manages machines"));
    }

    private MachineList list(Fleet now) {
        Registry registry = now.registry();
        MachineList.Builder list =
                MachineList.newBuilder()
                        .addAllSharedNames(registry.members().getSharedNamesList())
                        .addAllAuthorities(registry.members().getAuthoritiesList())
                        .addAllListedAddresses(registry.members().getListed().getAddressesList())
                        .setAcceptsSecret(acceptsSecret(now))
                        .addAllJoinTokens(JoinTokens.list(registry, users(), bestTime(now)));
        list.setTokens(list.getJoinTokensCount());
        for (Machine each : registry.machines()) {
            list.addMachines(
                    now.status(each)
                            .setUpToDate(
                                    applied.getOrDefault(each.getId(), 0L) == registry.version()));
        }
        return list.build();
    }

    /// Whether the leader knows the time well enough to judge tokens and certificates. It needs the
    /// median of the nodes' clocks, unless there are fewer than three nodes. Their median would be
    /// no more reliable than its own clock.
    private static boolean knowsTime(Fleet now) {
        return now.snapshot().state().nodes().size() < 3
                || ClusterTime.of(now.snapshot()).isPresent();
    }

    private static Instant time(Fleet now) {
        if (!knowsTime(now)) {
            throw new RequestFailedException(
                    ErrorCode.UNAVAILABLE, "the new leader does not know the cluster's time yet");
        }
        return bestTime(now);
    }

    private static Instant bestTime(Fleet now) {
        return ClusterTime.of(now.snapshot())
                .map(time -> Instant.ofEpochMilli(time.ms()))
                .orElse(now.snapshot().now());
    }
}
