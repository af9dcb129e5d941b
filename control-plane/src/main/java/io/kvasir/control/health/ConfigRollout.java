package io.kvasir.control.health;

import io.kvasir.control.state.HeldConfig;
import io.kvasir.proto.internal.v1.ConfigState;
import io.kvasir.proto.internal.v1.DocumentState;
import io.kvasir.proto.internal.v1.SelfCheck;
import io.kvasir.proto.v1.HealthProblem;
import io.kvasir.proto.v1.ServerInfo;
import io.kvasir.proto.v1.ServerProgress;
import io.kvasir.proto.v1.ServerProgress.Delay;
import io.kvasir.runtime.config.ClusterSetting;
import io.kvasir.runtime.config.Progress;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The servers' progress with the users and settings that the cluster holds. A server counts as up
/// to date only if it says so. Pure.
public record ConfigRollout(List<CheckedServer> servers) {
    private static final int NAMED_MAX = 4;

    public List<ServerProgress> ofUsers(long version) {
        return progress(Set.of("router", "control-plane"), ConfigState::getUsers, version);
    }

    public List<ServerProgress> ofSecrets(long version) {
        return progress(Set.of("router"), ConfigState::getSecrets, version);
    }

    /// Lists the servers that use one of these settings.
    public List<ServerProgress> ofSettings(Predicate<String> keys, long version) {
        Set<String> roles =
                Stream.of(ClusterSetting.values())
                        .filter(each -> keys.test(each.key()))
                        .flatMap(each -> each.roles().stream())
                        .collect(Collectors.toSet());
        return progress(roles, ConfigState::getSettings, version);
    }

    private List<ServerProgress> progress(
            Set<String> roles, Function<ConfigState, DocumentState> part, long version) {
        Map<List<String>, ServerProgress> all = new LinkedHashMap<>();
        // The last entry for a server wins, so live servers are sorted last. After a restart, a
        // router may be listed twice: once for its new stream, and once for the silent old one.
        Stream.concat(
                        sighted(),
                        servers.stream()
                                .sorted(Comparator.comparing(each -> each.server().getAlive())))
                .filter(each -> roles.contains(each.server().getRole()))
                .map(each -> progress(each, part.apply(each.check().getConfig()), version))
                .forEach(each ->
                        all.put(List.of(each.getRole(), each.getId(), each.getAddress()), each));
        return List.copyOf(all.values());
    }

    /// Returns the routers that any control plane has seen and that have not stopped cleanly,
    /// including those whose streams have ended.
    private Stream<CheckedServer> sighted() {
        return RouterSightings.expected(
                        servers.stream().flatMap(each -> each.check().getRoutersList().stream()))
                .values()
                .stream()
                .map(each ->
                        new CheckedServer(
                                ServerInfo.newBuilder()
                                        .setRole("router")
                                        .setId(each.getId())
                                        .setGrpcAddress(each.getAddress())
                                        .build(),
                                SelfCheck.getDefaultInstance()));
    }

    private static ServerProgress progress(
            CheckedServer server, DocumentState state, long version) {
        ServerProgress.Builder progress =
                ServerProgress.newBuilder()
                        .setRole(server.server().getRole())
                        .setId(server.server().getId())
                        .setAddress(server.server().getGrpcAddress());
        if (!server.server().getAlive()) {
            progress.setDelay(Delay.UNREACHED).setProblem(Progress.UNREACHED);
        } else if (!server.check().hasConfig()) {
            progress.setProblem("does not have the setting cluster-config");
        } else if (state.getVersion() < version) {
            progress.setDelay(Delay.BEHIND).setProblem(Progress.BEHIND);
        } else {
            progress.setDelay(state.getApplying() ? Delay.APPLYING : Delay.NONE)
                    .setProblem(state.getProblem());
        }
        return progress.build();
    }

    /// Returns an explanation if a recovery has lost the latest users: a node has seen a newer
    /// version of them than the recovered control plane has been given by any router.
    public Optional<String> lostUsers(HeldConfig held) {
        return servers.stream()
                .map(each -> each.check().getConfig().getUsersVersionSeen())
                .filter(seen -> held.misses(held.users(), seen))
                .max(Comparator.naturalOrder())
                .map(seen ->
                        "the recovered control plane lacks version %d of the users, and an older one may revive removed keys; start a router that has it, or choose a copy with `kvasir cluster restore-config`"
                                .formatted(seen));
    }

    /// Like [#lostUsers], for the named secrets.
    public Optional<String> lostSecrets(HeldConfig held) {
        return servers.stream()
                .map(each -> each.check().getConfig().getSecretsVersionSeen())
                .filter(seen -> held.misses(held.secrets(), seen))
                .max(Comparator.naturalOrder())
                .map(seen ->
                        "the recovered control plane lacks version %d of the cluster's secrets, such as the archive's key; start a router that has it, or run `kvasir backup setup` with its recovery file"
                                .formatted(seen));
    }

    /// Returns a warning if the latest users or settings are not in force on every running server.
    /// Servers that are down are ignored, because other checks report them.
    Optional<HealthProblem> problem(HeldConfig held) {
        List<CheckedServer> following =
                servers.stream().filter(each -> each.check().hasConfig()).toList();
        long users = held.users().getVersion();
        long settings = held.settings().getVersion();
        long secrets = held.secrets().getVersion();
        Stream<String> pending =
                Stream.of(
                                users == 0
                                        ? new ConfigRollout(following).ofUsers(0)
                                        : ofUsers(users),
                                secrets == 0 ? List.<ServerProgress>of() : ofSecrets(secrets),
                                ofSettings(held.settings()::containsValues, settings),
                                new ConfigRollout(following).ofSettings(_ -> true, settings))
                        .flatMap(List::stream)
                        .filter(each ->
                                !each.getProblem().isEmpty() && each.getDelay() != Delay.UNREACHED)
                        .map(each ->
                                each.getRole() + " " + each.getId() + ": " + each.getProblem());
        List<String> found =
                Stream.of(lostUsers(held).stream(), lostSecrets(held).stream(), pending)
                        .flatMap(each -> each)
                        .distinct()
                        .toList();
        return found.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        Warning.CONFIG_PENDING.problem(
                                found.stream()
                                        .limit(NAMED_MAX)
                                        .collect(
                                                Collectors.joining(
                                                        "; ",
                                                        "the cluster's users or settings are not in force everywhere: ",
                                                        found.size() > NAMED_MAX
                                                                ? "; and others"
                                                                : ""))));
    }
}
