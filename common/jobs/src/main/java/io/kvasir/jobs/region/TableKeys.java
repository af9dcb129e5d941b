package io.kvasir.jobs.region;

import com.google.protobuf.ByteString;
import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.proto.ItemCodec;
import org.jspecify.annotations.Nullable;

/// The conversion between a table's global keys and the keys without keyspace that regions
/// exchange.
record TableKeys(KeyRange all) {
    TableKeys(KeyspaceId keyspace) {
        this(GlobalKey.keyspaceRange(keyspace));
    }

    Bytes global(ByteString key) {
        return all.start().concat(ItemCodec.fromWire(key));
    }

    KeyRange global(io.kvasir.proto.v1.KeyRange range) {
        return new KeyRange(
                global(range.getStart()),
                range.getEnd().isEmpty() ? all.end() : global(range.getEnd()));
    }

    /// Both bounds of the table become empty.
    ByteString relative(@Nullable Bytes bound) {
        return bound == null || !all.contains(bound)
                ? ByteString.EMPTY
                : ItemCodec.toWire(bound.from(GlobalKey.KEYSPACE_BYTES));
    }

    io.kvasir.proto.v1.KeyRange relative(KeyRange range) {
        return io.kvasir.proto.v1.KeyRange.newBuilder()
                .setStart(relative(range.start()))
                .setEnd(relative(range.end()))
                .build();
    }
}
