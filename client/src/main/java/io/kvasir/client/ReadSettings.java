package io.kvasir.client;

import java.time.Duration;
import java.util.Optional;

/// The consistency, session and timeout of a read.
///
/// @param timeout empty for the client's default
/// @param withExpired whether expired items are returned until they are deleted; applies only to
///   strong reads
public record ReadSettings(
        Consistency consistency,
        Optional<Session> session,
        Optional<Duration> timeout,
        boolean withExpired) {
    static final ReadSettings DEFAULT =
            new ReadSettings(Consistency.EVENTUAL, Optional.empty(), Optional.empty());

    /// Creates the settings of a read that treats expired items as their table specifies.
    public ReadSettings(
            Consistency consistency, Optional<Session> session, Optional<Duration> timeout) {
        this(consistency, session, timeout, false);
    }
}
