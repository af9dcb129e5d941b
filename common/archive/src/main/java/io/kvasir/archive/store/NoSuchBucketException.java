package io.kvasir.archive.store;

import java.io.IOException;

/// The failure of a store whose bucket does not exist.
public final class NoSuchBucketException extends IOException {
    private static final long serialVersionUID = 1L;

    public NoSuchBucketException(String message) {
        super(message);
    }
}
