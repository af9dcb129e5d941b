package io.kvasir.chaos.cluster;

import io.kvasir.model.error.InvalidArgumentException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The bounds of a one-way delay, between which each packet's is uniformly distributed.
public record DelayRange(int millisMin, int millisMax) {
    private static final Pattern TEXT = Pattern.compile("(\\d\\d?)ms-(\\d\\d?)ms");

    /// Parses a value of `--zone-delay`.
    public static DelayRange parse(String text) {
        Matcher ends = TEXT.matcher(text);
        if (ends.matches() && Integer.parseInt(ends.group(1)) <= Integer.parseInt(ends.group(2))) {
            return new DelayRange(Integer.parseInt(ends.group(1)), Integer.parseInt(ends.group(2)));
        }
        throw new InvalidArgumentException(
                "zone-delay is '" + text + "'; it must be a range such as 1ms-2ms, up to 99ms");
    }

    @Override
    public String toString() {
        return millisMin + "ms-" + millisMax + "ms";
    }
}
