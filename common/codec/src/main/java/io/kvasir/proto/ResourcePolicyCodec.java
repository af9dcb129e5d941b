package io.kvasir.proto;

import io.kvasir.model.table.ResourcePolicy;
import io.kvasir.model.table.ResourcePolicyChange;
import java.util.Optional;
import java.util.OptionalInt;

/// The protobuf codec for resource policies and their changes.
final class ResourcePolicyCodec {
    private ResourcePolicyCodec() {}

    static io.kvasir.proto.v1.ResourcePolicy toWire(ResourcePolicy policy) {
        return io.kvasir.proto.v1.ResourcePolicy.newBuilder()
                .setDocument(policy.document())
                .setRevision(policy.revision())
                .build();
    }

    static io.kvasir.proto.v1.ResourcePolicyChange toWire(ResourcePolicyChange change) {
        var wire = io.kvasir.proto.v1.ResourcePolicyChange.newBuilder();
        change.stream().ifPresent(wire::setStream);
        change.policy().ifPresent(policy -> wire.setPolicy(toWire(policy)));
        change.expectedRevision().ifPresent(wire::setExpectedRevision);
        return wire.build();
    }

    static Optional<ResourcePolicy> fromWire(
            boolean isPresent, io.kvasir.proto.v1.ResourcePolicy wire) {
        return isPresent
                ? Optional.of(new ResourcePolicy(wire.getDocument(), wire.getRevision()))
                : Optional.empty();
    }

    static ResourcePolicyChange fromWire(io.kvasir.proto.v1.ResourcePolicyChange wire) {
        return new ResourcePolicyChange(
                wire.hasStream() ? OptionalInt.of(wire.getStream()) : OptionalInt.empty(),
                fromWire(wire.hasPolicy(), wire.getPolicy()),
                wire.hasExpectedRevision()
                        ? Optional.of(wire.getExpectedRevision())
                        : Optional.empty());
    }
}
