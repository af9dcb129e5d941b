package io.kvasir.control.service;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.proto.LeaderTrailer;
import io.kvasir.replication.Leadership;
import io.kvasir.replication.ReadIndexResult;
import io.kvasir.replication.ReplicatedLog;
import io.kvasir.runtime.time.Timers;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// A guard that lets only the leader serve calls and redirects callers on other members. As an
/// interceptor, it adds the voters' addresses to the leader's responses.
public final class LeaderGate implements ServerInterceptor {
    private final ReplicatedLog log;
    private final MemberAddresses addresses;
    private final Timers timers;
    private volatile Supplier<Optional<String>> reverted = Optional::empty;

    public LeaderGate(ReplicatedLog log, MemberAddresses addresses, Timers timers) {
        this.timers = timers;
        this.log = log;
        this.addresses = addresses;
    }

    /// @param id this member's id while it has no vote because a disk went back in time
    public void reportReverted(Supplier<Optional<String>> id) {
        reverted = id;
    }

    public boolean isLeading() {
        return log.leadership().ready();
    }

    /// The id of the leader, if known.
    public Optional<String> leader() {
        return log.leadership().leader().map(replica -> replica.node().value());
    }

    public List<String> voters() {
        return List.copyOf(addresses.all().keySet());
    }

    String voterAddresses() {
        return addresses.areReachable() ? String.join(",", addresses.all().values()) : "";
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata request, ServerCallHandler<Q, R> next) {
        return next.startCall(
                new SimpleForwardingServerCall<>(call) {
                    @Override
                    public void sendHeaders(Metadata headers) {
                        headers.put(LeaderTrailer.VOTERS, isLeading() ? voterAddresses() : "");
                        super.sendHeaders(headers);
                    }

                    @Override
                    public void close(Status status, Metadata trailers) {
                        reverted.get().ifPresent(id -> trailers.put(LeaderTrailer.REVERTED, id));
                        super.close(status, trailers);
                    }
                },
                request);
    }

    /// @throws StatusRuntimeException if this member does not believe it is the leader
    void requireLeading() {
        if (!isLeading()) {
            throw notLeading("this control plane is not the leader");
        }
    }

    /// Passes a read barrier, after which reads of the state are linearizable.
    ///
    /// @throws StatusRuntimeException if this member is not the leader
    void passReadBarrier() throws InterruptedException {
        requireLeading();
        if (timers.await(log.readBarrier()) instanceof ReadIndexResult.Failed(String reason)) {
            throw notLeading(reason);
        }
    }

    /// The error that redirects to the leader; the call had no effect. The trailer is empty if no
    /// leader is known, and names this member if it is about to lead.
    StatusRuntimeException notLeading(String reason) {
        Leadership leadership = log.leadership();
        Metadata trailers = new Metadata();
        trailers.put(
                LeaderTrailer.KEY,
                leadership
                        .leader()
                        .map(ReplicaId::node)
                        .map(node -> addresses.of(node.value()))
                        .orElse(""));
        trailers.put(LeaderTrailer.VOTERS, voterAddresses());
        return Status.FAILED_PRECONDITION.withDescription(reason).asRuntimeException(trailers);
    }
}
