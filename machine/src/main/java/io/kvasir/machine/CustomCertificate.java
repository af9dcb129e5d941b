package io.kvasir.machine;

import io.kvasir.proto.tls.TlsFiles;
import io.kvasir.proto.tls.TlsMaterial;
import io.kvasir.runtime.settings.SettingsException;
import io.kvasir.runtime.tls.CertificateChoice;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The certificate of the company's own authority that a machine can present to clients, beside the
/// cluster's. [CertificateChoice] says which client gets which.
///
/// Files that an operator has just named must be valid, so that a mistake shows at once. Later
/// starts accept anything: an expired certificate must not keep a replica of the data down.
public final class CustomCertificate {
    private static final String CERTIFICATE = "client-tls-certificate";
    private static final List<String> SETTINGS = List.of(CERTIFICATE, "client-tls-key");

    private CustomCertificate() {}

    /// Makes the paths absolute, because a later start may have another working directory.
    static void resolvePaths(Map<String, String> settings) {
        SETTINGS.forEach(key ->
                settings.computeIfPresent(
                        key, (_, path) -> Path.of(path).toAbsolutePath().toString()));
    }

    /// Checks the files, unless the last start had the same ones.
    static void requireValidIfNew(TlsFiles last, TlsFiles now) {
        if (now.equals(last) || now.certificate().isEmpty()) {
            return;
        }
        try (TlsMaterial custom = TlsMaterial.load(now)) {
            if (!CertificateChoice.hasDnsName(custom)) {
                throw new SettingsException(
                        "the %s %s has no DNS name among its alternative names; clients choose it by such a name"
                                .formatted(CERTIFICATE, now.certificate().get()));
            }
        }
    }

    /// A name at which the machine's DynamoDB port presents a custom certificate.
    ///
    /// @return empty if there is no valid one, or if it has only wildcards
    public static Optional<String> name(MachineDirectory directory) {
        TlsFiles files = MachineSettings.stored(directory).customCertificate();
        if (files.certificate().isEmpty()) {
            return Optional.empty();
        }
        try (TlsMaterial cluster = TlsMaterial.loadIgnoringDates(directory.tls());
                TlsMaterial custom = TlsMaterial.loadWhenValid(files)) {
            return new CertificateChoice(cluster, custom, false).customNames().stream().findFirst();
        }
    }
}
