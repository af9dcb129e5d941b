package io.kvasir.cache;

import com.dynatrace.hash4j.hashing.Hashing;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.ItemOrder;
import io.kvasir.model.table.Table;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.internal.v1.CachePosition;
import io.kvasir.proto.internal.v1.ChangedKeysPosition;
import io.kvasir.proto.internal.v1.ChangedKeysRequest;
import io.kvasir.proto.internal.v1.ChangedKeysResponse;
import io.kvasir.proto.internal.v1.PartitionRef;
import io.kvasir.proto.v1.ListChangedRequest;
import io.kvasir.proto.v1.ListChangedResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The translation of one `ListChanged` request into requests to partitions, and of their responses
/// into one. Partitions with unchanged ids and epochs hold the same keys as before, so their lists
/// together are complete. Any other partition reports an incomplete list, which resets the cache.
public final class ChangeList {
    /// Keeps a response at 2 MB.
    static final int HASHES_MAX = 256 * 1024;

    private final Table table;
    private final KeyspaceId keyspace;
    private final long definition;
    private final Map<Long, ChangedKeysPosition> positions = new HashMap<>();

    /// @throws InvalidArgumentException if the index cannot be read or the position is malformed
    public ChangeList(Table table, ListChangedRequest request) {
        this.table = table;
        ItemOrder order =
                ItemOrder.of(
                        table, Optional.of(request.getIndex()).filter(name -> !name.isEmpty()));
        this.keyspace =
                order.index().filter(Index::isGlobal).map(Index::keyspace).orElse(table.keyspace());
        this.definition = definition(order, keyspace);
        CachePosition position = parse(request.getPosition());
        if (position.getDefinition() == definition) {
            position.getPartitionsList().forEach(each -> positions.put(each.getPartition(), each));
        }
    }

    private static long definition(ItemOrder order, KeyspaceId keyspace) {
        Table table = order.table();
        return Hashing.xxh3_64()
                .hashStream()
                .putString(table.id())
                .putInt(keyspace.value())
                .putInt(order.index().map(Index::number).orElse(0))
                .putString(table.expiry().name())
                .putString(table.settings().timeToLiveAttribute().orElse(""))
                .putBoolean(table.settings().returnsExpired())
                .getAsLong();
    }

    private static CachePosition parse(ByteString position) {
        try {
            return CachePosition.parseFrom(position);
        } catch (InvalidProtocolBufferException e) {
            throw new InvalidArgumentException(
                    "position is invalid; pass that of an earlier response, or none");
        }
    }

    /// The keys whose partitions must all respond.
    public KeyRange keys() {
        return GlobalKey.keyspaceRange(keyspace);
    }

    public ChangedKeysRequest request(PartitionRef partition) {
        return ChangedKeysRequest.newBuilder()
                .setPartition(partition)
                .setKeyspace(keyspace.value())
                .setAfter(
                        positions.getOrDefault(
                                partition.getId(), ChangedKeysPosition.getDefaultInstance()))
                .build();
    }

    /// @param parts may include several responses of one partition
    public ListChangedResponse response(List<ChangedKeysResponse> parts) {
        ListChangedResponse.Builder response = ListChangedResponse.newBuilder();
        Map<Long, ChangedKeysPosition> reached = new TreeMap<>();
        boolean complete =
                parts.stream().mapToLong(ChangedKeysResponse::getHashesCount).sum() <= HASHES_MAX
                        && parts.stream().allMatch(ChangedKeysResponse::getComplete);
        for (ChangedKeysResponse part : parts) {
            reached.merge(
                    part.getPosition().getPartition(), part.getPosition(), ChangeList::earlier);
            response.setExpirySeconds(
                    Math.max(response.getExpirySeconds(), part.getExpirySeconds()));
            if (complete) {
                response.addAllHashes(part.getHashesList());
            }
        }
        if (!complete) {
            response.setReset(ClusterCodec.toWire(table));
        }
        return response.setPosition(
                        CachePosition.newBuilder()
                                .setDefinition(definition)
                                .addAllPartitions(reached.values())
                                .build()
                                .toByteString())
                .build();
    }

    private static ChangedKeysPosition earlier(ChangedKeysPosition one, ChangedKeysPosition other) {
        return one.getAppliedIndex() <= other.getAppliedIndex() ? one : other;
    }
}
