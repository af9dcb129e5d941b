package io.kvasir.machine;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.kvasir.control.machine.JoinSecret;
import io.kvasir.control.machine.SharedConfiguration;
import io.kvasir.proto.internal.v1.JoinToken;
import io.kvasir.proto.internal.v1.MachineProbeGrpc;
import io.kvasir.proto.internal.v1.MachineProbeRequest;
import io.kvasir.proto.internal.v1.MachineProbeResponse;
import io.kvasir.routing.RoutingCore;
import io.kvasir.runtime.tls.PinnedKeys;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// The results of probing every listed address once, and the step that they allow an empty machine.
/// [ListedStart] explains the protocol.
///
/// @param results in the order of the list
record ProbeRound(List<Result> results) {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /// @param failure why there is no response; the response then has no state
    record Result(String address, MachineProbeResponse response, String failure) {}

    sealed interface Step {
        /// Allowed only if the round before was equal.
        record Create() implements Step {}

        /// @param token lacks only the password
        record Join(JoinToken token) implements Step {}

        record Wait(String reason) implements Step {}

        /// No listed machine has data, and this one has been a member.
        record Stop() implements Step {}
    }

    static ProbeRound run(SharedConfiguration shared) {
        var calls =
                shared.addresses().stream()
                        .map(each ->
                                CompletableFuture.supplyAsync(
                                        () -> probe(each, shared.secret()),
                                        Thread::startVirtualThread))
                        .toList();
        return new ProbeRound(calls.stream().map(CompletableFuture::join).toList());
    }

    private static Result probe(String address, JoinSecret secret) {
        PinnedKeys expected = new PinnedKeys();
        expected.set(List.of(secret.fingerprint()));
        ManagedChannel channel =
                RoutingCore.channel(
                                address,
                                TlsChannelCredentials.newBuilder()
                                        .keyManager(new ProbeKeys(secret))
                                        .trustManager(expected)
                                        .build())
                        .overrideAuthority(ProbeKeys.SERVER_NAME)
                        .build();
        try {
            return new Result(
                    address,
                    MachineProbeGrpc.newBlockingStub(channel)
                            .withDeadlineAfter(TIMEOUT)
                            .probe(MachineProbeRequest.getDefaultInstance()),
                    "");
        } catch (StatusRuntimeException e) {
            return new Result(address, MachineProbeResponse.getDefaultInstance(), failure(e));
        } finally {
            channel.shutdownNow();
        }
    }

    private static String failure(@Nullable Throwable thrown) {
        return switch (thrown) {
            case null -> "does not respond";
            case UnknownHostException _ -> "does not resolve";
            case CertificateException _ ->
                    "has another join secret, or is in a cluster that does not accept this one (see `kvasir machine accept-secret --help`)";
            default -> failure(thrown.getCause());
        };
    }

    /// @param self this machine's own response
    Step next(MachineProbeResponse self) {
        String own = (self.hasFormer() ? self.getFormer() : self.getEmpty()).getAddress();
        List<Result> members =
                results.stream().filter(each -> each.response().hasMember()).toList();
        if (!members.isEmpty()) {
            return joining(members, own);
        }
        if (self.hasFormer()) {
            return withoutMembers();
        }
        List<String> obstacles = new ArrayList<>();
        for (Result each : results) {
            obstacle(each, self).ifPresent(why -> obstacles.add(each.address() + " " + why));
        }
        if (!obstacles.isEmpty()) {
            return new Step.Wait(
                    "no member responds, and a new cluster needs all listed machines: "
                            + String.join("; ", obstacles));
        }
        String first = self.getAddresses(0);
        return first.equals(own)
                ? new Step.Create()
                : new Step.Wait("all machines are empty, so " + first + " will create the cluster");
    }

    /// A machine that does not respond may be a member, which a wiped machine must wait for.
    private Step withoutMembers() {
        List<String> silent =
                results.stream()
                        .filter(each -> !each.response().hasEmpty() && !each.response().hasFormer())
                        .map(each -> each.address() + " " + each.failure())
                        .toList();
        return silent.isEmpty()
                ? new Step.Stop()
                : new Step.Wait("no member responds: " + String.join("; ", silent));
    }

    private static Optional<String> obstacle(Result result, MachineProbeResponse self) {
        MachineProbeResponse response = result.response();
        if (response.hasFormer()) {
            return Optional.of("has been a member of a cluster, and lacks its data; see its log");
        }
        if (!response.hasEmpty()) {
            return Optional.of(result.failure());
        }
        if (!response.getAddressesList().equals(self.getAddressesList())) {
            return Optional.of(
                    "has another list, " + String.join(",", response.getAddressesList()));
        }
        if (!response.getEmpty().getAddress().equals(result.address())) {
            return Optional.of(
                    "leads to a machine that takes itself for " + response.getEmpty().getAddress());
        }
        if (result.address().equals(self.getEmpty().getAddress()) && !response.equals(self)) {
            return Optional.of("leads to another machine than this one; check --host");
        }
        return Optional.empty();
    }

    private static Step joining(List<Result> members, String self) {
        long cluster = members.getFirst().response().getMember().getCluster();
        JoinToken.Builder token = JoinToken.newBuilder().setCluster(cluster);
        for (Result each : members) {
            MachineProbeResponse.Member member = each.response().getMember();
            if (member.getCluster() != cluster) {
                return new Step.Wait(
                        "%s and %s are in different clusters; correct the list, or stop one of them"
                                .formatted(members.getFirst().address(), each.address()));
            }
            if (each.response().getAddressesList().contains(self)) {
                token.setAuthority(member.getAuthority())
                        .addContactsBuilder()
                        .setAddress(each.address())
                        .setKey(member.getKey());
            }
        }
        return token.getContactsCount() > 0
                ? new Step.Join(token.build())
                : new Step.Wait(
                        "the cluster of %s does not list %s (see `kvasir machine accept-secret --help`)"
                                .formatted(members.getFirst().address(), self));
    }
}
