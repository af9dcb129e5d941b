package io.kvasir.proto;

import io.kvasir.proto.internal.v1.ReadRequest;

/// Accessors for `ReadRequest.callers`. A position is the index of a key, or 0 for a range.
public final class ReadCallers {
    private ReadCallers() {}

    public static int positions(ReadRequest request) {
        return request.hasRange() ? 1 : request.getKeys().getKeysCount();
    }

    /// The number of callers that share the read at this position.
    public static int at(ReadRequest request, int position) {
        return request.getCallersCount() == 0 ? 1 : request.getCallers(position);
    }
}
