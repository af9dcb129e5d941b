package io.kvasir.control.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.proto.internal.v1.RouterReport;
import io.kvasir.proto.internal.v1.Traffic;
import io.kvasir.runtime.json.Json;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TrafficHistoryTest {
    private static final Instant START = Instant.ofEpochSecond(1_000_000);

    private final TrafficHistory history = new TrafficHistory();

    @Test
    void sumsRatesAndMergesHistogramsOfRouters() {
        history.add(1, report(40, 0), START);
        history.add(1, report(40, 0), START.plusSeconds(2));
        history.add(2, report(0, 20), START.plusSeconds(3));

        assertThat(document("busy", 10))
                .contains("\"reads\":[30.0,null]", "\"p50\":[0.625,null]", "\"p99\":[2.9,null]");
        assertThat(document("idle", 10)).contains("\"reads\":[0.0,null]", "\"p50\":[null,null]");
    }

    @Test
    void keepsOneHour() {
        history.add(1, report(40, 0), START);
        assertThat(document("busy", 3599)).contains("\"reads\":[20.0,null,");
        history.add(1, report(2, 0), START.plusSeconds(3600));
        assertThat(document("busy", 3605)).contains("\"reads\":[1.0]");
    }

    private static RouterReport report(long fast, long slow) {
        return RouterReport.newBuilder()
                .setPeriodMs(2000)
                .putTraffic(
                        "busy",
                        Traffic.newBuilder()
                                .putCounts("reads", fast + slow)
                                .putLatency(1000, fast)
                                .putLatency(3000, slow)
                                .build())
                .build();
    }

    private String document(String table, int seconds) {
        Json document = json -> history.write(json, Optional.of(table), START.plusSeconds(seconds));
        return new String(document.bytes().array(), UTF_8);
    }
}
