package io.kvasir.client;

import java.time.Duration;
import java.util.Optional;

/// The options that all reads share. Immutable: each method returns a modified copy.
public sealed interface ReadRequest<T extends ReadRequest<T>>
        permits GetItem, Query, Scan, SearchVectors, BatchGet, ExecuteStatement {
    ReadSettings read();

    T withRead(ReadSettings settings);

    /// Makes the read linearizable; see [Consistency#STRONG].
    default T strong() {
        return consistency(Consistency.STRONG);
    }

    /// Makes the read linearizable, and includes expired items and index entries that are not
    /// deleted yet.
    default T strongWithExpired() {
        return withRead(
                new ReadSettings(Consistency.STRONG, read().session(), read().timeout(), true));
    }

    /// Sets the consistency level; eventual by default.
    default T consistency(Consistency consistency) {
        return withRead(
                new ReadSettings(
                        consistency, read().session(), read().timeout(), read().withExpired()));
    }

    /// Reads in a session, to see at least what its earlier requests wrote or read.
    default T in(Session session) {
        return withRead(
                new ReadSettings(
                        read().consistency(),
                        Optional.of(session),
                        read().timeout(),
                        read().withExpired()));
    }

    /// Overrides the client's timeout, which includes retries.
    default T timeout(Duration timeout) {
        return withRead(
                new ReadSettings(
                        read().consistency(),
                        read().session(),
                        Optional.of(timeout),
                        read().withExpired()));
    }
}
