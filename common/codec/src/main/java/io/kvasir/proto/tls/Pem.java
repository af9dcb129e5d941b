package io.kvasir.proto.tls;

import io.kvasir.model.error.InvalidArgumentException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The content of a PEM file. Errors name the file and never quote it.
record Pem(Path file, String text) {
    private static final int FILE_BYTES_MAX = 1 << 20;
    private static final Pattern CERTIFICATE = Pattern.compile("-----BEGIN (CERTIFICATE)-----");
    private static final Pattern KEY = Pattern.compile("-----BEGIN ((RSA |EC )?PRIVATE KEY)-----");
    private static final Pattern ENCRYPTED =
            Pattern.compile("BEGIN ENCRYPTED|Proc-Type: 4,ENCRYPTED");

    /// A signature algorithm for each supported key algorithm.
    private static final Map<String, String> SIGNATURES =
            Map.of("RSA", "SHA256withRSA", "EC", "SHA256withECDSA", "EdDSA", "EdDSA");

    private static final int DER_OCTET_STRING = 0x04;
    private static final int DER_SEQUENCE = 0x30;
    private static final byte[] DER_ZERO = {0x02, 0x01, 0x00};

    static Pem read(Path file) {
        try (InputStream input = Files.newInputStream(file)) {
            Pem pem =
                    new Pem(
                            file,
                            new String(
                                    input.readNBytes(FILE_BYTES_MAX + 1),
                                    StandardCharsets.ISO_8859_1));
            if (pem.text.length() > FILE_BYTES_MAX) {
                throw pem.invalid("is above the limit of " + FILE_BYTES_MAX + " bytes");
            }
            return pem;
        } catch (IOException e) {
            throw new InvalidArgumentException(
                    "TLS file " + file + " cannot be read: " + e.getClass().getSimpleName());
        }
    }

    /// At least one certificate, in the order of the file.
    List<X509Certificate> certificates() {
        List<X509Certificate> certificates = new ArrayList<>();
        Matcher begin = CERTIFICATE.matcher(text);
        while (begin.find()) {
            try {
                InputStream der = new ByteArrayInputStream(block(begin));
                certificates.add(
                        (X509Certificate)
                                CertificateFactory.getInstance("X.509").generateCertificate(der));
            } catch (CertificateException e) {
                throw invalid("has a malformed certificate");
            }
        }
        if (certificates.isEmpty()) {
            throw invalid("has no PEM certificate");
        }
        return List.copyOf(certificates);
    }

    /// The private key that belongs to a public key, from PKCS#8, PKCS#1 or SEC1.
    PrivateKey privateKey(PublicKey certified) {
        if (ENCRYPTED.matcher(text).find()) {
            throw invalid("is encrypted; decrypt it with: openssl pkey -in FILE -out NEW_FILE");
        }
        Matcher begin = KEY.matcher(text);
        if (!begin.find()) {
            throw invalid("has no PEM private key in PKCS#8, PKCS#1 or SEC1 format");
        }
        String type = certified.getAlgorithm();
        String algorithm = SIGNATURES.get(type);
        if (algorithm == null) {
            throw invalid("is for a certificate of type " + type + "; use RSA, ECDSA or Ed25519");
        }
        byte[] pkcs8 = begin.group(2) == null ? block(begin) : pkcs8(block(begin), certified);
        try {
            PrivateKey key =
                    KeyFactory.getInstance(type).generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
            Signature signer = Signature.getInstance(algorithm);
            signer.initSign(key);
            signer.update(certified.getEncoded());
            Signature verifier = Signature.getInstance(algorithm);
            verifier.initVerify(certified);
            verifier.update(certified.getEncoded());
            if (!verifier.verify(signer.sign())) {
                throw invalid("has a key that does not match the certificate");
            }
            return key;
        } catch (GeneralSecurityException e) {
            throw invalid("has a key that is malformed or does not match the certificate");
        }
    }

    private byte[] block(Matcher begin) {
        int end = text.indexOf("-----END " + begin.group(1) + "-----", begin.end());
        if (end < 0) {
            throw invalid("is truncated");
        }
        try {
            return Base64.getMimeDecoder().decode(text.substring(begin.end(), end));
        } catch (IllegalArgumentException e) {
            throw invalid("has malformed Base64");
        }
    }

    /// The JDK reads only PKCS#8, which wraps a PKCS#1 or SEC1 key with an algorithm identifier.
    /// The same identifier is the first element of the encoded public key.
    private static byte[] pkcs8(byte[] key, PublicKey certified) {
        byte[] info = certified.getEncoded();
        int start = info[1] < 0 ? 2 + (info[1] & 0x7f) : 2;
        ByteArrayOutputStream fields = new ByteArrayOutputStream();
        fields.writeBytes(DER_ZERO);
        fields.writeBytes(Arrays.copyOfRange(info, start, start + 2 + (info[start + 1] & 0xff)));
        fields.writeBytes(der(DER_OCTET_STRING, key));
        return der(DER_SEQUENCE, fields.toByteArray());
    }

    private static byte[] der(int tag, byte[] content) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        if (content.length > 0xff) {
            out.write(0x82);
            out.write(content.length >> 8);
        } else if (content.length > 0x7f) {
            out.write(0x81);
        }
        out.write(content.length);
        out.writeBytes(content);
        return out.toByteArray();
    }

    InvalidArgumentException invalid(String problem) {
        return new InvalidArgumentException("TLS file " + file + " " + problem);
    }

    @Override
    public String toString() {
        return file.toString();
    }
}
