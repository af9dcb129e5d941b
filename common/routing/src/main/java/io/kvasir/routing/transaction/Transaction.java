package io.kvasir.routing.transaction;

import io.kvasir.model.Bytes;
import io.kvasir.routing.execute.step.StepPart;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// An atomic set of actions.
///
/// @param parts one for each action, on distinct keys
/// @param token the client request token, which makes retries idempotent
/// @param fingerprint distinguishes a retry from another request with the same token
public record Transaction(List<StepPart> parts, Optional<String> token, long fingerprint) {
    public Transaction {
        parts = List.copyOf(parts);
    }

    List<Bytes> keys() {
        List<Bytes> keys = new ArrayList<>(parts.size());
        parts.forEach(part -> keys.add(part.key()));
        return keys;
    }

    long bytes() {
        long bytes = 0;
        for (StepPart part : parts) {
            bytes += part.bytes();
        }
        return bytes;
    }
}
