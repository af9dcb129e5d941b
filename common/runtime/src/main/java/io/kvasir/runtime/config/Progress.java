package io.kvasir.runtime.config;

/// The problems in a `ServerProgress` that the server has not reported itself.
public final class Progress {
    /// A running server that is expected to catch up within seconds.
    public static final String BEHIND = "has not confirmed the latest version";

    public static final String UNREACHED =
            "not reached; it keeps its earlier version until it reconnects";

    private Progress() {}
}
