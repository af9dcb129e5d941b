package io.kvasir.proto;

/// The size limits of `kvasir.v1` messages.
public final class MessageLimits {
    /// An item with its indexes, or a batch with its overhead, stays well below this.
    public static final int REQUEST_BYTES_MAX = 20 * 1024 * 1024;

    /// The default limit of gRPC clients, less space for the fields around the items.
    public static final int REPLY_BYTES_MAX = 4 * 1024 * 1024 - 64 * 1024;

    private MessageLimits() {}
}
