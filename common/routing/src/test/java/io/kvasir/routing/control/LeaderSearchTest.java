package io.kvasir.routing.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.LeaderTrailer;
import io.kvasir.proto.v1.ListTablesRequest;
import io.kvasir.proto.v1.ListTablesResponse;
import io.kvasir.proto.v1.TablesGrpc;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.RoutingCore;
import io.kvasir.routing.retry.Backoff;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests of leader discovery and retries for control plane calls.
@Timeout(60)
class LeaderSearchTest {
    private static final Optional<StatusRuntimeException> LEADS = Optional.empty();

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final List<AutoCloseable> open = new ArrayList<>(List.of(timer::shutdownNow));

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : open.reversed()) {
            each.close();
        }
    }

    @Test
    void writeFollowsALeaderRedirect() {
        Member leader = new Member(_ -> LEADS);
        Member follower = new Member(_ -> follower(leader.address()));

        assertThat(request(true, follower.address())).isEqualTo("leader");
        assertThat(follower.calls).hasValue(1);
    }

    @Test
    void writeSkipsAnUnreachableAddress() throws IOException {
        Member leader = new Member(_ -> LEADS);

        assertThat(request(true, unusedAddress(), leader.address())).isEqualTo("leader");
    }

    @Test
    void retriesALeaderlessFollowerUntilItLeads() {
        Member member = new Member(call -> call < 4 ? follower("") : LEADS);

        assertThat(request(true, member.address())).isEqualTo("leader");
        assertThat(member.calls).hasValue(4);
    }

    @Test
    void retriesOnlyReadsAfterAnUnknownOutcome() {
        Member member =
                new Member(call ->
                        call == 1 || call == 2
                                ? Optional.of(Status.UNAVAILABLE.asRuntimeException())
                                : LEADS);

        assertThatThrownBy(() -> request(true, member.address()))
                .isInstanceOfSatisfying(
                        RequestFailedException.class,
                        failed -> assertThat(failed.code()).isEqualTo(ErrorCode.OUTCOME_UNKNOWN));
        assertThat(member.calls).hasValue(1);
        assertThat(request(false, member.address())).isEqualTo("leader");
        assertThat(member.calls).hasValue(3);
    }

    @Test
    void givesASlowReadMoreTimeOnceEveryAddressWasTried() {
        Member member =
                new Member(_ ->
                        Context.current().getDeadline().timeRemaining(TimeUnit.SECONDS) < 3
                                ? Optional.of(Status.DEADLINE_EXCEEDED.asRuntimeException())
                                : LEADS);

        assertThat(request(false, member.address())).isEqualTo("leader");
    }

    private String request(boolean write, String... addresses) {
        ControlPlaneClient controlPlane =
                new ControlPlaneClient(
                        List.of(addresses),
                        address -> RoutingCore.channel(address).build(),
                        new Backoff(Duration.ofMillis(1), Duration.ofMillis(10)),
                        timer,
                        new Random(1));
        open.add(controlPlane);
        return DataPlane.await(
                        controlPlane.call(
                                TablesGrpc.getListTablesMethod(),
                                ListTablesRequest.getDefaultInstance(),
                                write,
                                Deadline.after(30, TimeUnit.SECONDS)))
                .getTables(0);
    }

    private static String unusedAddress() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return "127.0.0.1:" + socket.getLocalPort();
        }
    }

    private static Optional<StatusRuntimeException> follower(String leader) {
        Metadata trailers = new Metadata();
        trailers.put(LeaderTrailer.KEY, leader);
        return Optional.of(Status.FAILED_PRECONDITION.asRuntimeException(trailers));
    }

    /// A fake control plane that responds to each call with a scripted failure, or as the leader.
    private final class Member {
        private final AtomicInteger calls = new AtomicInteger();
        private final Server server;

        /// @param failures by the number of the call, from 1 on
        Member(IntFunction<Optional<StatusRuntimeException>> failures) {
            var tables =
                    new TablesGrpc.TablesImplBase() {
                        @Override
                        public void listTables(
                                ListTablesRequest request,
                                StreamObserver<ListTablesResponse> reply) {
                            failures.apply(calls.incrementAndGet())
                                    .ifPresentOrElse(reply::onError, () -> lead(reply));
                        }
                    };
            try {
                server =
                        NettyServerBuilder.forAddress(
                                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                                .addService(tables)
                                .build()
                                .start();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            open.add(server::shutdownNow);
        }

        private static void lead(StreamObserver<ListTablesResponse> reply) {
            reply.onNext(ListTablesResponse.newBuilder().addTables("leader").build());
            reply.onCompleted();
        }

        String address() {
            return "127.0.0.1:" + server.getPort();
        }
    }
}
