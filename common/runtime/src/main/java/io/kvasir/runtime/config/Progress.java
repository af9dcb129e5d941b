package io.kvasir.runtime.config;

import io.kvasir.proto.v1.ServerProgress;
import io.kvasir.proto.v1.ServerProgress.Delay;

/// The texts of the delays in a `ServerProgress`. Servers of 0.6.0 send and recognize only these,
/// so they must not change while such servers can run beside this build.
public final class Progress {
    public static final String BEHIND = "has not confirmed the latest version";
    public static final String UNREACHED =
            "not reached; it keeps its earlier version until it reconnects";
    public static final String TESTING_ARCHIVE = "is testing the archive";

    private Progress() {}

    /// Returns a server's delay, also if that server or the control plane runs 0.6.0.
    public static Delay delay(ServerProgress server) {
        if (server.getDelay() != Delay.NONE) {
            return server.getDelay();
        }
        return switch (server.getProblem()) {
            case BEHIND -> Delay.BEHIND;
            case UNREACHED -> Delay.UNREACHED;
            default -> server.getProblem().contains(TESTING_ARCHIVE) ? Delay.APPLYING : Delay.NONE;
        };
    }
}
