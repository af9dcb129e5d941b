package io.kvasir.replication.ratis.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.replication.GroupId;
import io.kvasir.replication.ratis.storage.GroupFiles.Entry;
import io.kvasir.replication.ratis.storage.GroupFiles.Phase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GroupFilesTest {
    private static final GroupId GROUP = new GroupId(7);

    @TempDir Path directory;

    /// One corrupt record must not prevent a node from starting.
    @ParameterizedTest
    @ValueSource(strings = {"", "kvasir-grouq 1\n", "kvasir-group 1\nbase x\nwhole\n"})
    void distrustsLogWithCorruptRecord(String corrupt) throws IOException {
        GroupFiles files = new GroupFiles(directory);
        Files.writeString(directory.resolve("group").resolve("7"), corrupt);
        assertThat(files.read(GROUP)).contains(new Entry(List.of(), 0, Phase.DOUBTED));
        assertThat(files.stored()).containsExactly(GROUP);
    }
}
