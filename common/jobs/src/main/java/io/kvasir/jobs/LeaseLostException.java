package io.kvasir.jobs;

/// Thrown to stop a handler whose job was changed, deleted or taken over.
public final class LeaseLostException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    LeaseLostException(Job job) {
        super("the lease on job " + job + " has ended", null, false, false);
    }
}
