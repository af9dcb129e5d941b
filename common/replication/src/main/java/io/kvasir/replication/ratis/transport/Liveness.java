package io.kvasir.replication.ratis.transport;

import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.jspecify.annotations.Nullable;

/// A check that distinguishes a dead connection from a silent group on a live one. It pings the
/// server with an empty message of heartbeats, which involves no group and no disk.
public final class Liveness {
    private final Channel channel;

    /// The time of the first ping since the last response; null if there was none.
    private final AtomicReference<@Nullable Long> pingedNanos = new AtomicReference<>();

    Liveness(Channel channel) {
        this.channel = channel;
    }

    /// Pings the server, unless nothing has responded since the last ping. Never blocks.
    public void ping(long nowNanos) {
        if (pingedNanos.compareAndSet(null, nowNanos)) {
            // An error counts too: it comes from an older server, or ends the connection anyway.
            ClientCalls.futureUnaryCall(
                            channel.newCall(CoalescedHeartbeats.METHOD, CallOptions.DEFAULT),
                            List.of())
                    .addListener(this::responded, Runnable::run);
        }
    }

    /// Records a response of any group. On a slow link, a ping may wait behind their requests.
    public void responded() {
        if (pingedNanos.get() != null) {
            pingedNanos.set(null);
        }
    }

    /// Whether nothing has responded for this long after a ping.
    public boolean isSilent(long nowNanos, long timeoutNanos) {
        Long pinged = pingedNanos.get();
        return pinged != null && nowNanos - pinged > timeoutNanos;
    }
}
