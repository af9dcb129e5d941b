package io.kvasir.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.access.user.AccessKey;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.v1.BackupSetup;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StoreCredentialsTest {
    private final BackupSetup.Builder setup = BackupSetup.newBuilder();

    @Test
    void takesTheKeyOfTheBucketFromTheEnvironment() {
        ask(new AccessKey("bucket-key", "bucket-secret"));

        assertThat(setup.getAccessKeyId()).isEqualTo("bucket-key");
        assertThat(setup.getSecretAccessKey()).isEqualTo("bucket-secret");
    }

    @Test
    void rejectsAKeyOfKvasir() {
        AccessKey key = AccessKey.generate();

        assertThatThrownBy(() -> ask(key))
                .isInstanceOf(InvalidArgumentException.class)
                .hasMessageContainingAll(key.id(), "not of the bucket")
                .hasMessageNotContaining(key.secret());
        assertThat(setup.getSecretAccessKey()).isEmpty();
    }

    private void ask(AccessKey key) {
        PrintStream none = new PrintStream(OutputStream.nullOutputStream());
        StoreCredentials.ask(
                setup,
                Map.of("AWS_ACCESS_KEY_ID", key.id(), "AWS_SECRET_ACCESS_KEY", key.secret()),
                Screen.plain(none, none));
    }
}
