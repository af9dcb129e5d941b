package io.kvasir.cli.backup;

import io.kvasir.archive.store.StoreAuthorities;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.v1.BackupSetup;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The option for the certificate authority of an archive's S3 store.
final class StoreTrust {
    private static final String VARIABLE = "AWS_CA_BUNDLE";
    private static final Pattern ENDPOINT = Pattern.compile("[?&]endpoint=([^&]*?)/*(&|$)");

    @Option(
            names = "--ca-file",
            paramLabel = "FILE",
            description =
                    "Also trust the certificate authorities in this PEM file for the S3 store (default: unchanged, or AWS_CA_BUNDLE).")
    private @Nullable Path file;

    /// Keeps the authorities that the setup has, unless the option names others. The variable may
    /// be meant for another store, so it replaces none.
    void complete(BackupSetup.Builder setup, Map<String, String> environment, Screen screen) {
        boolean usesTls = !store(setup.getLocation()).matches("|http:.*");
        String bundle = environment.getOrDefault(VARIABLE, "");
        if (file != null) {
            if (!usesTls) {
                throw new InvalidArgumentException(
                        "--ca-file is only for an s3: location that uses HTTPS");
            }
            setup.clearAuthorities().addAllAuthorities(StoreAuthorities.read("--ca-file", file));
        } else if (usesTls && setup.getAuthoritiesCount() == 0 && !bundle.isEmpty()) {
            setup.addAllAuthorities(StoreAuthorities.read(VARIABLE, Path.of(bundle)));
            screen.err().println("using the certificate authorities in " + VARIABLE);
        }
    }

    static boolean isSameStore(String location, String other) {
        return store(location).equals(store(other));
    }

    /// The endpoint of an `s3:` location, or `AWS`; empty for any other location.
    private static String store(String location) {
        if (!location.startsWith("s3:")) {
            return "";
        }
        Matcher endpoint = ENDPOINT.matcher(location);
        return endpoint.find() ? endpoint.group(1) : "AWS";
    }
}
