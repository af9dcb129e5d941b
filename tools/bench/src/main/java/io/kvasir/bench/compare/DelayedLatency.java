package io.kvasir.bench.compare;

import io.kvasir.bench.load.Window;
import io.kvasir.runtime.json.Json;
import io.kvasir.runtime.json.JsonObject;
import java.util.List;
import java.util.Locale;

/// The latency of one kind of request with a slow network and slow disks, beside its ideal.
///
/// Ideally, a write takes one round trip from the leader to a follower and one sync, because all
/// replicas sync at the same time. A strong read takes that round trip alone. A machine that is not
/// the leader adds one round trip to both.
///
/// @param rate the requests per second of all kinds
/// @param atLeader whether the client called the leader's machine
record DelayedLatency(
        String target,
        int roundTripMs,
        int syncMs,
        long rate,
        boolean isWrite,
        boolean atLeader,
        Window measured) {
    static final List<String> HEADINGS =
            List.of(
                    "target",
                    "round trip",
                    "sync",
                    "per second",
                    "request",
                    "through",
                    "ideal",
                    "p50",
                    "ratio",
                    "p99",
                    "ratio",
                    "errors");

    int idealMs() {
        return (atLeader ? 1 : 2) * roundTripMs + (isWrite ? syncMs : 0);
    }

    private double ratio(double percentile) {
        return measured.percentileMillis(percentile) / idealMs();
    }

    private String request() {
        return isWrite ? "write" : "strong read";
    }

    private String through() {
        return atLeader ? "leader" : "follower";
    }

    /// The cells under [#HEADINGS].
    List<String> cells() {
        return List.of(
                target,
                Integer.toString(roundTripMs),
                Integer.toString(syncMs),
                Long.toString(rate),
                request(),
                through(),
                Integer.toString(idealMs()),
                String.format(Locale.ROOT, "%.1f", measured.percentileMillis(50)),
                String.format(Locale.ROOT, "%.2f", ratio(50)),
                String.format(Locale.ROOT, "%.1f", measured.percentileMillis(99)),
                String.format(Locale.ROOT, "%.2f", ratio(99)),
                Long.toString(measured.errors()));
    }

    JsonObject json() {
        return Json.object()
                .put("target", target)
                .put("round_trip_ms", roundTripMs)
                .put("sync_ms", syncMs)
                .put("rate", rate)
                .put("request", request())
                .put("through", through())
                .put("ideal_ms", idealMs())
                .put("p50_ms", measured.percentileMillis(50))
                .put("p50_ratio", ratio(50))
                .put("p99_ms", measured.percentileMillis(99))
                .put("p99_ratio", ratio(99))
                .put("errors", measured.errors());
    }
}
