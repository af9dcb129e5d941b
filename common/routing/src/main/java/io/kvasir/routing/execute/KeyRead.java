package io.kvasir.routing.execute;

import io.kvasir.model.Bytes;
import io.kvasir.proto.internal.v1.Projection;
import io.kvasir.proto.internal.v1.ReadAdmission;
import io.kvasir.routing.limit.Allowance;
import io.kvasir.routing.request.ReadOptions;
import java.util.Optional;

/// A read of one item.
///
/// @param key the global key
/// @param options shared by all reads that are sent together
/// @param admission how throughput limits apply; shared like `options`
public record KeyRead(
        Bytes key, ReadOptions options, Optional<Projection> projection, ReadAdmission admission) {
    public KeyRead(Bytes key, ReadOptions options, Optional<Projection> projection) {
        this(key, options, projection, ReadAdmission.EACH_KEY);
    }

    public KeyRead with(Allowance allowance) {
        return new KeyRead(key, options.withAllowance(allowance), projection, admission);
    }

    public KeyRead with(ReadAdmission other) {
        return new KeyRead(key, options, projection, other);
    }
}
