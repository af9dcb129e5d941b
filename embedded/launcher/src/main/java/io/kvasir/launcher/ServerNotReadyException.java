package io.kvasir.launcher;

/// Thrown if a server exits as it starts, or does not become ready in time. The cause is in the
/// server's log, not in this process.
public final class ServerNotReadyException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    ServerNotReadyException(String message) {
        super(message);
    }
}
