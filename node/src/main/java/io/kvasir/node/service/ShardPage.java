package io.kvasir.node.service;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.partition.stream.ChangeLogReader;
import io.kvasir.node.partition.stream.ChangeRecord;
import io.kvasir.node.partition.stream.ShardSpan;
import io.kvasir.node.partition.stream.StreamedChange;
import io.kvasir.node.store.StoreReader;
import io.kvasir.node.store.StoreReader.ScanEnd;
import io.kvasir.node.store.StoreReader.Tier;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.Change;
import io.kvasir.proto.internal.v1.ChangeKind;
import io.kvasir.proto.internal.v1.ReadChangesRequest;
import io.kvasir.proto.internal.v1.ReadChangesResponse;
import java.util.Optional;

/// A page of a shard's changes, limited to the keys that a partition holds. The change log is
/// ordered by table version, so a bounded number of other shards' changes is skipped.
final class ShardPage {
    static final int CHANGES_MAX = 1000;
    static final int BYTES_MAX = 1 << 20;
    private static final int PASSED_MAX = 20_000;
    private static final long PASSED_BYTES_MAX = 8L << 20;

    private final ReadChangesRequest request;
    private final ShardSpan shard;
    private final KeyRange owned;
    private final long trimmed;
    private final boolean isBrief;
    private final int limit;
    private final int bytesMax;
    private final ReadChangesResponse.Builder response = ReadChangesResponse.newBuilder();
    private int bytes;
    private int passed;
    private long passedBytes;
    private long last;
    private boolean isCutShort;

    /// @param owned the part of the shard's key range that the partition holds
    /// @param trimmed the trim point; earlier versions are not scanned
    ShardPage(
            ReadChangesRequest request, ShardSpan shard, KeyRange owned, long trimmed, Tier tier) {
        this.request = request;
        this.shard = shard;
        this.owned = owned;
        this.trimmed = trimmed;
        this.isBrief = tier == Tier.CACHE;
        this.limit = atMost(CHANGES_MAX, request.getLimit());
        this.bytesMax = atMost(BYTES_MAX, request.getBytesMax());
    }

    private static int atMost(int max, int requested) {
        return requested <= 0 ? max : Math.min(max, requested);
    }

    /// @param complete the partition's version, up to which all changes are in the store
    /// @return empty if the tier is insufficient
    Optional<ReadChangesResponse.Builder> read(StoreReader store, Tier tier, long complete) {
        ScanEnd end =
                new ChangeLogReader(store, new KeyspaceId(request.getKeyspace()), complete)
                        .upTo(shard.isOpen() ? complete : shard.closed())
                        .scan(start(), tier, this::visit);
        if (end == ScanEnd.NOT_CACHED || (isBrief && isCutShort)) {
            return Optional.empty();
        }
        if (!response.getMore()) {
            response.setCompleteTo(isCutShort ? last : complete);
        }
        return Optional.of(response);
    }

    /// The position of the page's first change record.
    private Bytes start() {
        Bytes after = ItemCodec.fromWire(request.getAfterKey());
        long first = Math.max(trimmed, shard.opened() + 1);
        return first > request.getFrom()
                ? ChangeRecord.position(first)
                : ChangeRecord.position(
                        request.getFrom(), after.isEmpty() ? after : after.successor());
    }

    private boolean visit(Bytes key, Bytes value) {
        long version = ChangeRecord.version(key);
        if (version != last && isLongEnough()) {
            isCutShort = true;
            return false;
        }
        last = version;
        passed++;
        passedBytes += value.length();
        if (!owned.contains(ChangeRecord.globalKey(key))) {
            return true;
        }
        ChangeRecord record = ChangeRecord.decode(key, value);
        return record.streamed()
                .filter(change -> change.stream() == request.getStream())
                .map(change -> take(record, change))
                .orElse(true);
    }

    private boolean isLongEnough() {
        return isBrief
                ? passed >= Reader.BRIEF_ITEMS_MAX || passedBytes >= Reader.BRIEF_BYTES_MAX
                : passed >= PASSED_MAX || passedBytes >= PASSED_BYTES_MAX;
    }

    private boolean take(ChangeRecord record, StreamedChange change) {
        int size = change.bytes() + record.globalKey().length();
        int count = response.getChangesCount();
        if (count >= limit || (count > 0 && bytes + size > bytesMax)) {
            response.setMore(true);
            return false;
        }
        bytes += size;
        response.addChanges(toWire(record, change));
        return true;
    }

    private static Change toWire(ChangeRecord record, StreamedChange change) {
        Change.Builder wire =
                Change.newBuilder()
                        .setKey(Reader.bytes(record.globalKey()))
                        .setVersion(record.version())
                        .setKind(
                                switch (change.kind()) {
                                    case INSERT -> ChangeKind.INSERT;
                                    case MODIFY -> ChangeKind.MODIFY;
                                    case REMOVE -> ChangeKind.REMOVE;
                                })
                        .setExpired(change.expired())
                        .setKeyAttributes(Reader.bytes(change.keyAttributes()));
        change.oldImage().ifPresent(image -> wire.setOldImage(Reader.bytes(image)));
        change.newImage().ifPresent(image -> wire.setNewImage(Reader.bytes(image)));
        return wire.build();
    }
}
