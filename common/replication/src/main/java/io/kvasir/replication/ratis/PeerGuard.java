package io.kvasir.replication.ratis;

import io.kvasir.replication.LocalDisk;
import io.kvasir.replication.SnapshotProgress;
import io.kvasir.replication.ratis.convert.RatisNames;
import io.kvasir.replication.ratis.read.Promises;
import io.kvasir.replication.ratis.read.TermService;
import io.kvasir.replication.ratis.transport.AppendService;
import io.kvasir.replication.ratis.transport.CoalescedHeartbeats;
import io.kvasir.replication.ratis.transport.ExtensionFields;
import io.kvasir.replication.ratis.transport.GroupGate;
import io.kvasir.replication.ratis.transport.NonBlockingAppends;
import io.kvasir.replication.ratis.transport.PeerChannels;
import io.kvasir.replication.ratis.transport.ReportingCall;
import io.kvasir.replication.ratis.transport.VoteService;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.EnumSet;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.common.util.concurrent.MoreExecutors;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallExecutorSupplier;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;

/// An interceptor on the Raft port that rejects requests addressed to another replica. A node with
/// a replaced disk returns at the same address with a new storage id. It must not respond to votes
/// or appends for its former identity, because that would vouch for lost data; Ratis checks only
/// the group. The guard also disables Ratis's client and admin services, serializes each group's
/// append and election calls, and registers the services for coalesced heartbeats, coalesced
/// appends and term queries.
///
/// Appends that cannot block run on the network thread. Everything that may block runs on other
/// threads.
final class PeerGuard implements ServerInterceptor, GrpcServices.Customizer {
    private final ByteString self;
    private final Function<ByteString, @Nullable RatisLog> logs;
    private final GroupGate gate;
    private final PeerChannels channels;
    private final Executor calls;

    private final CoalescedHeartbeats heartbeats;
    private final AppendService appends;
    private final TermService terms;
    private final VoteService votes;
    private final LocalDisk disk;
    private final BiConsumer<RatisLog, String> onFork;

    /// @param logs the groups that have been opened completely, by id. Ratis accepts calls before
    ///   it has loaded the term and the log, and an absent group may begin to open at any moment
    /// @param server resolved on the first call
    /// @param calls the executor for calls that may block
    /// @param onFork stops a replica that a [ForkCheck] has evidence for
    PeerGuard(
            RatisConfig config,
            Function<ByteString, @Nullable RatisLog> logs,
            GroupGate gate,
            Supplier<RaftServer> server,
            Promises promises,
            PeerChannels channels,
            Executor calls,
            BiConsumer<RatisLog, String> onFork) {
        this.onFork = onFork;
        this.channels = channels;
        this.calls = calls;

        this.self = RatisNames.peer(config.self()).toByteString();
        this.logs = logs;
        this.gate = gate;
        this.heartbeats =
                new CoalescedHeartbeats(
                        request -> rejection(request) == null,
                        gate,
                        server,
                        config.electionTimeoutMin().toMillis() / 2);
        this.appends = new AppendService(this::arrived, gate);
        this.terms = new TermService(this::isAdmitted, server, promises);
        this.votes = new VoteService(server, promises::await, calls);
        this.disk = config.disk();
    }

    @Override
    public NettyServerBuilder customize(
            NettyServerBuilder builder, EnumSet<GrpcServices.Type> types) {
        return channels.serve(builder)
                .intercept(this)
                .intercept(channels.ageCheck())
                .executor(calls)
                .addService(heartbeats.definition())
                .addService(appends.definition())
                .addService(terms.definition())
                .callExecutor(new Threads());
    }

    /// @return null if the request is accepted
    private @Nullable Status rejection(RaftRpcRequestProto request) {
        Status misdirected = rejection(request.getReplyId());
        return misdirected == null
                ? rejection(ProtoUtils.toRaftGroupId(request.getRaftGroupId()))
                : misdirected;
    }

    private @Nullable Status rejection(ByteString to) {
        return to.equals(self)
                ? null
                : Status.FAILED_PRECONDITION.withDescription(
                        "for "
                                + (to.isEmpty() ? "nobody" : to.toStringUtf8())
                                + ", but this is "
                                + self.toStringUtf8());
    }

    private @Nullable Status rejection(RaftGroupId group) {
        return logs.apply(group.toByteString()) != null
                ? null
                : Status.NOT_FOUND.withDescription(group + " is not open here");
    }

    /// Passes the leader's hold on to the replica.
    ///
    /// @return the replica, if the request is admitted and can be handled without blocking
    private RaftServer.@Nullable Division arrived(AppendEntriesRequestProto request) {
        RatisLog log = log(request.getServerRequest());
        if (log == null || rejection(request.getServerRequest().getReplyId()) != null) {
            return null;
        }
        log.follow(request.getLeaderTerm(), ExtensionFields.hold(request, System.nanoTime()));
        RaftServer.Division replica = log.running();
        return replica != null
                        && NonBlockingAppends.test(replica, request)
                        && log.forks().isPlain(request)
                ? replica
                : null;
    }

    private @Nullable RatisLog log(RaftRpcRequestProto request) {
        return logs.apply(request.getRaftGroupId().getId());
    }

    private @Nullable SnapshotProgress installProgress(RaftGroupId group) {
        RatisLog log = logs.apply(group.toByteString());
        return log == null ? null : log.adapter().installProgress();
    }

    private boolean isAdmitted(TermService.TermQuery query) {
        return rejection(query.follower()) == null && rejection(query.group()) == null;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        String service = call.getMethodDescriptor().getServiceName();
        if (CoalescedHeartbeats.NAME.equals(service)
                || AppendService.NAME.equals(service)
                || TermService.NAME.equals(service)) {
            return next.startCall(new ReportingCall<>(call, disk, this::installProgress), headers);
        }
        if (!RaftServerProtocolServiceGrpc.SERVICE_NAME.equals(service)) {
            call.close(Status.PERMISSION_DENIED.withDescription("not served"), new Metadata());
            return new ServerCall.Listener<>() {};
        }
        ServerCall<Q, A> once =
                new ClosedOnce<>(new ReportingCall<>(call, disk, this::installProgress));
        Checked<Q, A> checked =
                new Checked<>(once, votes.handler(call, next).startCall(once, headers));
        return runsOnNetworkThread(call) ? new Entries<>(checked) : checked;
    }

    /// A call that ignores a second close: the service may have closed it before a message is
    /// rejected.
    static final class ClosedOnce<Q, A> extends SimpleForwardingServerCall<Q, A> {
        private final AtomicBoolean closed = new AtomicBoolean();

        ClosedOnce(ServerCall<Q, A> call) {
            super(call);
        }

        @Override
        public void close(Status status, Metadata trailers) {
            if (closed.compareAndSet(false, true)) {
                super.close(status, trailers);
            }
        }
    }

    private static final class Threads implements ServerCallExecutorSupplier {
        @Override
        public <Q, A> @Nullable Executor getExecutor(ServerCall<Q, A> call, Metadata headers) {
            return runsOnNetworkThread(call) ? Runnable::run : null;
        }
    }

    /// These calls run on the network thread, because a thread handoff costs more than most of
    /// them.
    private static boolean runsOnNetworkThread(ServerCall<?, ?> call) {
        String method = call.getMethodDescriptor().getFullMethodName();
        return method.equals(TermService.METHOD.getFullMethodName())
                || method.equals(AppendService.METHOD.getFullMethodName())
                || method.equals(
                        RaftServerProtocolServiceGrpc.getAppendEntriesMethod().getFullMethodName());
    }

    /// The listener of a leader's append stream, which handles one request at a time.
    private final class Entries<Q, A> extends ServerCall.Listener<Q> {
        private final Checked<Q, A> checked;

        /// Runs the events that may block, in order.
        private final Executor sequential = MoreExecutors.newSequentialExecutor(calls);

        Entries(Checked<Q, A> checked) {
            this.checked = checked;
        }

        /// The next message is delivered only after this one is handled.
        @Override
        public void onMessage(Q message) {
            if (!checked.tryHandle(message)) {
                sequential.execute(() -> checked.onMessage(message));
            }
        }

        @Override
        public void onHalfClose() {
            sequential.execute(checked::onHalfClose);
        }

        @Override
        public void onCancel() {
            sequential.execute(checked::onCancel);
        }

        @Override
        public void onComplete() {
            sequential.execute(checked::onComplete);
        }
    }

    private final class Checked<Q, A> extends SimpleForwardingServerCallListener<Q> {
        private final ServerCall<Q, A> call;
        private volatile boolean rejected;

        /// The group whose lock the call needs; null if it changes neither its log nor its leader.
        private volatile @Nullable RaftGroupId entered;

        Checked(ServerCall<Q, A> call, ServerCall.Listener<Q> next) {
            super(next);
            this.call = call;
        }

        /// @return false, with no effect, if the message would block or is not admitted
        boolean tryHandle(Q message) {
            RaftServer.Division replica =
                    !rejected && message instanceof AppendEntriesRequestProto request
                            ? arrived(request)
                            : null;
            return replica != null
                    && gate.tryRunExclusively(
                            replica.getMemberId().getGroupId(), () -> super.onMessage(message));
        }

        @Override
        public void onMessage(Q message) {
            RaftRpcRequestProto request = request(message);
            if (rejected) {
                return;
            }
            Status rejection = rejection(request);
            if (rejection != null) {
                reject(rejection);
                return;
            }
            entered =
                    needsGate(message) ? ProtoUtils.toRaftGroupId(request.getRaftGroupId()) : null;
            exclusively(() -> {
                RatisLog log = log(request);
                Status forked = log == null ? null : checkHistory(log, message);
                if (forked == null) {
                    super.onMessage(admitted(message));
                } else {
                    reject(forked);
                }
            });
        }

        @SuppressWarnings("unchecked") // The result has the message's type.
        private Q admitted(Q message) {
            if (!(message instanceof InstallSnapshotRequestProto notification)) {
                return message;
            }
            RatisLog log = log(notification.getServerRequest());
            return log == null ? message : (Q) log.adapter().notified(notification);
        }

        private void exclusively(Runnable next) {
            RaftGroupId group = entered;
            if (group == null) {
                next.run();
            } else if (!gate.runExclusively(group, next)) {
                reject(Status.UNAVAILABLE.withDescription(group + " is busy"));
            }
        }

        private void reject(Status status) {
            rejected = true;
            call.close(status, new Metadata());
            super.onCancel();
        }

        @Override
        public void onHalfClose() {
            if (!rejected) {
                exclusively(super::onHalfClose);
            }
        }

        @Override
        public void onCancel() {
            if (!rejected) {
                super.onCancel();
            }
        }

        @Override
        public void onComplete() {
            if (!rejected) {
                super.onComplete();
            }
        }
    }

    /// @return null if the request is accepted
    private @Nullable Status checkHistory(RatisLog log, Object message) {
        try {
            Optional<String> evidence = log.forks().evidence(message);
            evidence.ifPresent(found -> onFork.accept(log, found));
            return evidence.map(Status.FAILED_PRECONDITION::withDescription).orElse(null);
        } catch (IOException | UncheckedIOException | IllegalStateException e) {
            return Status.UNAVAILABLE.withDescription("cannot compare the logs: " + e);
        }
    }

    private static boolean needsGate(Object message) {
        return message instanceof AppendEntriesRequestProto
                || message instanceof InstallSnapshotRequestProto
                || message instanceof RequestVoteRequestProto
                || message instanceof StartLeaderElectionRequestProto;
    }

    /// @return the request header, or one without an addressee for an unknown message type
    private static RaftRpcRequestProto request(Object message) {
        return switch (message) {
            case AppendEntriesRequestProto append -> append.getServerRequest();
            case RequestVoteRequestProto vote -> vote.getServerRequest();
            case InstallSnapshotRequestProto install -> install.getServerRequest();
            case StartLeaderElectionRequestProto start -> start.getServerRequest();
            case ReadIndexRequestProto read -> read.getServerRequest();
            default -> RaftRpcRequestProto.getDefaultInstance();
        };
    }
}
