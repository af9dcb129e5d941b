package io.kvasir.control.app;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.kvasir.control.console.ApiResponse;
import io.kvasir.control.console.Console;
import io.kvasir.control.console.TableFilter;
import io.kvasir.control.log.ControlStateMachine;
import io.kvasir.control.log.StateSource;
import io.kvasir.model.cluster.ClusterId;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.proto.internal.v1.ControlPeersGrpc;
import io.kvasir.proto.internal.v1.IdentifyRequest;
import io.kvasir.proto.internal.v1.IdentifyResponse;
import io.kvasir.proto.internal.v1.PullStateChunk;
import io.kvasir.proto.internal.v1.PullStateRequest;
import io.kvasir.proto.internal.v1.ShowConsoleRequest;
import io.kvasir.proto.internal.v1.ShowConsoleResponse;
import io.kvasir.proto.v1.TlsStatus;
import io.kvasir.replication.Member;
import io.kvasir.replication.ReplicaStatus;
import io.kvasir.runtime.diagnostics.InspectionService;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// The kvasir.internal.v1.ControlPeers service, which gives other control planes this member's
/// identity, snapshots and console documents.
final class PeersService extends ControlPeersGrpc.ControlPeersImplBase {
    private static final int CHUNK_BYTES = 256 << 10;

    private final ReplicaId self;
    private final DeferredLog log;
    private final ControlStateMachine stateMachine;
    private final Console console;
    private final BooleanSupplier stored;
    private final BooleanSupplier isOut;
    private final Supplier<TlsStatus> tls;
    private final InspectionService own;
    private final boolean holdsLevel;
    private final PeerDirectory directory;
    private volatile List<Member> initialMembers = List.of();

    /// @param stored whether this member has a stored group; its log knows the members only once
    ///   open
    /// @param isOut whether it has no vote because a disk went back in time
    PeersService(
            ReplicaId self,
            DeferredLog log,
            ControlStateMachine stateMachine,
            Console console,
            BooleanSupplier stored,
            Supplier<TlsStatus> tls,
            InspectionService own,
            boolean holdsLevel,
            PeerDirectory directory,
            BooleanSupplier isOut) {
        this.isOut = isOut;
        this.directory = directory;
        this.holdsLevel = holdsLevel;
        this.own = own;
        this.self = self;
        this.log = log;
        this.stateMachine = stateMachine;
        this.console = console;
        this.stored = stored;
        this.tls = tls;
    }

    /// Records the initial members, which the log reports only once there is a leader.
    void formedWith(List<Member> members) {
        initialMembers = members;
    }

    /// Fails until the members are known: otherwise peers would conclude that there is no group and
    /// form a second one.
    @Override
    public void identify(IdentifyRequest request, StreamObserver<IdentifyResponse> reply) {
        if (!log.isSet()
                && initialMembers.isEmpty()
                && stored.getAsBoolean()
                && !isOut.getAsBoolean()) {
            reply.onError(
                    Status.UNAVAILABLE
                            .withDescription("the log is being opened")
                            .asRuntimeException());
            return;
        }
        directory.learn(request.getCaller());
        reply.onNext(describe());
        reply.onCompleted();
    }

    IdentifyResponse describe() {
        ReplicaStatus status = log.status();
        List<Member> known = status.members();
        IdentifyResponse.Builder response =
                IdentifyResponse.newBuilder()
                        .setId(self.node().value())
                        .setStorageId(self.storage().value())
                        .setRunning(status.role() != ReplicaStatus.Role.STOPPED)
                        .setLeading(status.leadership().ready())
                        .setTls(tls.get())
                        .setServer(own.server())
                        .setSelfCheck(own.selfCheck())
                        .setLevel(Level.OF_BUILD.value())
                        .setHoldsLevel(holdsLevel)
                        .setCluster(stateMachine.state().id().map(ClusterId::value).orElse(0L));
        for (Member member : known.isEmpty() ? initialMembers : known) {
            response.addMembers(member.replica().toString());
        }
        if (isOut.getAsBoolean()) {
            // An empty control plane that finds no members anywhere would form a second group.
            response.setReverted(true)
                    .setRunning(false)
                    .setLeading(false)
                    .clearMembers()
                    .addMembers(self.toString());
        }
        directory.configured().forEach(peer -> response.addPeers(peer.toString()));
        directory.voters().forEach(peer -> response.addVoters(peer.toString()));
        return response.build();
    }

    @Override
    public void pullState(PullStateRequest request, StreamObserver<PullStateChunk> reply) {
        long applied = stateMachine.applied().position().index();
        if (applied < request.getAppliedIndexMin()) {
            reply.onError(
                    Status.FAILED_PRECONDITION
                            .withDescription(
                                    "the applied index is "
                                            + applied
                                            + ", but the request needs at least "
                                            + request.getAppliedIndexMin())
                            .asRuntimeException());
            return;
        }
        StateSource.Copy copy = stateMachine.copy(log::membershipAt);
        ServerCallStreamObserver<PullStateChunk> stream =
                (ServerCallStreamObserver<PullStateChunk>) reply;
        Chunks chunks = new Chunks(copy, stream);
        stream.setOnCancelHandler(() -> {});
        stream.setOnReadyHandler(chunks::send);
    }

    @Override
    public void showConsole(ShowConsoleRequest request, StreamObserver<ShowConsoleResponse> reply) {
        TableFilter filter =
                request.getRestricted()
                        ? TableFilter.only(request.getTablesList())
                        : TableFilter.ALL;
        ApiResponse response =
                console.servePeer(request.getDocument(), request.getQueryMap(), filter);
        reply.onNext(
                ShowConsoleResponse.newBuilder()
                        .setStatus(response.status())
                        .setRestricted(filter.isRestricted())
                        .setJson(UnsafeByteOperations.unsafeWrap(response.json().array()))
                        .build());
        reply.onCompleted();
    }

    /// A snapshot sender that respects flow control. gRPC runs the handler on one thread at a time.
    private static final class Chunks {
        private final byte[] copy;
        private final ByteString membership;
        private final ServerCallStreamObserver<PullStateChunk> stream;
        private int sent;

        Chunks(StateSource.Copy copy, ServerCallStreamObserver<PullStateChunk> stream) {
            this.copy = copy.state().array();
            this.membership = ByteString.copyFrom(copy.membership().array());
            this.stream = stream;
        }

        void send() {
            while (stream.isReady() && sent < copy.length) {
                int size = Math.min(CHUNK_BYTES, copy.length - sent);
                stream.onNext(
                        PullStateChunk.newBuilder()
                                .setBytes(UnsafeByteOperations.unsafeWrap(copy, sent, size))
                                .setMembership(sent == 0 ? membership : ByteString.EMPTY)
                                .build());
                sent += size;
                if (sent == copy.length) {
                    stream.onCompleted();
                }
            }
        }
    }
}
