package io.kvasir.replication.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.replication.GroupId;
import io.kvasir.replication.Member;
import io.kvasir.replication.ratis.storage.GroupFiles;
import io.kvasir.replication.ratis.storage.GroupFiles.Entry;
import io.kvasir.replication.ratis.storage.GroupFiles.Phase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OwnAddressTest {
    private static final ReplicaId SELF = ReplicaId.parse("node-1.000000000001");
    private static final ReplicaId OTHER = ReplicaId.parse("node-2.000000000002");

    @TempDir Path directory;

    private static OwnAddress at(String host, int port) {
        return new OwnAddress(host + ":" + port, host, port);
    }

    @Test
    void rejectsAddressThatNoGroupExpects() throws IOException {
        assertThatCode(() -> at("127.0.0.1", 7601).requireKnown(directory.resolve("new"), SELF))
                .doesNotThrowAnyException();
        configure(1, "127.0.0.1:7601");
        assertThatCode(() -> at("127.0.0.1", 7601).requireKnown(directory, SELF))
                .doesNotThrowAnyException();
        assertThatThrownBy(() -> at("127.0.0.1", 7611).requireKnown(directory, SELF))
                .isInstanceOf(InvalidArgumentException.class)
                .hasMessageContainingAll("127.0.0.1:7601", "127.0.0.1:7611", "raft-port");
        assertThatThrownBy(() -> at("127.0.0.2", 7601).requireKnown(directory, SELF))
                .isInstanceOf(InvalidArgumentException.class)
                .hasMessageContainingAll("127.0.0.1:7601", "127.0.0.2:7601", "host");
    }

    /// Otherwise its data would be unusable: with either address, one group would mismatch.
    @Test
    void acceptsAddressThatSomeGroupsExpect() throws IOException {
        configure(1, "127.0.0.1:7601");
        configure(2, "127.0.0.1:7611");
        assertThatCode(() -> at("127.0.0.1", 7611).requireKnown(directory, SELF))
                .doesNotThrowAnyException();
    }

    @Test
    void usesInitialMembersUntilConfigurationIsStored() throws IOException {
        GroupFiles files = new GroupFiles(directory);
        GroupId group = new GroupId(3);
        Files.createDirectories(files.log(group));
        List<Member> members = List.of(new Member(SELF, "a:1"), new Member(OTHER, "b:1"));
        files.write(group, new Entry(members, 0, Phase.WHOLE));
        assertThat(OwnAddress.known(directory, SELF)).containsEntry(group, "a:1").hasSize(1);
    }

    @Test
    void acceptsAliasOfSameHost() {
        assertThat(at("localhost", 7601).isReachedAt("127.0.0.1:7601")).isTrue();
        OwnAddress all = new OwnAddress("no-such-host.invalid:7601", "0.0.0.0", 7601);
        assertThat(all.isReachedAt("127.0.0.1:7601")).isTrue();
        assertThat(all.isReachedAt("127.0.0.1:7602")).isFalse();
        OwnAddress forwarded = new OwnAddress("no-such-host.invalid:17601", "0.0.0.0", 7601);
        assertThat(forwarded.isReachedAt("no-such-host.invalid:17601")).isTrue();
    }

    @Test
    void findsTheOwnerOfTheStorageAmongCommittedOrInitialMembers() throws IOException {
        ReplicaId renamed = new ReplicaId(OTHER.node(), SELF.storage());
        configure(1, "a:1");
        new GroupFiles(directory)
                .write(new GroupId(2), new Entry(List.of(new Member(SELF, "a:1")), 0, Phase.WHOLE));

        for (GroupId group : List.of(new GroupId(1), new GroupId(2))) {
            assertThat(StoredMembers.otherOwner(directory, group, renamed)).contains(SELF.node());
            assertThat(StoredMembers.otherOwner(directory, group, SELF)).isEmpty();
        }
        assertThat(StoredMembers.otherOwner(directory, new GroupId(3), renamed)).isEmpty();
    }

    private void configure(long group, String address) throws IOException {
        Path log = new GroupFiles(directory).log(new GroupId(group)).resolve("current");
        Files.createDirectories(log);
        RaftConfigurationProto peers =
                RaftConfigurationProto.newBuilder()
                        .addPeers(peer(SELF, address))
                        .addPeers(peer(OTHER, "127.0.0.1:1"))
                        .build();
        Files.write(
                log.resolve("raft-meta.conf"),
                LogEntryProto.newBuilder().setConfigurationEntry(peers).build().toByteArray());
    }

    private static RaftPeerProto peer(ReplicaId replica, String address) {
        return RaftPeerProto.newBuilder()
                .setId(ByteString.copyFromUtf8(replica.toString()))
                .setAddress(address)
                .build();
    }
}
