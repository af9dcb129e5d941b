package io.kvasir.node.partition.command;

import io.kvasir.model.Bytes;
import io.kvasir.model.Limits;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.node.partition.format.KeyState;
import io.kvasir.node.partition.format.Stamp;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.ItemRecord;
import io.kvasir.proto.internal.v1.LoadOutcome;
import io.kvasir.proto.internal.v1.RewindFence;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// A write of a restored, imported, rewound or replicated item.
///
/// @param key the item's global key
/// @param generation present for a write of another region, which keeps its stamp; empty for one
///   that fills a new table, and for a rewind's
/// @param rewind present for the write of a rewind
public record LoadCommand(
        Bytes key, KeyState state, OptionalLong generation, Optional<Rewind> rewind)
        implements LeaderCommand {

    /// The condition of a rewind's write.
    ///
    /// @param expected the version that the item must have, or 0 if it must not exist
    public record Rewind(RewindFence fence, OptionalLong expected) {}

    public LoadCommand(Bytes key, KeyState state, OptionalLong generation) {
        this(key, state, generation, Optional.empty());
    }

    public LoadCommand {
        Stamp stamp = state.stamp();
        if (GlobalKey.itemCollectionBytes(ByteBuffer.wrap(key.array())) == 0) {
            throw new InvalidArgumentException(
                    "key " + GlobalKey.shown(key) + " is not the global key of an item");
        }
        if (state.sizeBytes() < 0 || state.sizeBytes() > Limits.ITEM_BYTES_MAX) {
            throw new InvalidArgumentException(
                    "an item has "
                            + state.sizeBytes()
                            + " bytes; the limit is "
                            + Limits.ITEM_BYTES_MAX);
        }
        if (generation.isPresent()
                && (stamp.version() <= 0
                        || stamp.origin() < 1
                        || stamp.origin() > Stamp.ORIGIN_MAX)) {
            throw new InvalidArgumentException(
                    "a replicated write has "
                            + stamp
                            + "; it needs a positive version and an origin from 1 to "
                            + Stamp.ORIGIN_MAX);
        }
    }

    public static LoadCommand fromWire(ItemRecord wire, OptionalLong generation) {
        return new LoadCommand(
                ItemCodec.fromWire(wire.getKey()), KeyState.fromWire(wire), generation);
    }

    public static LoadCommand fromWire(ItemRecord wire, RewindFence fence) {
        OptionalLong expected =
                wire.hasExpectedVersion()
                        ? OptionalLong.of(wire.getExpectedVersion())
                        : OptionalLong.empty();
        return new LoadCommand(
                ItemCodec.fromWire(wire.getKey()),
                KeyState.fromWire(wire),
                OptionalLong.empty(),
                Optional.of(new Rewind(fence, expected)));
    }

    public boolean isReplicated() {
        return generation.isPresent();
    }

    @Override
    public List<Bytes> keys() {
        return List.of(key);
    }

    @Override
    public boolean withExpired() {
        return true;
    }

    @Override
    public long observedVersion() {
        return isReplicated() ? state.stamp().version() : 0;
    }

    /// The outcome of a load that was evaluated.
    ///
    /// @param version for a rewind, that of the job's write; otherwise 0
    public record Loaded(LoadOutcome outcome, long version) implements CommandOutcome {

        public Loaded(LoadOutcome outcome) {
            this(outcome, 0);
        }
    }
}
