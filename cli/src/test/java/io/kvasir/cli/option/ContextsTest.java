package io.kvasir.cli.option;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.cli.option.Contexts.DynamoDb;
import io.kvasir.model.error.InvalidArgumentException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ContextsTest {
    private static final DynamoDb APP = new DynamoDb("http://r1.example:8000", "app", "s3cret");

    @TempDir Path directory;
    private Path file;

    @BeforeEach
    void name() {
        file = directory.resolve("new/contexts");
        Contexts.in(file).set("trial", "127.0.0.1:7400", Optional.empty());
        Contexts.in(file).set("live", "r1.example:7400,r2.example:7400", Optional.of(APP));
    }

    @Test
    void firstContextIsCurrentUntilAnotherIsSelected() {
        assertThat(Contexts.in(file).current()).contains("trial");

        Contexts.in(file).use("live");

        assertThat(Contexts.in(file).current()).contains("live");
        assertThat(Contexts.in(file).endpoints("live"))
                .isEqualTo("r1.example:7400,r2.example:7400");
    }

    @Test
    void keepsCredentialsPrivateAndAcrossAddressChanges() throws IOException {
        Contexts.in(file).set("live", "r3.example:7400", Optional.empty());

        assertThat(Contexts.in(file).endpoints("live")).isEqualTo("r3.example:7400");
        assertThat(Contexts.in(file).dynamoDb("live")).contains(APP);
        assertThat(Contexts.in(file).dynamoDb("trial")).isEmpty();
        assertThat(APP).asString().doesNotContain("s3cret");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
    }

    @Test
    void savesUnderHomeAndReadsTheAccountsFileUntilThen() {
        Path account = directory.resolve("account");
        Map<String, String> environment = Map.of("HOME", directory.resolve("home").toString());
        Contexts.ofUser(Map.of(), account).set("old", "a:1", Optional.empty());

        assertThat(Contexts.ofUser(environment, account).current()).contains("old");
        Contexts.ofUser(environment, account).set("new", "b:1", Optional.empty());

        assertThat(Contexts.in(directory.resolve("home/.config/kvasir/contexts")).endpoints())
                .containsOnlyKeys("old", "new");
        assertThat(Contexts.in(account.resolve(".config/kvasir/contexts")).endpoints())
                .containsOnlyKeys("old");
        Contexts.ofUser(environment, account).remove("old");
        assertThat(Contexts.ofUser(environment, account).endpoints()).containsOnlyKeys("new");
    }

    @Test
    void theConfigurationDirectoryOutranksHome() {
        Map<String, String> environment =
                Map.of("HOME", directory.toString(), "XDG_CONFIG_HOME", directory + "/xdg");

        Contexts.ofUser(environment, directory).set("one", "a:1", Optional.empty());

        assertThat(directory.resolve("xdg/kvasir/contexts")).exists();
        assertThat(directory.resolve(".config")).doesNotExist();
    }

    @Test
    void removingTheCurrentContextLeavesNone() {
        Contexts.in(file).remove("trial");

        assertThat(Contexts.in(file).current()).isEmpty();
        assertThat(Contexts.in(file).endpoints()).containsOnlyKeys("live");
    }

    @Test
    void rejectsUnknownAndInvalidNames() {
        assertThatThrownBy(() -> Contexts.in(file).use("liv"))
                .isInstanceOf(InvalidArgumentException.class)
                .hasMessageContaining("no context is named 'liv'; the contexts are: live, trial");
        assertThatThrownBy(() ->
                        Contexts.in(file).set("two words", "127.0.0.1:7400", Optional.empty()))
                .isInstanceOf(InvalidArgumentException.class)
                .hasMessageContaining("two words");
    }
}
