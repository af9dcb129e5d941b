package io.kvasir.replication.ratis;

import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.replication.GroupId;
import io.kvasir.replication.Member;
import io.kvasir.replication.ratis.storage.GroupFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A reader of the members that a group's files record, for checks before its log is opened.
public final class StoredMembers {
    private static final Logger LOG = LoggerFactory.getLogger(StoredMembers.class);

    private StoredMembers() {}

    /// Returns the id under which the group knows this server's storage, unless that is its own.
    ///
    /// @param directory the replication server's directory
    public static Optional<NodeId> otherOwner(Path directory, GroupId group, ReplicaId self) {
        if (!Files.exists(directory)) {
            return Optional.empty();
        }
        GroupFiles files = new GroupFiles(directory);
        List<NodeId> owners =
                Stream.concat(committed(files, group).stream(), initial(files, group).stream())
                        .map(Member::replica)
                        .filter(replica -> replica.storage().equals(self.storage()))
                        .map(ReplicaId::node)
                        .toList();
        return owners.contains(self.node()) ? Optional.empty() : owners.stream().findFirst();
    }

    /// The last committed configuration that Ratis saved; empty if there is no readable one.
    static List<Member> committed(GroupFiles files, GroupId group) {
        Path file = files.log(group).resolve("current").resolve("raft-meta.conf");
        try {
            return LogEntryProto.parseFrom(Files.readAllBytes(file))
                    .getConfigurationEntry()
                    .getPeersList()
                    .stream()
                    .map(peer ->
                            new Member(
                                    ReplicaId.parse(peer.getId().toStringUtf8()),
                                    peer.getAddress()))
                    .toList();
        } catch (IOException | IllegalArgumentException | IndexOutOfBoundsException e) {
            LOG.debug("{} cannot be read", file, e);
            return List.of();
        }
    }

    /// Empty for a replica that joined later.
    static List<Member> initial(GroupFiles files, GroupId group) {
        return files.read(group).map(GroupFiles.Entry::formedWith).orElse(List.of());
    }
}
