package io.kvasir.jobs.bulk;

import com.google.protobuf.ByteString;
import io.kvasir.proto.v1.RewindReport.Action;
import java.util.Optional;
import java.util.OptionalLong;

/// What a rewind or its undo does with one key that it has compared.
sealed interface RewindStep {

    /// The global key without the keyspace.
    ByteString key();

    /// The encoded size of the larger state.
    int bytes();

    /// The item is unchanged, or not selected.
    record Keep(ByteString key, int bytes) implements RewindStep {}

    /// The item is known to have changed since the rewind that is being undone.
    record Skip(ByteString key, int bytes) implements RewindStep {}

    /// @param wanted empty to delete the item
    /// @param replaced in a rewind, the item at the job's start, for the journal
    /// @param expected in an undo, the version that the item must have, or 0 if it must not exist
    record Write(
            ByteString key,
            Optional<ByteString> wanted,
            Optional<ByteString> replaced,
            OptionalLong expected)
            implements RewindStep {

        Action action() {
            if (wanted.isEmpty()) {
                return Action.DELETE;
            }
            return replaced.isPresent() || expected.orElse(0) != 0
                    ? Action.REVERT
                    : Action.RECREATE;
        }

        @Override
        public int bytes() {
            return larger(wanted, replaced);
        }
    }

    static int larger(Optional<ByteString> one, Optional<ByteString> other) {
        return Math.max(one.map(ByteString::size).orElse(0), other.map(ByteString::size).orElse(0));
    }
}
