package io.kvasir.replication.ratis.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftPeer;
import org.junit.jupiter.api.Test;

final class ConfigurationFileTest {
    private static final List<LogEntryProto> HISTORY = List.of(entry(3, "n1.a"), entry(9, "n2.a"));

    private static LogEntryProto entry(long index, String member) {
        var entry = LogEntryProto.newBuilder().setTerm(2).setIndex(index);
        entry.getConfigurationEntryBuilder()
                .addPeers(
                        RaftPeer.newBuilder()
                                .setId(member)
                                .setAddress("host:7601")
                                .build()
                                .getRaftPeerProto());
        return entry.build();
    }

    @Test
    void keepsTheWholeHistory() throws IOException {
        assertThat(ConfigurationFile.decode(ConfigurationFile.encode(HISTORY)))
                .isEqualTo(new ConfigurationFile.Content(HISTORY, false));
    }

    @Test
    void earlierReleasesReadTheNewestConfiguration() throws IOException {
        LogEntryProto read = LogEntryProto.parseFrom(ConfigurationFile.encode(HISTORY));

        assertThat(read.getIndex()).isEqualTo(9);
        assertThat(read.getConfigurationEntry())
                .isEqualTo(HISTORY.getLast().getConfigurationEntry());
    }

    @Test
    void readsTheFileOfEarlierReleases() throws IOException {
        assertThat(ConfigurationFile.decode(HISTORY.getLast().toByteArray()))
                .isEqualTo(new ConfigurationFile.Content(List.of(HISTORY.getLast()), true));
    }

    @Test
    void detectsEveryFlippedBitAndEveryTruncation() {
        for (List<LogEntryProto> history : List.of(HISTORY, HISTORY.subList(0, 1))) {
            byte[] good = ConfigurationFile.encode(history);
            for (int bit = 0; bit < good.length * Byte.SIZE; bit++) {
                byte[] flipped = good.clone();
                flipped[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
                byte[] truncated = Arrays.copyOf(good, bit / Byte.SIZE);
                assertThatThrownBy(() -> ConfigurationFile.decode(flipped), "bit %d", bit)
                        .isInstanceOf(IOException.class);
                assertThatThrownBy(() -> ConfigurationFile.decode(truncated))
                        .isInstanceOf(IOException.class);
            }
        }
    }
}
