package io.kvasir.client;

import com.google.protobuf.ByteString;
import io.kvasir.proto.v1.AcceptJoinSecretRequest;
import io.kvasir.proto.v1.ChangeSharedNamesRequest;
import io.kvasir.proto.v1.CreateJoinTokenRequest;
import io.kvasir.proto.v1.ListMachinesRequest;
import io.kvasir.proto.v1.MachineList;
import io.kvasir.proto.v1.MachinesGrpc;
import io.kvasir.proto.v1.RemoveMachineRequest;
import io.kvasir.proto.v1.RevokeJoinTokensRequest;
import io.kvasir.proto.v1.RotateAuthorityRequest;
import io.kvasir.proto.v1.SetSharedNamesRequest;
import java.time.Duration;
import java.util.List;

/// The administration of the machines that `kvasir start` runs. All methods throw [KvasirException]
/// on failure, and in a cluster of separate servers.
public final class MachineAdmin {
    private final BlockingCalls calls;

    MachineAdmin(BlockingCalls calls) {
        this.calls = calls;
    }

    /// Lists the machines, with the shared names and the authorities of their certificates.
    public MachineList list() {
        return calls.call(
                MachinesGrpc.getListMachinesMethod(), ListMachinesRequest.getDefaultInstance());
    }

    /// Starts a machine's removal. Fails if that would lose a last copy or a quorum.
    ///
    /// @param immediately whether a running machine is locked out before its replicas have moved
    public MachineList remove(String id, boolean immediately) {
        return calls.call(
                MachinesGrpc.getRemoveMachineMethod(),
                RemoveMachineRequest.newBuilder().setId(id).setImmediately(immediately).build());
    }

    /// Creates a token that admits machines, and so gives access to all data and secrets. It ends
    /// early if this client's access key is removed, or its session ends.
    ///
    /// @param validity from 1 second to 7 days
    public String createJoinToken(Duration validity) {
        return calls.call(
                        MachinesGrpc.getCreateJoinTokenMethod(),
                        CreateJoinTokenRequest.newBuilder()
                                .setValidSeconds(validity.toSeconds())
                                .build())
                .getToken();
    }

    /// Revokes all join tokens, and the join secret.
    public MachineList revokeJoinTokens() {
        return calls.call(
                MachinesGrpc.getRevokeJoinTokensMethod(),
                RevokeJoinTokensRequest.getDefaultInstance());
    }

    /// Makes the cluster admit empty machines that have this join secret and one of these
    /// addresses, instead of any earlier secret. The secret gives access to all data.
    ///
    /// @param addresses each `host` or `host:agentPort`
    /// @param reuse whether a secret that was revoked is accepted again
    public MachineList acceptJoinSecret(String secret, List<String> addresses, boolean reuse) {
        return calls.call(
                MachinesGrpc.getAcceptJoinSecretMethod(),
                AcceptJoinSecretRequest.newBuilder()
                        .setSecret(ByteString.copyFromUtf8(secret))
                        .addAllAddresses(addresses)
                        .setReuse(reuse)
                        .build());
    }

    /// Replaces the DNS names and addresses that all machines' certificates share.
    public MachineList setSharedNames(List<String> names) {
        return calls.call(
                MachinesGrpc.getSetSharedNamesMethod(),
                SetSharedNamesRequest.newBuilder().addAllNames(names).build());
    }

    /// Adds and removes shared names in one step, and keeps the others.
    public MachineList changeSharedNames(List<String> add, List<String> remove) {
        return calls.call(
                MachinesGrpc.getChangeSharedNamesMethod(),
                ChangeSharedNamesRequest.newBuilder().addAllAdd(add).addAllRemove(remove).build());
    }

    /// Adds a second certificate authority, or with `finish` switches to it and drops the first.
    public MachineList rotateAuthority(boolean finish) {
        return calls.call(
                MachinesGrpc.getRotateAuthorityMethod(),
                RotateAuthorityRequest.newBuilder().setFinish(finish).build());
    }
}
