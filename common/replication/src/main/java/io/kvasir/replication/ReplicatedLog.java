package io.kvasir.replication;

import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.partition.ReplicaId;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// The local replica of one group. No method blocks, and no future completes exceptionally.
public interface ReplicatedLog {
    /// Appends an entry if this replica is the leader. The future completes once the entry is
    /// durable and committed on a majority, and applied locally. Concurrent appends may reach the
    /// log in any order, so entries carry their own sequence numbers.
    ///
    /// @param entry at most `entryBytesMax` long; it is not copied and must not be modified
    CompletableFuture<AppendResult> append(byte[] entry);

    /// A read barrier (ReadIndex). Confirms with a majority that this replica is the leader at some
    /// moment after the call, and waits until everything committed at the call is applied. A local
    /// read that starts after the result is linearizable. Concurrent calls share confirmations, and
    /// a leader with a lease needs none.
    CompletableFuture<ReadIndexResult> readBarrier();

    /// Like [#readBarrier()], but queries no follower if this replica and the voter form a quorum.
    /// Only a read that began before the vote was cast is linearizable.
    default CompletableFuture<ReadIndexResult> readBarrier(ReadVote vote) {
        return readBarrier();
    }

    /// On a follower: its vote for the reads that have arrived so far, and go to this node.
    ///
    /// @return null if the replica has stopped, or does not follow that node
    default @Nullable ReadVote readVote(NodeId leader) {
        return null;
    }

    Leadership leadership();

    ReplicaStatus status();

    /// On the leader: whether a follower's disk is full. Much cheaper than [#status].
    default boolean hasFullFollower() {
        return false;
    }

    int entryBytesMax();

    /// On the leader: makes `members` the configuration. It is rejected while another change is in
    /// progress. A new member must already be running, with no initial members. Removing the
    /// previous leader is rejected for a bounded time, until it knows the outcome of its appends.
    CompletableFuture<MembershipResult> changeMembers(List<Member> members);

    /// On the leader: aborts a membership change whose new member is still catching up. The same
    /// happens automatically if that member makes no progress. A running snapshot transfer is not
    /// cancelled, so the next attempt to add the member can use it.
    default void abortMembershipChange() {}

    /// On the leader: transfers leadership, after [#abortMembershipChange].
    CompletableFuture<MembershipResult> transferLeadership(ReplicaId to);

    /// On the leader: steps down without choosing a successor. This aborts a membership change in
    /// progress.
    default void resign() {}

    /// Makes the replica decline leadership transfers, and stand for election only after the
    /// others.
    default void markUnfit() {}

    /// On a member of a new group: starts an election as soon as a majority is running, without
    /// waiting for the election timeout. Best effort.
    default void campaign() {}

    /// Opens the connection that an election needs to a member. Otherwise a process's first
    /// election waits for handshakes and for its code to load. Best effort; does not block.
    default void connectTo(ReplicaId member) {}

    /// The group's members as of an applied index, for a snapshot at that index. The bytes are
    /// opaque and checksummed, and go to the receiver's [SnapshotMembers]. Empty if unknown.
    default Bytes membershipAt(long index) {
        return Bytes.EMPTY;
    }

    /// The position of the last entry in the local log, committed or not.
    default LogPosition lastPosition() {
        return LogPosition.NONE;
    }

    /// The state machine's entries that the local log has after an index, in order, as far as they
    /// are in memory. **They may be uncommitted**, and must not be served.
    ///
    /// @return empty if the log has more than `entriesMax` entries after the index
    default List<Received> receivedAfter(long index, int entriesMax) {
        return List.of();
    }

    /// An entry of the local log, which a later leader may still replace.
    record Received(LogPosition position, Bytes entry) {}

    /// Reads the local log after an index, including uncommitted entries. Unlike the other methods,
    /// it blocks.
    default void readAfter(long index, BiConsumer<LogPosition, Bytes> reader) throws IOException {
        throw new IOException("this log cannot be read");
    }

    /// The result of a membership change or transfer. Only the observed configuration is
    /// authoritative.
    sealed interface MembershipResult {
        record Done() implements MembershipResult {}

        record NotDone(String reason) implements MembershipResult {}
    }
}
