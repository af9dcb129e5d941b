package io.kvasir.bench.compare;

import io.kvasir.bench.workload.StoreOperation.Freshness;
import io.kvasir.model.error.InvalidArgumentException;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The requests of `bench latency`: a share of puts, and otherwise reads of one consistency.
record RequestMix(Freshness reads, int putPercent) {
    static final RequestMix DEFAULT = new RequestMix(Freshness.STRONG, 20);
    private static final Pattern FORM = Pattern.compile("(strong|eventual):(100|\\d{1,2})");

    /// @param word such as `eventual:2`
    /// @throws InvalidArgumentException if it has another form
    static RequestMix of(String word) {
        Matcher parts = FORM.matcher(word);
        if (!parts.matches()) {
            throw new InvalidArgumentException(
                    "mix is '"
                            + word
                            + "'; it must be strong or eventual, a colon, and the percentage of"
                            + " puts from 0 to 100, such as eventual:2");
        }
        return new RequestMix(
                Freshness.valueOf(parts.group(1).toUpperCase(Locale.ROOT)),
                Integer.parseInt(parts.group(2)));
    }

    String word() {
        return reads.name().toLowerCase(Locale.ROOT) + ":" + putPercent;
    }
}
