package io.kvasir.jobs.region;

import com.google.protobuf.ByteString;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.Decimal;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.AttributeFinder;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.ItemComparison;
import io.kvasir.proto.internal.v1.GroupMember;
import io.kvasir.proto.internal.v1.ItemRecord;
import io.kvasir.proto.internal.v1.PeerPage;
import io.kvasir.proto.internal.v1.PeerReadRequest;
import io.kvasir.proto.internal.v1.PeerReport;
import io.kvasir.proto.v1.CheckReplicasResponse;
import io.kvasir.proto.v1.ReplicaDifference;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/// A comparison of replicas that are in use. Items that differ are reported only if their last
/// write had reached all regions before they were read.
public final class ReplicaCheck {
    private static final int DIFFERENCES_MAX = 100;

    /// Allows for clock skew between the regions that expire an item.
    private static final long TTL_MARGIN_SECONDS = 60;

    private final Region region;
    private final LocalReplica replica;
    private final long complete;

    /// @param records each key's record in every region; the default instance where it has none
    /// @param end the first key after the page; empty on the last page
    private record Page(NavigableMap<Bytes, List<ItemRecord>> records, ByteString end) {}

    public ReplicaCheck(Region region, TableName table) {
        this.region = region;
        this.replica = region.describe(table);
        if (!replica.isGlobal()) {
            throw new InvalidArgumentException(
                    "table " + table + " has no multi-active replicas to compare");
        }
        PeerReport own = new LocalPeer(region).gossip(replica.gossipTo(replica.self()));
        GossipRound round = GossipRound.run(region, replica, own).requireAll();
        this.complete = round.complete(round.merged(replica));
    }

    public CheckReplicasResponse page(ByteString position) {
        Page page = read(position);
        CheckReplicasResponse.Builder result =
                CheckReplicasResponse.newBuilder().setNext(page.end());
        replica.members().forEach(member -> result.addRegions(member.getRegion()));
        // Between the reads of two regions, an item can be deleted and its tombstone removed.
        Page again =
                page.records().values().stream().anyMatch(this::isSuspect) ? read(position) : page;
        page.records()
                .forEach((key, records) -> {
                    if (records.stream().noneMatch(ItemRecord::hasItem)) {
                        return;
                    }
                    if (areEqual(records)) {
                        result.setEqual(result.getEqual() + 1);
                    } else if (isSuspect(records) && records.equals(again.records().get(key))) {
                        result.setDifferent(result.getDifferent() + 1);
                        if (result.getDifferencesCount() < DIFFERENCES_MAX) {
                            result.addDifferences(difference(records));
                        }
                    } else {
                        result.setInFlight(result.getInFlight() + 1);
                    }
                });
        return result.build();
    }

    private Page read(ByteString position) {
        List<GroupMember> members = replica.members();
        NavigableMap<Bytes, List<ItemRecord>> records = new TreeMap<>();
        PeerReadRequest.Builder request = PeerReadRequest.newBuilder();
        request.getRangeBuilder().setStart(position);
        for (int i = 0; i < members.size(); i++) {
            PeerPage page =
                    peer(members.get(i))
                            .scan(request.setRoute(replica.routeTo(members.get(i))).build());
            for (ItemRecord record : page.getRecordsList()) {
                records.computeIfAbsent(
                                ItemCodec.fromWire(record.getKey()),
                                _ ->
                                        new ArrayList<>(
                                                Collections.nCopies(
                                                        members.size(),
                                                        ItemRecord.getDefaultInstance())))
                        .set(i, record);
            }
            if (!page.getRest().isEmpty()) {
                request.getRangeBuilder().setEnd(page.getRest());
                records.tailMap(ItemCodec.fromWire(page.getRest())).clear();
            }
        }
        return new Page(records, request.getRange().getEnd());
    }

    private static boolean areEqual(List<ItemRecord> records) {
        ItemRecord first = records.getFirst();
        return records.stream()
                .allMatch(record ->
                        record.hasItem()
                                && record.getVersion() == first.getVersion()
                                && ItemComparison.areEqual(
                                        ItemCodec.fromWire(record.getItem()),
                                        ItemCodec.fromWire(first.getItem())));
    }

    private boolean isSuspect(List<ItemRecord> records) {
        return records.stream().anyMatch(ItemRecord::hasItem)
                && !areEqual(records)
                && records.stream()
                        .allMatch(record -> record.getVersion() <= complete && !isExpiring(record));
    }

    private boolean isExpiring(ItemRecord record) {
        Decimal soon = Decimal.of(region.nowMs() / 1000 + TTL_MARGIN_SECONDS);
        return record.getExpired()
                || replica.table()
                        .settings()
                        .timeToLiveAttribute()
                        .flatMap(name ->
                                AttributeFinder.number(
                                        ItemCodec.fromWire(record.getItem()), Bytes.utf8(name)))
                        .filter(expiry -> expiry.compareTo(soon) <= 0)
                        .isPresent();
    }

    private ReplicaDifference difference(List<ItemRecord> records) {
        ReplicaDifference.Builder difference = ReplicaDifference.newBuilder();
        for (ItemRecord record : records) {
            difference.addVersions(record.hasItem() ? record.getVersion() : 0);
            ItemCodec.toWire(ItemCodec.fromBytes(record.getItem()))
                    .getAttributesMap()
                    .forEach((name, value) -> {
                        if (replica.table().keySchema().isKeyAttribute(name)) {
                            difference.getKeyBuilder().putAttributes(name, value);
                        }
                    });
        }
        return difference.build();
    }

    private Peer peer(GroupMember member) {
        return member.equals(replica.self())
                ? new LocalPeer(region)
                : region.peers().apply(member.getRegion());
    }
}
