package io.kvasir.cli.backup;

import io.kvasir.access.user.AccessKey;
import io.kvasir.archive.store.Archive;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.v1.BackupSetup;
import java.io.Console;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Options for the S3 credentials of an archive, which are never arguments themselves.
final class StoreCredentials {
    @Option(
            names = "--new-credentials",
            description =
                    "Take the S3 credentials from AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or ask for them, instead of using the recovery file's.")
    private boolean areNew;

    @Option(
            names = "--credentials-file",
            paramLabel = "FILE",
            description = "Take the S3 credentials from the profile [default] of this file.")
    private @Nullable Path file;

    /// Whether an option asks for other credentials than the recovery file's.
    boolean areGiven() {
        return areNew || file != null;
    }

    /// Keeps the credentials that the setup has, unless an option asks for others.
    void complete(BackupSetup.Builder setup, Screen screen) {
        boolean needsNone =
                !setup.getLocation().startsWith("s3:")
                        || setup.getLocation().matches(".*[?&]credentials=.*");
        if (needsNone) {
            if (areGiven()) {
                throw new InvalidArgumentException(
                        "the cluster holds credentials only for an s3: location without the option credentials");
            }
            setup.clearAccessKeyId().clearSecretAccessKey();
        } else if (file != null) {
            var _ = Archive.withCredentials(setup, file);
        } else if (areNew || setup.getAccessKeyId().isEmpty()) {
            ask(setup, System.getenv(), screen);
        }
    }

    @SuppressWarnings("SystemConsoleNull") // Since JDK 25 it is null again without a console.
    static void ask(BackupSetup.Builder setup, Map<String, String> environment, Screen screen) {
        String id = environment.getOrDefault("AWS_ACCESS_KEY_ID", "");
        String secret = environment.getOrDefault("AWS_SECRET_ACCESS_KEY", "");
        if (!environment.getOrDefault("AWS_SESSION_TOKEN", "").isEmpty()) {
            throw new InvalidArgumentException(
                    "AWS_SESSION_TOKEN is set, so the credentials expire; use a permanent key, or add ?credentials=instance to the location");
        }
        if (AccessKey.isGeneratedId(id)) {
            // `kvasir machine env` sets the same variables, and the store must not learn that key.
            throw new InvalidArgumentException(
                    "AWS_ACCESS_KEY_ID is %s, a key of Kvasir and not of the bucket; set it and AWS_SECRET_ACCESS_KEY to the bucket's key, unset both, or pass --credentials-file"
                            .formatted(id));
        }
        @Nullable Console console = Screen.isInputTerminal() ? System.console() : null;
        if (!id.isEmpty() && !secret.isEmpty()) {
            screen.err()
                    .println(
                            "using the S3 credentials in AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY");
        } else if (console != null) {
            id = Objects.requireNonNullElse(console.readLine("S3 access key id: "), "");
            secret =
                    new String(
                            Objects.requireNonNullElse(
                                    console.readPassword("S3 secret access key: "), new char[0]));
        }
        if (id.isBlank() || secret.isBlank()) {
            throw new InvalidArgumentException(
                    "the bucket needs credentials: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or pass --credentials-file");
        }
        setup.setAccessKeyId(id.strip()).setSecretAccessKey(secret.strip());
    }
}
