package io.kvasir.archive.store;

import com.google.protobuf.ByteString;
import io.kvasir.files.TimedFiles;
import io.kvasir.model.error.InvalidArgumentException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/// The certificate authorities that an S3 store is trusted by, in addition to those of the JDK.
/// Each is a certificate in DER.
public final class StoreAuthorities {
    /// The cluster's secrets must have space for two setups.
    private static final int BYTES_MAX = 150_000;

    private static final int FILE_BYTES_MAX = 4 << 20;

    /// A file with more is taken for a system's bundle, most of which the JDK trusts already.
    private static final int OWN_CERTIFICATES_MAX = 20;

    private static final Pattern PEM =
            Pattern.compile("-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----");

    private StoreAuthorities() {}

    /// Reads the certificates of a PEM file, or the one of a DER file.
    ///
    /// @param source the option that names the file
    /// @throws InvalidArgumentException if it has none; the message does not quote it
    public static List<ByteString> read(String source, Path file) {
        try {
            ByteString content = ByteString.copyFrom(TimedFiles.read(file, FILE_BYTES_MAX));
            // The JDK's parser would reject a file that also has a key, or comments.
            List<ByteString> blocks =
                    PEM.matcher(content.toStringUtf8())
                            .results()
                            .map(block -> ByteString.copyFromUtf8(block.group()))
                            .toList();
            List<Certificate> all = parse(blocks.isEmpty() ? List.of(content) : blocks);
            if (all.size() > OWN_CERTIFICATES_MAX) {
                all.removeAll(ofJdk());
            }
            List<ByteString> encoded = new ArrayList<>();
            for (Certificate each : all) {
                encoded.add(ByteString.copyFrom(each.getEncoded()));
            }
            return encoded;
        } catch (IOException | GeneralSecurityException e) {
            throw new InvalidArgumentException(
                    source
                            + " is "
                            + file
                            + "; it must be a readable file with certificates in PEM");
        }
    }

    /// @throws InvalidArgumentException if one is no certificate, or they are too many
    static TrustManager[] trusting(List<ByteString> authorities) {
        int bytes = authorities.stream().mapToInt(ByteString::size).sum();
        if (bytes > BYTES_MAX) {
            throw new InvalidArgumentException(
                    "the certificate authorities have %d bytes; the limit is %d, so give only that of the store"
                            .formatted(bytes, BYTES_MAX));
        }
        try {
            List<Certificate> all = parse(authorities);
            all.addAll(ofJdk());
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (Certificate each : all) {
                store.setCertificateEntry("authority-" + store.size(), each);
            }
            return managers(store);
        } catch (IOException | GeneralSecurityException e) {
            throw new InvalidArgumentException(
                    "a certificate authority is invalid: " + e.getMessage());
        }
    }

    private static List<Certificate> parse(List<ByteString> encoded) throws CertificateException {
        CertificateFactory factory = CertificateFactory.getInstance("X.509");
        List<Certificate> all = new ArrayList<>();
        for (ByteString each : encoded) {
            all.add(factory.generateCertificate(new ByteArrayInputStream(each.toByteArray())));
        }
        return all;
    }

    private static List<Certificate> ofJdk() throws GeneralSecurityException {
        List<Certificate> all = new ArrayList<>();
        for (TrustManager each : managers(null)) {
            if (each instanceof X509TrustManager manager) {
                all.addAll(List.of(manager.getAcceptedIssuers()));
            }
        }
        return all;
    }

    /// @param store null for the JDK's
    private static TrustManager[] managers(@Nullable KeyStore store)
            throws GeneralSecurityException {
        var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store);
        return factory.getTrustManagers();
    }
}
