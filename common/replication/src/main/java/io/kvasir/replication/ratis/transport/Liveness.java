package io.kvasir.replication.ratis.transport;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.jspecify.annotations.Nullable;

/// A check that distinguishes a dead connection from a silent group on a live one. It pings the
/// server with an empty message of heartbeats, which involves no group and no disk.
public final class Liveness {
    /// The least wait for the first response. On a cold and busy server a TLS handshake takes
    /// seconds, and a new connection would only begin it again. Netty has the same limit.
    private static final long HANDSHAKE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Channel channel;
    private volatile boolean established;

    /// The time of the first ping since the last response; null if there was none.
    private final AtomicReference<@Nullable Long> pingedNanos = new AtomicReference<>();

    Liveness(Channel channel) {
        this.channel = channel;
    }

    /// Pings the server, unless nothing has responded since the last ping. Never blocks.
    public void ping(long nowNanos) {
        if (pingedNanos.compareAndSet(null, nowNanos)) {
            // An error counts as a response too, because the connection has then ended anyway.
            ClientCalls.futureUnaryCall(
                            channel.newCall(CoalescedHeartbeats.METHOD, CallOptions.DEFAULT),
                            List.of())
                    .addListener(this::responded, Runnable::run);
        }
    }

    /// Records a response of any group. On a slow link, a ping may wait behind their requests.
    public void responded() {
        if (!established || pingedNanos.get() != null) {
            pingedNanos.set(null);
            established = true;
        }
    }

    /// Whether nothing has responded for this long after a ping.
    public boolean isSilent(long nowNanos, long timeoutNanos) {
        long limit = established ? timeoutNanos : Math.max(timeoutNanos, HANDSHAKE_NANOS);
        Long pinged = pingedNanos.get();
        return pinged != null && nowNanos - pinged > limit;
    }
}
