package io.kvasir.model.table.managed;

import io.kvasir.model.Bytes;
import io.kvasir.model.error.InvalidArgumentException;

/// This cluster's part in a multi-active global table.
///
/// @param revision increases by one with each change
/// @param appliedRevision the latest revision whose rules all partitions have; set by the control
///   plane
/// @param origin this region's number; 0 if the table is no longer replicated
/// @param generation the fencing token of replicated writes
/// @param settled the version up to which every region has all writes
/// @param readOnly whether clients' writes are rejected
/// @param state the members and shared settings, which only routers interpret
public record Replication(
        long revision,
        long appliedRevision,
        int origin,
        long generation,
        long settled,
        boolean readOnly,
        Bytes state) {
    private static final int ORIGIN_MAX = 0xffff;
    private static final int STATE_BYTES_MAX = 256 * 1024;

    public Replication {
        if (origin < 0 || origin > ORIGIN_MAX) {
            throw new InvalidArgumentException(
                    "origin is " + origin + "; it must be 0 to " + ORIGIN_MAX);
        }
        if (state.length() > STATE_BYTES_MAX) {
            throw new InvalidArgumentException(
                    "The replication state has "
                            + state.length()
                            + " bytes; the limit is "
                            + STATE_BYTES_MAX);
        }
    }

    public Replication withAppliedRevision(long applied) {
        return new Replication(revision, applied, origin, generation, settled, readOnly, state);
    }
}
