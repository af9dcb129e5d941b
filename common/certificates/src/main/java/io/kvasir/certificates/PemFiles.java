package io.kvasir.certificates;

import io.kvasir.files.DurableFiles;
import io.kvasir.files.DurableFiles.Readers;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.util.ArrayList;
import java.util.List;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;
import org.bouncycastle.util.encoders.DecoderException;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemWriter;

/// Readers and writers of PEM files. A file is replaced atomically, because servers reload it.
final class PemFiles {
    private PemFiles() {}

    static List<X509CertificateHolder> readCertificates(Path file) throws IOException {
        return read(file).stream()
                .filter(X509CertificateHolder.class::isInstance)
                .map(X509CertificateHolder.class::cast)
                .toList();
    }

    static PrivateKey readKey(Path file) throws IOException {
        for (Object entry : read(file)) {
            Object key = entry instanceof PEMKeyPair pair ? pair.getPrivateKeyInfo() : entry;
            if (key instanceof PrivateKeyInfo info) {
                return new JcaPEMKeyConverter().getPrivateKey(info);
            }
        }
        throw new IllegalArgumentException(file + " contains no unencrypted private key");
    }

    private static List<Object> read(Path file) throws IOException {
        PEMParser parser =
                new PEMParser(Files.newBufferedReader(file, StandardCharsets.ISO_8859_1));
        try (parser) {
            List<Object> entries = new ArrayList<>();
            for (Object entry = parser.readObject(); entry != null; entry = parser.readObject()) {
                entries.add(entry);
            }
            return entries;
        } catch (IOException | DecoderException e) {
            throw new IllegalArgumentException(file + " is not a valid PEM file", e);
        }
    }

    static void write(Path file, X509CertificateHolder certificate) throws IOException {
        write(file, new PemObject("CERTIFICATE", certificate.getEncoded()), Readers.EVERYONE);
    }

    static void write(Path file, PrivateKey key) throws IOException {
        write(file, new PemObject("PRIVATE KEY", key.getEncoded()), Readers.OWNER);
    }

    static String text(PemObject content) throws IOException {
        StringWriter text = new StringWriter();
        try (PemWriter writer = new PemWriter(text)) {
            writer.writeObject(content);
        }
        return text.toString();
    }

    private static void write(Path file, PemObject content, Readers readers) throws IOException {
        DurableFiles.replace(file, StandardCharsets.US_ASCII.encode(text(content)), readers);
    }
}
