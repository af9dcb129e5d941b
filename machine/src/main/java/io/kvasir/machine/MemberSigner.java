package io.kvasir.machine;

import com.google.protobuf.ByteString;
import io.kvasir.certificates.CertificateAuthority;
import io.kvasir.certificates.SigningRequests;
import io.kvasir.control.machine.Signer;
import io.kvasir.control.state.Registry;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.MachineAddresses;
import io.kvasir.proto.internal.v1.Machine;
import io.kvasir.proto.internal.v1.MemberList;
import io.kvasir.proto.internal.v1.StoredRegistry;
import io.kvasir.proto.tls.Role;
import io.kvasir.runtime.tls.PinnedKeys;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// The content and renewal time of machines' certificates.
final class MemberSigner implements Signer {
    /// The latest for each machine id: a machine presents the same certificate in every refresh.
    private final Map<String, Answer> answers = new ConcurrentHashMap<>();

    private record Answer(Question question, Optional<SigningRequests.Validity> validity) {}

    private record Question(String certificate, String authority, List<String> hosts) {
        Answer answer() {
            return new Answer(
                    this, checked(() -> SigningRequests.validity(certificate, authority, hosts)));
        }
    }

    @Override
    public void addAuthority(StoredRegistry.Builder registry) {
        SigningRequests.Keyed authority = SigningRequests.newAuthority();
        registry.addAuthorityKeys(authority.key())
                .getMembersBuilder()
                .addAuthorities(authority.document());
    }

    @Override
    public ByteString keyOf(String request) {
        return checked(() -> PinnedKeys.fingerprint(SigningRequests.keyOf(request).getEncoded()));
    }

    @Override
    public String sign(Registry registry, Machine machine, String request, Instant now) {
        MemberList members = registry.members();
        var authority =
                new SigningRequests.Keyed(
                        registry.stored().getAuthorityKeys(0), members.getAuthorities(0));
        return checked(() ->
                SigningRequests.sign(
                        authority,
                        request,
                        machine.getId(),
                        Role.MEMBER.unit(),
                        hosts(members, machine),
                        now,
                        Duration.ofSeconds(members.getCertificateSeconds())));
    }

    /// Renewal after a third leaves two thirds for an outage of the control plane.
    @Override
    public boolean isCurrent(MemberList members, Machine machine, String certificate, Instant now) {
        Instant until = now.plusSeconds(members.getCertificateSeconds() * 2 / 3);
        var asked = new Question(certificate, members.getAuthorities(0), hosts(members, machine));
        Answer answer =
                answers.compute(
                        machine.getId(),
                        (_, last) ->
                                last != null && last.question().equals(asked)
                                        ? last
                                        : asked.answer());
        return answer.validity().filter(valid -> valid.covers(now, until)).isPresent();
    }

    @Override
    public void requireHosts(List<String> hosts) {
        checked(() -> {
            SigningRequests.requireHosts(hosts);
            return hosts;
        });
    }

    private static List<String> hosts(MemberList members, Machine machine) {
        return Stream.of(
                        List.of(MachineAddresses.current(machine).getHost()),
                        CertificateAuthority.LOOPBACK,
                        members.getSharedNamesList())
                .flatMap(List::stream)
                .toList();
    }

    private static <T> T checked(Supplier<T> call) {
        try {
            return call.get();
        } catch (IllegalArgumentException e) {
            throw new InvalidArgumentException(String.valueOf(e.getMessage()));
        }
    }
}
