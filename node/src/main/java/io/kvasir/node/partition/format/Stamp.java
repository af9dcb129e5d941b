package io.kvasir.node.partition.format;

import java.util.Comparator;

/// The identity of a write, by which a global table orders the writes of one key.
///
/// @param origin the number of the region that accepted the write, or `LOCAL`
/// @param expired whether TTL deleted the item that has this version and origin
public record Stamp(long version, int origin, boolean expired) {
    public static final int LOCAL = 0;
    public static final int ORIGIN_MAX = 0xFFFF;

    /// Returns the last-writer-wins order. An expiry follows its item directly, so any renewal
    /// wins.
    ///
    /// @param own this region's number
    public static Comparator<Stamp> order(int own) {
        return Comparator.comparingLong(Stamp::version)
                .thenComparingInt(stamp -> stamp.origin == LOCAL ? own : stamp.origin)
                .thenComparing(Stamp::expired);
    }

    public void write(ByteWriter writer) {
        writer.fixed64(version).varint(origin).octet(expired ? 1 : 0);
    }

    public static Stamp read(ByteReader reader) {
        return new Stamp(reader.fixed64(), reader.varint32(), reader.octet() == 1);
    }
}
