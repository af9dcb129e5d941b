package io.kvasir.engines.transfer;

import io.kvasir.model.error.InvalidArgumentException;
import java.time.Duration;

/// The concurrency and retry settings of an import.
///
/// @param concurrency the maximum number of 25-item batches in flight
/// @param timeout how long to retry a failing write
public record ImportSettings(int concurrency, Duration timeout) {
    private static final int CONCURRENCY_MAX = 1024;

    public static final ImportSettings DEFAULT = new ImportSettings(16, Duration.ofMinutes(2));

    public ImportSettings {
        if (concurrency < 1 || concurrency > CONCURRENCY_MAX) {
            throw new InvalidArgumentException(
                    "--concurrency is "
                            + concurrency
                            + "; it must be from 1 to "
                            + CONCURRENCY_MAX);
        }
    }
}
