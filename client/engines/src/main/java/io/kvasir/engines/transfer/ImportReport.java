package io.kvasir.engines.transfer;

import java.time.Duration;
import java.util.Optional;

/// The result of an import.
///
/// @param imported items, including those of a resumed run
/// @param rejected records that were not imported, each listed with its reason in the report file
/// @param elapsed the duration of this run
/// @param failure why it stopped early; empty if it finished
public record ImportReport(
        long imported, long rejected, Duration elapsed, Optional<String> failure) {}
