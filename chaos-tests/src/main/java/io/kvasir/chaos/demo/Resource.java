package io.kvasir.chaos.demo;

import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// Something that a server can leak, and the test for whether its use is level.
///
/// Use rises and falls with flushes, compactions and idle thread pools, so single samples say
/// little. The test compares the peaks of two periods that each span many such cycles.
enum Resource {
    /// The objects that survive a full collection.
    LIVE_HEAP("MB of live heap", 4),
    /// Resident memory outside the heap: RocksDB, TLS, network buffers and compiled code.
    NATIVE_MEMORY("MB outside the heap", 0),
    THREADS("threads", 0),
    /// Sockets count too.
    OPEN_FILES("open files", 0),
    DISK("MB on disk", 0);

    /// The growth that counts as noise.
    private static final double TOLERANCE = 0.15;

    private final String unit;
    private final int slack;

    /// @param slack further growth that counts as noise
    Resource(String unit, int slack) {
        this.unit = unit;
        this.slack = slack;
    }

    String unit() {
        return unit;
    }

    String show(double use) {
        return String.format(Locale.ROOT, "%.0f %s", use, unit);
    }

    /// @param peaks the highest use in each period, the first of which is the warm-up
    /// @return the growth from the second period to the last, unless it is noise
    Optional<String> growth(List<Double> peaks) {
        double warm = peaks.get(1);
        return peaks.getLast() <= warm * (1 + TOLERANCE) + slack
                ? Optional.empty()
                : Optional.of("grew from " + show(warm) + " to " + show(peaks.getLast()));
    }
}
