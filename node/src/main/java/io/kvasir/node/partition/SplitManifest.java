package io.kvasir.node.partition;

import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.Partition;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.node.partition.format.ByteReader;
import io.kvasir.node.partition.format.ByteWriter;
import io.kvasir.node.store.Checksum;
import io.kvasir.node.store.Mutation;
import io.kvasir.replication.LogPosition;
import io.kvasir.replication.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import org.pcollections.TreePMap;
import org.pcollections.TreePVector;

/// A parent replica's record of a split: the child partition, and this replica's remaining work. It
/// is written when the split entry is applied; each replica then tracks its own progress.
///
/// @param range the child's range
/// @param peers the parent's members at the split, which are the child's initial members
/// @param at the split's position in the parent's log; the child's log continues from its index
/// @param locks the number of locked items in the child's range at the split
/// @param bornAt the hybrid time of the split; 0 if unknown
/// @param toggledDrops a keyspace for each time that the parent has set or deleted its drop marker
///   since the split
/// @param rulesBefore the stored rules at the split, for each keyspace whose rules have since
///   changed in the parent; an empty value if it had none
public record SplitManifest(
        PartitionId child,
        KeyRange range,
        List<Member> peers,
        LogPosition at,
        long locks,
        long bornAt,
        List<Integer> toggledDrops,
        SequencedMap<Integer, Bytes> rulesBefore,
        Phase phase) {
    /// The number of completed splits that are kept for snapshots of the store.
    public static final int DONE_KEPT_MAX = 8;

    /// Ends with a list that has no length prefix.
    private static final int FIRST_FORMAT = 1;

    /// Prefixes each list with its length. Written only for fields that the first format lacks.
    private static final int FORMAT = 2;

    private static final int BYTES_EXPECTED = 256;
    private static final int PEERS_EXPECTED = 7;

    /// The work that remains for this replica.
    public enum Phase {
        /// This store has the child's keys as of the split, and the child replica is seeded from
        /// them.
        SEED(1),
        /// This store came from a snapshot taken after the split and may lack the child's keys. The
        /// child replica starts empty and receives its own snapshot.
        JOIN(2),
        /// The child replica was created here, whatever happened to it later. It must never be
        /// created again, because it may have voted.
        DONE(3);

        private final int stored;

        Phase(int stored) {
            this.stored = stored;
        }

        private static Phase of(int stored) {
            for (Phase phase : values()) {
                if (phase.stored == stored) {
                    return phase;
                }
            }
            throw new IllegalStateException("unknown split phase " + stored);
        }
    }

    public SplitManifest {
        peers = List.copyOf(peers);
        toggledDrops = TreePVector.from(toggledDrops);
        rulesBefore = persistent(rulesBefore);
    }

    private static TreePMap<Integer, Bytes> persistent(SequencedMap<Integer, Bytes> rules) {
        return rules instanceof TreePMap<Integer, Bytes> shared ? shared : TreePMap.from(rules);
    }

    public boolean isPending() {
        return phase != Phase.DONE;
    }

    public boolean hasPeer(ReplicaId replica) {
        return peers.stream().anyMatch(peer -> peer.replica().equals(replica));
    }

    /// Describes the child as of the split, for use until its own replica reports.
    ///
    /// @param leader the parent's leader, which is the first candidate in the child's election
    public Partition toPartition(Optional<NodeId> leader) {
        return new Partition(
                child, Epoch.FIRST, range, peers.stream().map(Member::replica).toList(), leader);
    }

    /// Returns the manifest in a later phase, in which no child is seeded from this store.
    public SplitManifest in(Phase next) {
        return new SplitManifest(
                child, range, peers, at, locks, bornAt, List.of(), new TreeMap<>(), next);
    }

    /// @param time the hybrid time of the split entry; 0 if servers that know only the first format
    ///   may have to read the manifest
    SplitManifest applied(LogPosition position, long locked, long time) {
        return new SplitManifest(
                child, range, peers, position, locked, time, toggledDrops, rulesBefore, phase);
    }

    /// Records that the parent set or deleted a drop marker. The child keeps those of the split,
    /// because it drops its part of a table by itself.
    SplitManifest withToggledDrop(int keyspace) {
        List<Integer> more = TreePVector.from(toggledDrops).plus(keyspace);
        return new SplitManifest(child, range, peers, at, locks, bornAt, more, rulesBefore, phase);
    }

    /// Records that the parent changed a table's rules. The child keeps those before the first
    /// change.
    SplitManifest withRules(KeyspaceId keyspace, Bytes before) {
        if (rulesBefore.containsKey(keyspace.value())) {
            return this;
        }
        TreePMap<Integer, Bytes> more = persistent(rulesBefore).plus(keyspace.value(), before);
        return new SplitManifest(child, range, peers, at, locks, bornAt, toggledDrops, more, phase);
    }

    /// Returns the mutation that stores this manifest.
    public Mutation mutation() {
        Bytes key = PartitionState.splitKey(child);
        return new Mutation.Put(key, encode(key));
    }

    Bytes encode(Bytes key) {
        boolean isFirst = rulesBefore.isEmpty() && bornAt == 0;
        Bytes end = range.end();
        ByteWriter value =
                new ByteWriter(BYTES_EXPECTED)
                        .skip(Checksum.BYTES)
                        .octet(isFirst ? FIRST_FORMAT : FORMAT)
                        .octet(phase.stored)
                        .varint(child.value())
                        .bytes(range.start())
                        .octet(end == null ? 0 : 1);
        if (end != null) {
            value.bytes(end);
        }
        value.varint(at.term()).varint(at.index()).varint(locks).varint(peers.size());
        for (Member peer : peers) {
            value.text(peer.replica().toString()).text(peer.raftAddress());
        }
        if (!isFirst) {
            value.varint(toggledDrops.size());
        }
        toggledDrops.forEach(value::varint);
        if (!isFirst) {
            value.varint(rulesBefore.size());
            rulesBefore.forEach((keyspace, rules) ->
                    value.varint(Integer.toUnsignedLong(keyspace)).bytes(rules));
        }
        if (bornAt != 0) {
            value.varint(bornAt);
        }
        return Checksum.seal(key, value.toArray());
    }

    /// @throws io.kvasir.node.store.CorruptionException if the value is corrupt
    public static SplitManifest decode(Bytes key, Bytes stored) {
        ByteReader reader = new ByteReader(Checksum.verified(key, stored)).skip(Checksum.BYTES);
        int format = reader.octet();
        if (format < FIRST_FORMAT || format > FORMAT) {
            throw new IllegalStateException("unknown split manifest format " + format);
        }
        Phase phase = Phase.of(reader.octet());
        PartitionId child = new PartitionId(reader.varint());
        Bytes start = reader.bytes();
        KeyRange range = new KeyRange(start, reader.octet() == 1 ? reader.bytes() : null);
        LogPosition at = new LogPosition(reader.varint(), reader.varint());
        long locks = reader.varint();
        int count = reader.varint32();
        List<Member> peers = new ArrayList<>(Math.min(count, PEERS_EXPECTED));
        for (int i = 0; i < count; i++) {
            ReplicaId replica = ReplicaId.parse(reader.text());
            peers.add(new Member(replica, reader.text()));
        }
        List<Integer> dropped = new ArrayList<>();
        TreeMap<Integer, Bytes> rules = new TreeMap<>();
        long bornAt = 0;
        if (format == FIRST_FORMAT) {
            while (!reader.isAtEnd()) {
                dropped.add(reader.varint32());
            }
        } else {
            for (int left = reader.varint32(); left > 0; left--) {
                dropped.add(reader.varint32());
            }
            for (int left = reader.varint32(); left > 0; left--) {
                rules.put((int) reader.varint(), reader.bytes());
            }
            bornAt = reader.isAtEnd() ? 0 : reader.varint();
        }
        return new SplitManifest(child, range, peers, at, locks, bornAt, dropped, rules, phase);
    }
}
