package io.kvasir.node.partition.transaction;

import io.kvasir.model.Bytes;
import io.kvasir.model.Limits;
import io.kvasir.node.partition.format.ByteReader;
import io.kvasir.node.partition.format.ByteWriter;
import io.kvasir.node.partition.format.TokenKey;
import io.kvasir.node.store.Checksum;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.ArrayList;
import java.util.List;

/// The record that holds a transaction's commit decision. Stored in the token space, beside the
/// transaction's first item.
///
/// @param transaction the attempt that the record describes
/// @param clientToken whether the transaction's name is a client request token
/// @param fingerprint a hash of the request, to distinguish a retry from another request with the
///   same token
/// @param refusedTo attempts up to this number can no longer begin
/// @param changedAtMs the time of the last state change by the leader's clock, used only for
///   recovery and expiry
/// @param finished whether every participant has applied the decision
/// @param locks the participating items, with their lock versions once committed
/// @param version the version of all items if committed; 0 if each partition assigns its own
@RecordBuilder
public record TransactionRecord(
        TransactionId transaction,
        State state,
        boolean clientToken,
        long fingerprint,
        long refusedTo,
        long changedAtMs,
        boolean finished,
        List<LockedKey> locks,
        long version)
        implements TransactionRecordBuilder.With {
    public static final int KIND = 'R';
    public static final long VALID_MS = Limits.CLIENT_REQUEST_TOKEN_VALID_SECONDS * 1000L;
    private static final int FORMAT = 1;
    private static final int BYTES_EXPECTED = 256;

    public enum State {
        /// The coordinator is collecting the prepare responses.
        PENDING(1),
        /// Every participant applies its prepared changes.
        COMMITTED(2),
        /// Every participant discards its prepared changes.
        ABORTED(3);

        private final int stored;

        State(int stored) {
            this.stored = stored;
        }

        private static State of(int stored) {
            for (State state : values()) {
                if (state.stored == stored) {
                    return state;
                }
            }
            throw new IllegalStateException("unknown transaction record state " + stored);
        }
    }

    public TransactionRecord {
        locks = List.copyOf(locks);
    }

    /// Returns the record of an attempt that never began or was rejected, and can no longer begin.
    public static TransactionRecord aborted(
            TransactionId transaction, long fingerprint, long nowMs, List<LockedKey> locks) {
        return new TransactionRecord(
                transaction,
                State.ABORTED,
                false,
                fingerprint,
                transaction.number(),
                nowMs,
                locks.isEmpty(),
                locks,
                0);
    }

    /// @param next a version that this partition could assign
    public TransactionRecord committed(long nowMs, List<LockedKey> held, long next) {
        boolean isAfterAll = held.stream().allMatch(lock -> lock.version() < next);
        return decided(State.COMMITTED, nowMs).withLocks(held).withVersion(isAfterAll ? next : 0);
    }

    public TransactionRecord aborted(long nowMs) {
        return decided(State.ABORTED, nowMs).withVersion(0);
    }

    private TransactionRecord decided(State decision, long nowMs) {
        return withState(decision).withChangedAtMs(nowMs).withFinished(false);
    }

    public TransactionRecord finishedAt(long nowMs) {
        return withFinished(true).withChangedAtMs(nowMs);
    }

    public TransactionRecord rejecting(long number) {
        return withRefusedTo(Math.max(refusedTo, number));
    }

    public boolean isOf(TransactionId id) {
        return transaction.attempt().equals(id.attempt());
    }

    /// Returns the absolute difference, for the same reason as `LockRecord.ageMs`.
    public long ageMs(long nowMs) {
        return Math.abs(nowMs - changedAtMs);
    }

    /// The time from which the record may be deleted: `VALID_MS` after the transaction was aborted,
    /// or after all participants applied its commit. By then none of its steps can still be in
    /// flight. Returns `Long.MAX_VALUE` while neither has happened.
    public long expiresAtMs() {
        return finished || state == State.ABORTED ? changedAtMs + VALID_MS : Long.MAX_VALUE;
    }

    public static Bytes key(TransactionId id) {
        return TokenKey.ofTransaction(id.home(), id.name());
    }

    public Bytes encode(Bytes key) {
        ByteWriter value =
                new ByteWriter(BYTES_EXPECTED)
                        .skip(Checksum.BYTES)
                        .octet(KIND)
                        .octet(FORMAT)
                        .octet(state.stored)
                        .octet(clientToken ? 1 : 0)
                        .octet(finished ? 1 : 0)
                        .bytes(transaction.home())
                        .bytes(transaction.name())
                        .varint(transaction.number())
                        .bytes(transaction.attempt())
                        .fixed64(fingerprint)
                        .varint(refusedTo)
                        .varint(changedAtMs)
                        .varint(locks.size());
        for (LockedKey lock : locks) {
            value.bytes(lock.key()).varint(lock.version());
        }
        // The first release reads up to here and ignores the rest.
        if (version != 0) {
            value.varint(version);
        }
        return Checksum.seal(key, value.toArray());
    }

    /// @throws io.kvasir.node.store.CorruptionException if the value is corrupt
    public static TransactionRecord decode(Bytes key, Bytes value) {
        ByteReader reader = new ByteReader(Checksum.verified(key, value)).skip(Checksum.BYTES + 2);
        State state = State.of(reader.octet());
        boolean clientToken = reader.octet() == 1;
        boolean finished = reader.octet() == 1;
        TransactionId transaction =
                new TransactionId(reader.bytes(), reader.bytes(), reader.varint(), reader.bytes());
        long fingerprint = reader.fixed64();
        long rejectedTo = reader.varint();
        long changedAtMs = reader.varint();
        int count = reader.varint32();
        List<LockedKey> locks = new ArrayList<>(Math.min(count, Limits.TRANSACTION_ACTIONS_MAX));
        for (int i = 0; i < count; i++) {
            locks.add(new LockedKey(reader.bytes(), reader.varint()));
        }
        return new TransactionRecord(
                transaction,
                state,
                clientToken,
                fingerprint,
                rejectedTo,
                changedAtMs,
                finished,
                locks,
                reader.isAtEnd() ? 0 : reader.varint());
    }
}
