package io.kvasir.cli.terminal;

import io.kvasir.model.Plural;
import java.time.Duration;
import java.util.Locale;

/// The progress of a long task, rendered as one line.
///
/// @param items processed so far
/// @param bytes of input processed so far
/// @param bytesTotal the input size; 0 if unknown
public record Progress(long items, long bytes, long bytesTotal, Duration elapsed) {
    private static final int BAR_CHARS = 30;
    private static final int PERCENT = 100;

    /// Such as `[███████···] 71% 12,345 items 3,210/s 0:04 left`.
    public String rendered() {
        String rate =
                String.format(Locale.ROOT, "%s  %,d/s", Plural.grouped(items, "item"), perSecond());
        if (bytesTotal <= 0) {
            return rate;
        }
        double part = Math.min(1.0, (double) bytes / bytesTotal);
        int full = (int) (part * BAR_CHARS);
        return "["
                + "█".repeat(full)
                + "·".repeat(BAR_CHARS - full)
                + "] "
                + (int) (part * PERCENT)
                + "%  "
                + rate
                + "  "
                + clock(left(part))
                + " left";
    }

    public long perSecond() {
        double seconds = elapsed.toNanos() / (double) Duration.ofSeconds(1).toNanos();
        return seconds <= 0 ? 0 : Math.round(items / seconds);
    }

    private Duration left(double part) {
        return part <= 0
                ? Duration.ZERO
                : Duration.ofNanos((long) (elapsed.toNanos() * (1 - part) / part));
    }

    /// Such as `0:04` or `1:02:03`.
    public static String clock(Duration time) {
        return time.toHours() > 0
                ? String.format(
                        Locale.ROOT,
                        "%d:%02d:%02d",
                        time.toHours(),
                        time.toMinutesPart(),
                        time.toSecondsPart())
                : String.format(Locale.ROOT, "%d:%02d", time.toMinutes(), time.toSecondsPart());
    }
}
