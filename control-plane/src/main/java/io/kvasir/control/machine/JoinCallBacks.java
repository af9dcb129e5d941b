package io.kvasir.control.machine;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.protobuf.ByteString;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.FailureCause;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.proto.internal.v1.AdmitRequest;
import io.kvasir.proto.internal.v1.MachineAddress;
import io.kvasir.runtime.port.CallBackPorts;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// The leader's call-backs to joining machines. A member that nobody can reach would be given
/// replicas and a vote, and leave their groups with two voters.
public final class JoinCallBacks {
    private static final int REMEMBERED_MAX = 1000;

    /// A call-back to a firewall lasts longer than an attempt to join, so the next attempts share
    /// it.
    private final Cache<ByteString, CompletableFuture<List<Integer>>> recent =
            CacheBuilder.newBuilder()
                    .maximumSize(REMEMBERED_MAX)
                    .expireAfterWrite(Duration.ofSeconds(30))
                    .build();

    /// Call only for a request whose secret and address have been accepted.
    ///
    /// @throws RequestFailedException if a port does not lead to the joiner
    public void require(AdmitRequest request) {

        MachineAddress at = request.getAddress();
        List<Integer> ports =
                List.of(
                        at.getControlPort(),
                        at.getControlRaftPort(),
                        request.getStoragePort(),
                        at.getRaftPort(),
                        at.getAgentPort());
        List<Integer> unreachable =
                recent.asMap()
                        .computeIfAbsent(
                                at.toByteString().concat(request.getIncarnation()),
                                _ ->
                                        CompletableFuture.supplyAsync(
                                                () ->
                                                        CallBackPorts.unreachable(
                                                                at.getHost(),
                                                                ports,
                                                                request.getIncarnation()),
                                                Thread::startVirtualThread))
                        .join();
        if (!unreachable.isEmpty()) {
            throw RequestFailure.of(
                            ErrorCode.PRECONDITION_FAILED,
                            CallBackPorts.advice("the cluster", at.getHost(), unreachable))
                    .withCause(FailureCause.UNREACHABLE)
                    .toException();
        }
    }
}
