package io.kvasir.router.dynamodb.operation;

/// The treatment of a request that is signed for another region of a global table.
public enum Forwarding {
    /// The request is executed in this region.
    NONE,
    /// The request reads a replica's own settings, and is forwarded.
    READ,
    /// Like `READ`, but this region responds if the other one fails. An application that has failed
    /// over may still sign for the region that is down.
    READ_WITH_FALLBACK,
    /// The request changes a replica's own settings, and is forwarded.
    WRITE,
    /// Like `WRITE`, for a setting that is regional in strongly consistent tables too. Their
    /// regions share tags and policy, but each has its own recovery and deletion protection.
    WRITE_ALWAYS_REGIONAL;

    public boolean isRead() {
        return this == READ || this == READ_WITH_FALLBACK;
    }
}
