package io.kvasir.runtime.config;

/// The signal of a watcher of [ClusterSecrets] that it has neither applied a version nor failed to,
/// and is to be called again.
public final class StillApplyingException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public StillApplyingException(String activity) {
        super(activity, null, false, false);
    }
}
