package io.kvasir.control.console;

import com.fasterxml.jackson.core.JsonGenerator;
import io.kvasir.proto.internal.v1.RouterReport;
import io.kvasir.runtime.json.Json;
import io.kvasir.runtime.json.JsonObject;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// The request rates and latencies of the last hour, for the cluster and for up to 500 tables. Each
/// takes 26 KB. Percentiles come from the merged histograms of all routers.
final class TrafficHistory {
    private static final int SLOT_SECONDS = 5;
    private static final int SLOTS = 720;
    private static final int TABLES_MAX = 500;
    private static final List<String> SERIES =
            List.of(
                    "p50",
                    "p99",
                    "requests",
                    "reads",
                    "writes",
                    "cached",
                    "throttled",
                    "failed",
                    "rejected");
    private static final int PERCENTILES = 2;

    /// The prefix of a key in `rings` that names an operation instead of a table.
    private static final String OPERATION = ":";

    private static final int MINUTE_SLOTS = 60 / SLOT_SECONDS;

    private static final class Ring {
        private final float[][] values = new float[SERIES.size()][SLOTS];
        private long activeSlot;
    }

    private final Map<String, Ring> rings = new HashMap<>();

    /// For each position in the rings, the number of the time slot whose values it holds.
    private final long[] slots = new long[SLOTS];

    /// The reports of the open slot, by router.
    private final Map<Long, List<RouterReport>> open = new HashMap<>();

    private long openSlot;

    synchronized void add(long router, RouterReport report, Instant now) {
        advance(now);
        open.computeIfAbsent(router, _ -> new ArrayList<>()).add(report);
    }

    private void advance(Instant now) {
        long slot = now.getEpochSecond() / SLOT_SECONDS;
        if (slot != openSlot && !open.isEmpty()) {
            closeSlot();
        }
        openSlot = slot;
    }

    private void closeSlot() {
        int at = (int) (openSlot % SLOTS);
        slots[at] = openSlot;
        rings.values().removeIf(ring -> openSlot - ring.activeSlot >= SLOTS);
        rings.values()
                .forEach(ring -> Arrays.stream(ring.values).forEach(series -> series[at] = 0));
        Map<Ring, SortedMap<Long, Long>> latencies = new HashMap<>();
        for (List<RouterReport> reports : open.values()) {
            float seconds =
                    Math.max(
                            1, reports.stream().mapToLong(RouterReport::getPeriodMs).sum() / 1000f);
            for (RouterReport report : reports) {
                report.getTrafficMap()
                        .forEach((table, traffic) -> {
                            Ring ring =
                                    table.isEmpty()
                                                    || table.startsWith(OPERATION)
                                                    || rings.size() <= TABLES_MAX
                                            ? rings.computeIfAbsent(table, _ -> new Ring())
                                            : rings.get(table);
                            if (ring != null) {
                                ring.activeSlot = openSlot;
                                for (int i = PERCENTILES; i < SERIES.size(); i++) {
                                    ring.values[i][at] +=
                                            (float) traffic.getCountsOrDefault(SERIES.get(i), 0)
                                                    / seconds;
                                }
                                SortedMap<Long, Long> merged =
                                        latencies.computeIfAbsent(ring, _ -> new TreeMap<>());
                                traffic.getLatencyMap()
                                        .forEach((bound, count) ->
                                                merged.merge(bound, count, Long::sum));
                            }
                        });
            }
        }
        latencies.forEach((ring, buckets) -> {
            ring.values[0][at] = percentileMillis(buckets, 0.5);
            ring.values[1][at] = percentileMillis(buckets, 0.99);
        });
        open.clear();
    }

    /// Interpolates within a bucket, as Prometheus does. Returns 0 for an empty histogram.
    private static float percentileMillis(SortedMap<Long, Long> buckets, double quantile) {
        double rank = quantile * buckets.values().stream().mapToLong(Long::longValue).sum();
        long lower = 0;
        for (var bucket : buckets.entrySet()) {
            double count = bucket.getValue().doubleValue();
            if (count > 0 && rank <= count) {
                return (float) (lower + (bucket.getKey() - lower) * rank / count) / 1000;
            }
            rank -= count;
            lower = bucket.getKey();
        }
        return 0;
    }

    /// Each operation of the last minute, with its mean rates, and the percentiles of its worst
    /// step.
    synchronized Json operations(Instant now) {
        advance(now);
        int[] recent =
                IntStream.range(0, SLOTS)
                        .filter(at -> slots[at] >= openSlot - MINUTE_SLOTS)
                        .toArray();
        return Json.array(
                rings.entrySet().stream()
                        .filter(each ->
                                each.getKey().startsWith(OPERATION)
                                        && openSlot - each.getValue().activeSlot <= MINUTE_SLOTS)
                        .sorted(Map.Entry.comparingByKey())
                        .toList(),
                each -> {
                    JsonObject row =
                            Json.object()
                                    .put("operation", each.getKey().substring(OPERATION.length()));
                    for (int i = 0; i < SERIES.size(); i++) {
                        float[] values = each.getValue().values[i];
                        var summary =
                                Arrays.stream(recent)
                                        .mapToDouble(at -> values[at])
                                        .summaryStatistics();
                        row.put(
                                SERIES.get(i),
                                i < PERCENTILES
                                        ? Math.max(0, summary.getMax())
                                        : summary.getAverage());
                    }
                    return row;
                });
    }

    /// Writes `times` and an array for each series, with null where nothing was measured.
    ///
    /// @param table the empty string for the cluster; absent for a table without traffic
    synchronized void write(JsonGenerator json, Optional<String> table, Instant now)
            throws IOException {
        advance(now);
        Ring ring = table.map(rings::get).orElseGet(Ring::new);
        long first =
                Arrays.stream(slots)
                        .filter(slot -> slot >= openSlot - SLOTS)
                        .min()
                        .orElse(openSlot);
        json.writeStartObject();
        json.writeArrayFieldStart("times");
        for (long slot = first; slot < openSlot; slot++) {
            json.writeNumber((slot + 1) * SLOT_SECONDS * 1000);
        }
        json.writeEndArray();
        for (int i = 0; i < SERIES.size(); i++) {
            json.writeArrayFieldStart(SERIES.get(i));
            for (long slot = first; slot < openSlot; slot++) {
                int at = (int) (slot % SLOTS);
                if (slots[at] != slot || (i < PERCENTILES && ring.values[i][at] == 0)) {
                    json.writeNull();
                } else {
                    json.writeNumber(ring.values[i][at]);
                }
            }
            json.writeEndArray();
        }
        json.writeEndObject();
    }
}
