package io.kvasir.control.machine;

import com.google.protobuf.ByteString;
import io.kvasir.control.state.Registry;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.MachineAddresses;
import io.kvasir.proto.internal.v1.AdmitRequest;
import io.kvasir.proto.internal.v1.ListedMachines;
import io.kvasir.proto.internal.v1.Machine;
import io.kvasir.proto.v1.AcceptJoinSecretRequest;
import java.time.Instant;
import java.util.List;

/// The leader's rules for machines that join with the join secret instead of a token (decision 57).
///
/// Such a machine must have a listed address. If a member has that address under another key, the
/// new machine is that member after the loss of its disk. One change of the registry then removes
/// the member and adds its successor, so a rejected join removes nobody.
public final class ListedAdmissions {
    private static final int KEYS_REMEMBERED_MAX = 100;

    private ListedAdmissions() {}

    /// The registry that accepts the request's secret at its addresses, and no other secret.
    public static Registry accepting(Fleet fleet, AcceptJoinSecretRequest request) {
        JoinSecret secret = JoinSecret.parse(request.getSecret().toStringUtf8());
        ListedMachines next = new SharedConfiguration(secret, request.getAddressesList()).stored();

        ListedMachines present = fleet.registry().members().getListed();
        if (present.getKeysList().contains(secret.fingerprint())
                && !present.getSecret().equals(secret.text())
                && !request.getReuse()) {
            throw rejected(
                    "this join secret was revoked or replaced, and a removed machine may have it; create another with `kvasir machine secret`, or pass --reuse if every removed disk is erased");
        }
        List<ByteString> earlier =
                present.getKeysList().stream()
                        .filter(each -> !each.equals(secret.fingerprint()))
                        .limit(KEYS_REMEMBERED_MAX - 1)
                        .toList();
        ListedMachines.Builder listed = next.toBuilder().addAllKeys(earlier);
        if (fleet.snapshot().state().level().has(Level.CREATOR_CONTEXTS)) {
            listed.setCreator(request.getCreator());
        }
        return withListed(fleet.registry(), listed.build());
    }

    /// Whether a request has the password of the join secret that the cluster accepts.
    public static boolean appliesTo(Registry registry, AdmitRequest request) {
        return JoinSecret.of(registry.members())
                .filter(secret -> secret.hasPassword(request.getSecret()))
                .isPresent();
    }

    /// Like [Admissions#admitting], for a request to which these rules [apply][#appliesTo].
    public static Registry admitting(
            Fleet fleet, AdmitRequest request, ByteString key, Instant now) {
        String address = SharedConfiguration.entry(request.getAddress());
        if (!fleet.registry().members().getListed().getAddressesList().contains(address)) {
            throw rejected("the join secret admits only the listed addresses");
        }

        Registry vacated =
                fleet.machines(Fleet::isMember).stream()
                        .filter(each ->
                                SharedConfiguration.entry(MachineAddresses.current(each))
                                                .equals(address)
                                        && !each.getKey().equals(key))
                        .findAny()
                        .map(former -> without(fleet, former))
                        .orElse(fleet.registry());
        return Admissions.admitting(
                new Fleet(vacated, fleet.snapshot(), fleet.voters(), fleet.running()),
                request,
                key,
                now);
    }

    /// Removes a machine by the rules for a dead one, but keeps the secret that this revokes.
    private static Registry without(Fleet fleet, Machine former) {
        if (!Fleet.isActive(former)) {
            throw rejected(former.getId() + " has this address, and an operator is removing it");
        }
        if (!fleet.isDead(former)) {
            throw rejected(former.getId() + " has this address, and does not count as down yet");
        }
        return withListed(
                fleet.removing(former.getId(), false), fleet.registry().members().getListed());
    }

    private static Registry withListed(Registry registry, ListedMachines listed) {
        return registry.changed(next -> next.getMembersBuilder().setListed(listed));
    }

    private static RequestFailedException rejected(String reason) {
        return new RequestFailedException(ErrorCode.PRECONDITION_FAILED, reason);
    }
}
