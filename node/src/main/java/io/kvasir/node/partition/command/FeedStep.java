package io.kvasir.node.partition.command;

import io.kvasir.model.Bytes;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.partition.FeedSession;
import io.kvasir.node.partition.index.IndexEntry;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.FeedRequest;
import java.util.ArrayList;
import java.util.List;

/// A command that updates a partition of a global secondary index from a range of its table.
///
/// @param index the index's keyspace
/// @param number increases with each step of a session
/// @param puts the index entries to write
/// @param deletes global keys of the index entries to delete
public record FeedStep(
        KeyspaceId index,
        FeedSession session,
        long number,
        List<IndexEntry> puts,
        List<Bytes> deletes)
        implements LeaderCommand {
    public FeedStep {
        puts = List.copyOf(puts);
        deletes = List.copyOf(deletes);
    }

    @Override
    public List<Bytes> keys() {
        List<Bytes> keys = new ArrayList<>(puts.size() + deletes.size());
        puts.forEach(entry -> keys.add(entry.key()));
        keys.addAll(deletes);
        return keys;
    }

    @Override
    public boolean withExpired() {
        return true;
    }

    /// @throws InvalidArgumentException if a field is missing
    public static FeedStep fromWire(FeedRequest wire) {
        if (!wire.hasSession() || wire.getNumber() <= 0) {
            throw new InvalidArgumentException(
                    "a feed request requires a session and a number above 0");
        }
        return new FeedStep(
                new KeyspaceId(wire.getIndex()),
                FeedSession.fromWire(wire.getSession()),
                wire.getNumber(),
                wire.getPutsList().stream()
                        .map(entry ->
                                new IndexEntry(
                                        ItemCodec.fromWire(entry.getKey()),
                                        ItemCodec.fromWire(entry.getItem()),
                                        entry.getSizeBytes(),
                                        ItemCodec.fromWire(entry.getTtl())))
                        .toList(),
                wire.getDeletesList().stream().map(ItemCodec::fromWire).toList());
    }

    /// Builds the request without its target partition.
    public FeedRequest.Builder toWire() {
        FeedRequest.Builder wire =
                FeedRequest.newBuilder()
                        .setIndex(index.value())
                        .setSession(session.toWire())
                        .setNumber(number);
        puts.forEach(entry ->
                wire.addPutsBuilder()
                        .setKey(ItemCodec.toWire(entry.key()))
                        .setItem(ItemCodec.toWire(entry.attributes()))
                        .setSizeBytes(entry.sizeBytes())
                        .setTtl(ItemCodec.toWire(entry.ttl())));
        deletes.forEach(entry -> wire.addDeletes(ItemCodec.toWire(entry)));
        return wire;
    }

    /// @param taken whether the step took effect; if not, a later step already has, and this one
    ///   never will
    public record Applied(boolean taken) implements CommandOutcome {}
}
