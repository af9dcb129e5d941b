package io.kvasir.replication.ratis;

import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.replication.GroupId;
import io.kvasir.replication.LogCorruptedException;
import io.kvasir.replication.Member;
import io.kvasir.replication.ratis.storage.ConfigurationFile;
import io.kvasir.replication.ratis.storage.GroupFiles;
import io.kvasir.replication.ratis.storage.LogScan;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The members that a group's files record, for checks and repair before its log is opened.
public final class StoredMembers {
    private static final Logger LOG = LoggerFactory.getLogger(StoredMembers.class);

    private StoredMembers() {}

    /// Returns the node id under which the group's members list this server's storage id, if that
    /// differs from the server's own node id.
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

    /// The last committed configuration that was saved; empty if there is no readable one.
    static List<Member> committed(GroupFiles files, GroupId group) {
        try {
            return new ConfigurationFile(files.log(group))
                            .read()
                            .map(content -> content.entries().getLast())
                            .orElse(LogEntryProto.getDefaultInstance())
                            .getConfigurationEntry()
                            .getPeersList()
                            .stream()
                            .map(peer ->
                                    new Member(
                                            ReplicaId.parse(peer.getId().toStringUtf8()),
                                            peer.getAddress()))
                            .toList();
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            LOG.debug("{} has an invalid member", group, e);
            return List.of();
        }
    }

    /// Rewrites a lost [ConfigurationFile] from the log. Without it, Ratis would return to the
    /// initial members, who could form a second quorum.
    ///
    /// @param durable the index of the state; later entries will be applied again
    /// @param last the log's last index; -1 if it is empty
    /// @throws LogCorruptedException if the log no longer has the configuration
    static void restore(
            GroupId group,
            Path log,
            GroupFiles.Entry entry,
            LogScan scan,
            long durable,
            long last) {
        ConfigurationFile file = new ConfigurationFile(log);
        if (file.read().isPresent()) {
            return;
        }
        // A log that ends before the state's index was superseded by a snapshot, so its
        // configurations may be out of date.
        List<LogEntryProto> logged =
                durable == 0 || last < durable ? List.of() : scan.configurations(log);
        List<LogEntryProto> applied =
                logged.stream().filter(each -> each.getIndex() <= durable).toList();
        // A new group needs no record, because its first entry is a configuration. A replica that
        // has just installed a snapshot can look like a new one. That is harmless, since it has no
        // initial members to fall back to.
        boolean isNew = durable <= entry.base() && (last < 0 || !logged.isEmpty());
        if (applied.isEmpty() && !isNew && durable > 0) {
            throw new LogCorruptedException(group, "the record of its members is damaged");
        }
        // Ratis must not read a corrupt file either: it would keep the addresses in it.
        file.write(applied.isEmpty() ? List.of() : List.of(applied.getLast()));
    }

    /// Whether a release up to 0.5.0 has saved the members last.
    static boolean areOfEarlierRelease(Path log) {
        return new ConfigurationFile(log)
                .read()
                .filter(ConfigurationFile.Content::plain)
                .isPresent();
    }

    /// Empty for a replica that joined later, or has installed a snapshot.
    static List<Member> initial(GroupFiles files, GroupId group) {
        return files.read(group).map(GroupFiles.Entry::formedWith).orElse(List.of());
    }
}
