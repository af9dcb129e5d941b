package io.kvasir.routing.bulk;

import io.kvasir.model.key.KeyRange;
import io.kvasir.proto.Markers;
import io.kvasir.proto.internal.v1.CutResponse;

/// A point up to which the change log of a key range is complete.
///
/// @param closed no further change can commit at or below this version
/// @param present the log up to this position has every change committed up to `closed`
/// @param since the earliest position from which the log can be read
/// @param frozen whether the table is deleted, and the log up to `present` has its last write
/// @param markers those that the partition had before this cut
public record Cut(
        KeyRange range, long closed, long present, long since, boolean frozen, Markers markers) {
    public static Cut fromWire(KeyRange range, CutResponse wire) {
        return new Cut(
                range,
                wire.getClosed(),
                wire.getPresent(),
                wire.getSince(),
                wire.getFrozen(),
                Markers.fromWire(wire.getMarkers()));
    }
}
