package io.kvasir.routing.session;

import static io.kvasir.proto.internal.v1.SessionPosition.APPLIED_INDEX_FIELD_NUMBER;
import static io.kvasir.proto.internal.v1.SessionPosition.EPOCH_FIELD_NUMBER;
import static io.kvasir.proto.internal.v1.SessionPosition.PARTITION_FIELD_NUMBER;
import static io.kvasir.proto.internal.v1.SessionToken.OVERFLOW_FIELD_NUMBER;
import static io.kvasir.proto.internal.v1.SessionToken.POSITIONS_FIELD_NUMBER;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.Partition;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.proto.internal.v1.SessionPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/// The applied index and the epochs at which a session has accessed each partition. A read with the
/// token sees at least that much, on any replica. Past `PARTITIONS_MAX` partitions the token drops
/// the oldest and sets its overflow flag, which makes all its reads strong.
public final class SessionToken {
    public static final int PARTITIONS_MAX = 64;

    /// Concatenated tokens may list a partition twice, so this limit is generous.
    public static final int BYTES_MAX = 64 * 1024;

    public static final SessionToken NONE = new SessionToken(List.of(), false);

    /// A tag, a length, and three numbers with their tags.
    private static final int ENTRY_BYTES_MAX = 2 + 3 * 11;

    /// One for each partition, oldest first.
    private final List<Position> positions;

    private final boolean overflow;

    /// @param epochMin the lowest epoch at which the partition was accessed; 0: unknown, because a
    ///   server or client of an earlier release dropped it
    /// @param epochMax the highest; meaningless where `epochMin` is 0
    private record Position(
            PartitionId partition, long appliedIndex, long epochMin, long epochMax) {
        static Position at(PartitionId partition, long appliedIndex, long epoch) {
            return new Position(partition, appliedIndex, epoch, epoch);
        }

        Position and(Position other) {
            long index = Math.max(appliedIndex, other.appliedIndex);
            long lowest = Math.min(epochMin, other.epochMin);
            return new Position(
                    partition, index, lowest, lowest == 0 ? 0 : Math.max(epochMax, other.epochMax));
        }

        /// Writes a [SessionPosition] of the token, and returns the offset after it.
        int write(byte[] bytes, int offset, long epoch) {
            int start = offset + 2;
            int end = writeNumber(bytes, start, PARTITION_FIELD_NUMBER, partition.value());
            end = writeNumber(bytes, end, APPLIED_INDEX_FIELD_NUMBER, appliedIndex);
            end = writeNumber(bytes, end, EPOCH_FIELD_NUMBER, epoch);
            bytes[offset] = POSITIONS_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;
            bytes[offset + 1] = (byte) (end - start);
            return end;
        }

        boolean isOnlyAt(Epoch epoch) {
            return epochMin == epoch.value() && epochMax == epoch.value();
        }

        boolean isAtOrBefore(Epoch epoch) {
            return epochMin != 0 && epochMax <= epoch.value();
        }
    }

    private SessionToken(List<Position> positions, boolean overflow) {
        this.positions = positions;
        this.overflow = overflow;
    }

    public static SessionToken of(PartitionId partition, Epoch epoch, long appliedIndex) {
        return new SessionToken(
                List.of(Position.at(partition, appliedIndex, epoch.value())), false);
    }

    /// @throws InvalidArgumentException if the bytes are not a token
    public static SessionToken parse(ByteString bytes) {
        if (bytes.isEmpty()) {
            return NONE;
        }
        if (bytes.size() > BYTES_MAX) {
            throw new InvalidArgumentException(
                    "session_token has " + bytes.size() + " bytes; the limit is " + BYTES_MAX);
        }
        try {
            var wire = io.kvasir.proto.internal.v1.SessionToken.parseFrom(bytes);
            List<Position> positions = new ArrayList<>();
            boolean overflow = wire.getOverflow();
            for (SessionPosition position : wire.getPositionsList()) {
                PartitionId partition = new PartitionId(position.getPartition());
                overflow |=
                        put(
                                positions,
                                Position.at(
                                        partition,
                                        position.getAppliedIndex(),
                                        position.getEpoch()));
            }
            return new SessionToken(positions, overflow);
        } catch (InvalidProtocolBufferException e) {
            throw new InvalidArgumentException(
                    "session_token is invalid; pass one from an earlier response: "
                            + e.getMessage());
        }
    }

    /// Encodes the token without builders, which would cost every response ten times its size.
    public ByteString toBytes() {
        byte[] bytes = new byte[2 * ENTRY_BYTES_MAX * positions.size() + 2];
        int end = 0;
        for (int i = 0; i < positions.size(); i++) {
            Position position = positions.get(i);
            end = position.write(bytes, end, position.epochMin());
            // A range of epochs is two entries, which the reader merges.
            if (position.epochMax() != position.epochMin()) {
                end = position.write(bytes, end, position.epochMax());
            }
        }
        end = writeNumber(bytes, end, OVERFLOW_FIELD_NUMBER, overflow ? 1 : 0);
        return UnsafeByteOperations.unsafeWrap(bytes, 0, end);
    }

    /// Writes a protobuf varint field unless it is 0, and returns the offset after it.
    private static int writeNumber(byte[] bytes, int offset, int field, long value) {
        int end = offset;
        if (value != 0) {
            bytes[end++] = (byte) (field << 3);
        }
        for (long rest = value; rest != 0; rest >>>= 7) {
            bytes[end++] = (byte) (rest >>> 7 == 0 ? rest : rest | 0x80);
        }
        return end;
    }

    /// A token with the guarantees of both. The positions of `later` count as newer.
    public SessionToken merge(SessionToken later) {
        if (later.isEmpty()) {
            return this;
        }
        if (isEmpty()) {
            return later;
        }
        List<Position> merged = new ArrayList<>(positions);
        boolean dropped = overflow || later.overflow;
        for (Position position : later.positions) {
            dropped |= put(merged, position);
        }
        return new SessionToken(merged, dropped);
    }

    /// This token after a further access. The keys of one response all have the same position.
    public SessionToken and(PartitionId partition, Epoch epoch, long appliedIndex) {
        Position last = positions.isEmpty() ? null : positions.getLast();
        return last != null
                        && last.partition().equals(partition)
                        && last.appliedIndex() == appliedIndex
                        && last.isOnlyAt(epoch)
                ? this
                : merge(of(partition, epoch, appliedIndex));
    }

    /// The applied index that a replica of the partition must have reached; 0: any.
    public long appliedIndexMin(PartitionId partition) {
        int at = indexOf(positions, partition);
        return at < 0 ? 0 : positions.get(at).appliedIndex();
    }

    /// The partitions that hold everything the session has read and written; empty if that is
    /// unknown, for example after a split or merge.
    ///
    /// @param present looks up the current partition by id
    public Optional<List<Partition>> touched(Function<PartitionId, Optional<Partition>> present) {
        List<Partition> touched = new ArrayList<>(positions.size());
        positions.forEach(position ->
                present.apply(position.partition())
                        .filter(now -> position.isOnlyAt(now.epoch()))
                        .ifPresent(touched::add));
        return overflow || touched.size() < positions.size()
                ? Optional.empty()
                : Optional.of(touched);
    }

    /// Whether a replica of `target` could miss what the session has seen, even at
    /// `appliedIndexMin`. That is so where a split or merge may have moved keys from `target` to
    /// another partition of this token: a lagging replica still serves them, but the leader rejects
    /// the old epoch.
    ///
    /// @param published partitions by id, all from one version of the control plane's map
    public boolean requiresLeader(
            Partition target, Function<PartitionId, Optional<Partition>> published) {
        if (overflow) {
            return true;
        }
        for (Position position : positions) {
            // The applied index orders the target's own history, across its epochs too.
            if (position.partition().equals(target.id())) {
                continue;
            }
            // A map that has reached a position assigns its keys to that partition or a successor,
            // and every replica of a successor starts with all earlier writes.
            Optional<Epoch> reached = published.apply(position.partition()).map(Partition::epoch);
            Optional<Epoch> assigned = published.apply(target.id()).map(Partition::epoch);
            if (reached.filter(position::isAtOrBefore).isEmpty()
                    || assigned.filter(target.epoch()::equals).isEmpty()) {
                return true;
            }
        }
        return false;
    }

    public boolean isEmpty() {
        return positions.isEmpty() && !overflow;
    }

    /// Makes a position the newest.
    ///
    /// @return whether the oldest was dropped for it
    private static boolean put(List<Position> into, Position position) {
        int at = indexOf(into, position.partition());
        into.add(at < 0 ? position : into.remove(at).and(position));
        boolean overflows = into.size() > PARTITIONS_MAX;
        if (overflows) {
            into.removeFirst();
        }
        return overflows;
    }

    private static int indexOf(List<Position> positions, PartitionId partition) {
        int at = positions.size() - 1;
        while (at >= 0 && !positions.get(at).partition().equals(partition)) {
            at--;
        }
        return at;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof SessionToken that
                && overflow == that.overflow
                && Set.copyOf(positions).equals(Set.copyOf(that.positions));
    }

    @Override
    public int hashCode() {
        return Set.copyOf(positions).hashCode();
    }

    @Override
    public String toString() {
        return positions + (overflow ? "…" : "");
    }
}
