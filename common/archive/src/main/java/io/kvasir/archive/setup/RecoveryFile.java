package io.kvasir.archive.setup;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.kvasir.files.DurableFiles;
import io.kvasir.model.cluster.ClusterId;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.v1.BackupSetup;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;

/// The text file with all that is needed to open a lost cluster's archive. Its lines have the form
/// `NAME = VALUE`, so that an operator can correct the location or the credentials.
///
/// @param access has only the location, the credentials, the authorities and the keys
/// @param isSealed whether the objects from before the key were sealed. Any other unencrypted one
///   is then forged, even if the seal has vanished from the archive.
public record RecoveryFile(ClusterId cluster, BackupSetup access, boolean isSealed) {
    private static final int BYTES_MAX = 1 << 20;
    private static final String FORMAT = "kvasir-recovery-file = 1";
    private static final String NOTE =
            """
            # This file equals an administrator's access to the cluster. Keep it away from its machines.
            # To restore everything on a new cluster: kvasir backup rebuild THIS-FILE
            """;

    public RecoveryFile(ClusterId cluster, BackupSetup access) {
        this(cluster, access, false);
    }

    /// @throws InvalidArgumentException if no genuine object can need `--accept-unencrypted`
    public void requireUnsealed() {
        if (isSealed) {
            throw new InvalidArgumentException(
                    "--accept-unencrypted is for an archive that was never sealed; the recovery file says that this one was, so its other unencrypted objects may be forged");
        }
    }

    /// @throws InvalidArgumentException if it is no recovery file; the message does not quote it
    public static RecoveryFile read(Path file) throws IOException {
        List<String> lines;
        try (InputStream in = Files.newInputStream(file)) {
            lines =
                    new String(in.readNBytes(BYTES_MAX), StandardCharsets.UTF_8)
                            .lines()
                            .map(String::strip)
                            .toList();
        }
        if (!lines.contains(FORMAT)) {
            throw invalid(file, "it lacks the line `" + FORMAT + "`");
        }
        BackupSetup.Builder access = BackupSetup.newBuilder();
        String cluster = "";
        boolean isSealed = false;
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            if (line.isEmpty() || line.startsWith("#") || line.equals(FORMAT)) {
                continue;
            }
            String[] pair = line.split("\\s*=\\s*", 2);
            String value = pair.length == 2 ? pair[1] : "";
            switch (pair[0]) {
                case "cluster" -> cluster = value;
                case "sealed" -> isSealed = !value.equals("false");
                case "location" -> access.setLocation(value);
                case "access-key-id" -> access.setAccessKeyId(value);
                case "secret-access-key" -> access.setSecretAccessKey(value);
                case "key" -> access.addKeys(key(file, i + 1, value));
                case "certificate-authority" ->
                        access.addAuthorities(authority(file, i + 1, value));
                default -> throw invalid(file, "line " + (i + 1) + " has an unknown name");
            }
        }
        if (!cluster.matches("[0-9a-f]{16}")
                || access.getLocation().isEmpty()
                || access.getKeysCount() == 0) {
            throw invalid(
                    file, "it needs a cluster of 16 hexadecimal digits, a location and a key");
        }
        return new RecoveryFile(ClusterId.parse(cluster), access.build(), isSealed);
    }

    private static ByteString key(Path file, int line, String value) {
        if (!value.matches("\\p{XDigit}{64}")) {
            throw invalid(file, "the key in line " + line + " must have 64 hexadecimal digits");
        }
        return ByteString.fromHex(value);
    }

    private static ByteString authority(Path file, int line, String value) {
        try {
            return ByteString.copyFrom(Base64.getDecoder().decode(value));
        } catch (IllegalArgumentException e) {
            throw invalid(file, "the certificate authority in line " + line + " must be in Base64");
        }
    }

    private static InvalidArgumentException invalid(Path file, String fault) {
        return new InvalidArgumentException(file + " is not a valid recovery file: " + fault);
    }

    /// Replaces the file atomically and durably. Only its owner can read it.
    public void write(Path file) throws IOException {
        StringBuilder text = new StringBuilder(NOTE + FORMAT);
        text.append("\ncluster = ")
                .append(cluster)
                .append("\nlocation = ")
                .append(access.getLocation());
        if (!access.getAccessKeyId().isEmpty()) {
            text.append("\naccess-key-id = ").append(access.getAccessKeyId());
            text.append("\nsecret-access-key = ").append(access.getSecretAccessKey());
        }
        for (ByteString key : access.getKeysList()) {
            text.append("\nkey = ").append(HexFormat.of().formatHex(key.toByteArray()));
        }
        for (ByteString authority : access.getAuthoritiesList()) {
            text.append("\ncertificate-authority = ")
                    .append(Base64.getEncoder().encodeToString(authority.toByteArray()));
        }
        if (isSealed) {
            text.append("\nsealed = true");
        }
        DurableFiles.replace(
                file.toAbsolutePath(),
                StandardCharsets.UTF_8.encode(text + "\n"),
                DurableFiles.Readers.OWNER);
    }

    /// Identifies a setup's credentials. Without the key, it does not help to guess them.
    public static String credentialsDigest(BackupSetup setup, ByteString key) {
        return Hashing.hmacSha256(key.toByteArray())
                .hashString(
                        "credentials\n"
                                + setup.getAccessKeyId()
                                + "\n"
                                + setup.getSecretAccessKey(),
                        StandardCharsets.UTF_8)
                .toString();
    }

    /// Omits the secrets.
    @Override
    public String toString() {
        return "the recovery file of cluster " + cluster;
    }
}
