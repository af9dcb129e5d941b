package io.kvasir.control.service;

import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.stub.StreamObserver;
import io.kvasir.access.audit.AuditLog;
import io.kvasir.access.user.Users;
import io.kvasir.control.health.CheckedServer;
import io.kvasir.control.health.ConfigRollout;
import io.kvasir.control.log.CommandLog;
import io.kvasir.control.machine.JoinTokens;
import io.kvasir.control.machine.TokenCreators;
import io.kvasir.control.state.ClusterState;
import io.kvasir.control.state.Command;
import io.kvasir.control.state.HeldConfig;
import io.kvasir.control.state.Registry;
import io.kvasir.control.state.Reply;
import io.kvasir.model.cluster.ClusterId;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.internal.v1.ChangeConfigRequest;
import io.kvasir.proto.internal.v1.ClusterConfig;
import io.kvasir.proto.internal.v1.ConfigDocument;
import io.kvasir.proto.internal.v1.ConfigState;
import io.kvasir.proto.internal.v1.ConfigStoreGrpc;
import io.kvasir.proto.internal.v1.DescribeSecretsRequest;
import io.kvasir.proto.internal.v1.FetchConfigRequest;
import io.kvasir.proto.internal.v1.FetchConfigResponse;
import io.kvasir.proto.internal.v1.RestoreConfigResponse;
import io.kvasir.proto.v1.ConfigChange;
import io.kvasir.proto.v1.ListSettingsRequest;
import io.kvasir.proto.v1.ListSettingsResponse;
import io.kvasir.proto.v1.ServerProgress;
import io.kvasir.proto.v1.ServerProgress.Delay;
import io.kvasir.runtime.config.ClusterSetting;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// The kvasir.internal.v1.ConfigStore service.
public final class ConfigService extends ConfigStoreGrpc.ConfigStoreImplBase {
    /// The longest wait for the servers to confirm a change: twice the time that a router needs to
    /// fetch it and report back.
    private static final long ROLLOUT_MILLIS_MAX = 6_000;

    private static final long ROLLOUT_POLL_MILLIS = 100;

    private final Supplier<ClusterState> state;
    private final LeaderGate gate;
    private final CommandLog commands;
    private final Servers servers;
    private final AccountRecorder accounts;
    private final Optional<? extends Holder> holder;

    /// The parts of a control plane with the setting `cluster-config`.
    public interface Holder {
        /// @throws InvalidArgumentException if a control plane could not apply a value
        void checkSettings(Map<String, String> values);

        void auditRestore(HeldConfig restored);

        AuditLog audit();

        /// The users of the current state.
        Users users();
    }

    public ConfigService(
            Supplier<ClusterState> state,
            LeaderGate gate,
            CommandLog commands,
            Servers servers,
            AccountRecorder accounts,
            Optional<? extends Holder> holder) {
        this.state = state;
        this.gate = gate;
        this.commands = commands;
        this.servers = servers;
        this.accounts = accounts;
        this.holder = holder;
    }

    @Override
    public void fetchConfig(FetchConfigRequest request, StreamObserver<FetchConfigResponse> reply) {
        asLeader(
                reply,
                () -> {
                    ClusterState now = state.get();
                    var response =
                            FetchConfigResponse.newBuilder()
                                    .setRecoveredVersion(now.config().recoveredVersion());
                    response.getConfigBuilder()
                            .setCluster(
                                    now.isRecoverable()
                                            ? 0
                                            : now.id().map(ClusterId::value).orElse(0L))
                            .setSettings(
                                    since(now.config().settings(), request.getSettingsVersion()));
                    if (request.hasUsersVersion()) {
                        response.getConfigBuilder()
                                .setUsers(since(now.config().users(), request.getUsersVersion()));
                    } else {
                        response.getConfigBuilder()
                                .setUsersVersionSeen(now.config().users().getVersion());
                    }
                    ConfigDocument secrets = now.config().secrets();
                    if (!request.hasSecretsVersion()) {
                        response.getConfigBuilder().setSecretsVersionSeen(secrets.getVersion());
                    } else if (secrets.getVersion() > 0) {
                        response.getConfigBuilder()
                                .setSecrets(since(secrets, request.getSecretsVersion()));
                    }
                    return response.build();
                });
    }

    private static ConfigDocument since(ConfigDocument held, long known) {
        return held.getVersion() > known
                ? held
                : ConfigDocument.newBuilder().setVersion(held.getVersion()).build();
    }

    @Override
    public void restoreConfig(ClusterConfig copy, StreamObserver<RestoreConfigResponse> reply) {
        asLeader(
                reply,
                () -> {
                    var command =
                            new Command.RestoreConfig(
                                    new ClusterId(copy.getCluster()), HeldConfig.of(copy));
                    if (Calls.run(commands, gate, command)
                            instanceof Reply.OfConfig(HeldConfig written)) {
                        holder.orElseThrow().auditRestore(written);
                    }
                    return RestoreConfigResponse.getDefaultInstance();
                });
    }

    @Override
    public void changeConfig(ChangeConfigRequest request, StreamObserver<ConfigChange> reply) {
        asLeader(
                reply,
                () -> {
                    ConfigChange change = change(request);
                    // The routers have just confirmed the first users, so their reports are at
                    // hand.
                    if (request.hasUsers() && request.getUsers().getVersion() == 0) {
                        accounts.store();
                    }
                    return change;
                });
    }

    private ConfigChange change(ChangeConfigRequest request) throws InterruptedException {
        HeldConfig before = state.get().config();
        requireRestored(before);
        if ((request.hasUsers() || request.hasSecrets()) && !request.getDiscardCopies()) {
            (request.hasUsers() ? rollout().lostUsers(before) : rollout().lostSecrets(before))
                    .ifPresent(reason -> {
                        throw new RequestFailedException(ErrorCode.PRECONDITION_FAILED, reason);
                    });
        }
        Map<String, String> values = request.getSettings().getValuesMap();
        holder.orElseThrow().checkSettings(values);
        Registry registry = request.hasUsers() ? deleteEndedTokens() : Registry.NONE;
        HeldConfig written =
                ((Reply.OfConfig)
                                Calls.run(
                                        commands,
                                        gate,
                                        new Command.ChangeConfig(request, Instant.now())))
                        .written();
        long version = written.changedBy(request).getVersion();
        Predicate<String> keys =
                key -> values.containsKey(key) || before.settings().containsValues(key);
        return ConfigChange.newBuilder()
                .setVersion(version)
                .setRevokedTokens(ended(registry))
                .setRevokedJoinSecret(deleteEndedSecret(registry))
                .addAllServers(
                        await(() ->
                                switch (request.getDocumentCase()) {
                                    case USERS -> rollout().ofUsers(version);
                                    case SECRETS -> rollout().ofSecrets(version);
                                    case SETTINGS, DOCUMENT_NOT_SET ->
                                            rollout().ofSettings(keys, version);
                                }))
                .build();
    }

    /// Makes sure that the next change of users revives no token; see [TokenCreators].
    private Registry deleteEndedTokens() throws InterruptedException {
        Registry before = state.get().registry();
        Registry next =
                TokenCreators.withoutEnded(before, holder.orElseThrow().users(), Instant.now());
        if (!next.equals(before)) {
            Calls.run(commands, gate, new Command.ReplaceRegistry(before.version(), next));
        }
        return next;
    }

    /// Counts the unexpired tokens that the current users could not create.
    private int ended(Registry registry) {
        return (int)
                JoinTokens.valid(registry, Instant.now()).stream()
                        .filter(each ->
                                !TokenCreators.mayCreate(
                                        each.getCreator(),
                                        holder.orElseThrow().users(),
                                        Instant.now()))
                        .count();
    }

    /// Takes an ended join secret from the member list, so that machines stop offering it.
    private boolean deleteEndedSecret(Registry registry) throws InterruptedException {
        if (!TokenCreators.hasEndedSecret(registry, holder.orElseThrow().users(), Instant.now())) {
            return false;
        }
        try {
            var _ = deleteEndedTokens();
        } catch (RequestFailedException _) {
            // The change of users is committed, and the leader already rejects the secret.
        }
        return true;
    }

    /// Rejects a change while a running server has a newer copy of a document than the recovered
    /// control plane. The change would overwrite that copy before it is restored.
    private void requireRestored(HeldConfig held) {
        for (CheckedServer each : rollout().servers()) {
            ConfigState copy = each.check().getConfig();
            if (each.server().getAlive()
                    && (held.misses(held.users(), copy.getUsers().getVersion())
                            || held.misses(held.secrets(), copy.getSecrets().getVersion())
                            || held.misses(held.settings(), copy.getSettings().getVersion()))) {
                throw new RequestFailedException(
                        ErrorCode.UNAVAILABLE,
                        each.server().getId()
                                + " has not yet returned its copy of the configuration to the recovered control plane");
            }
        }
    }

    /// Waits until no server is behind, and returns their progress. The change is already
    /// committed, so a timeout is not an error, and the wait uses at most half of the call's
    /// remaining time.
    private static List<ServerProgress> await(Supplier<List<ServerProgress>> progress) {
        Deadline call = Context.current().getDeadline();
        long millis = call == null ? Long.MAX_VALUE : call.timeRemaining(TimeUnit.MILLISECONDS) / 2;
        Deadline end = Deadline.after(Math.min(millis, ROLLOUT_MILLIS_MAX), TimeUnit.MILLISECONDS);
        try {
            while (!end.isExpired()
                    && progress.get().stream().anyMatch(each -> each.getDelay() == Delay.BEHIND)) {
                Thread.sleep(ROLLOUT_POLL_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return progress.get();
    }

    @Override
    public void describeSettings(
            ListSettingsRequest request, StreamObserver<ListSettingsResponse> reply) {
        asLeader(reply, () -> describe(state.get().config().settings()));
    }

    @Override
    public void describeSecrets(
            DescribeSecretsRequest request, StreamObserver<ConfigChange> reply) {
        asLeader(
                reply,
                () -> {
                    long version = state.get().config().secrets().getVersion();
                    return ConfigChange.newBuilder()
                            .setVersion(version)
                            .addAllServers(rollout().ofSecrets(version))
                            .build();
                });
    }

    private ListSettingsResponse describe(ConfigDocument held) {
        var response = ListSettingsResponse.newBuilder();
        for (ClusterSetting each : ClusterSetting.values()) {
            var shown =
                    response.addSettingsBuilder()
                            .setKey(each.key())
                            .addAllRoles(each.roles())
                            .setNeedsRestart(each.needsRestart());
            Optional.ofNullable(held.getValuesMap().get(each.key())).ifPresent(shown::setValue);
        }
        return response.addAllServers(rollout().ofSettings(_ -> true, held.getVersion())).build();
    }

    private ConfigRollout rollout() {
        return new ConfigRollout(servers.all().toList());
    }

    private <T> void asLeader(StreamObserver<T> reply, Callable<T> call) {
        Calls.respond(
                reply,
                () -> {
                    gate.passReadBarrier();
                    if (holder.isEmpty()) {
                        throw new RequestFailedException(
                                ErrorCode.PRECONDITION_FAILED,
                                "the control planes' leader does not have the setting cluster-config");
                    }
                    return call.call();
                });
    }
}
