package io.kvasir.access.user;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/// An access key, which may be unverified.
public record AccessKey(String id, String secret) {
    private static final String BASIC = "Basic ";
    private static final int ID_BYTES = 8;
    private static final int SECRET_BYTES = 20;
    private static final Pattern GENERATED_ID = Pattern.compile("KVAK[0-9A-F]{16}");

    public static AccessKey generate() {
        return new AccessKey(
                "KVAK" + randomHex(ID_BYTES).toUpperCase(Locale.ROOT), randomHex(SECRET_BYTES));
    }

    /// Reads an Authorization header: `Basic`, then `id:secret` in Base64.
    public static Optional<AccessKey> ofHeader(String header) {
        if (!header.regionMatches(true, 0, BASIC, 0, BASIC.length())) {
            return Optional.empty();
        }
        try {
            byte[] decoded = Base64.getDecoder().decode(header.substring(BASIC.length()).strip());
            String[] pair = new String(decoded, StandardCharsets.UTF_8).split(":", 2);
            return pair.length == 2
                    ? Optional.of(new AccessKey(pair[0], pair[1]))
                    : Optional.empty();
        } catch (IllegalArgumentException notBase64) {
            return Optional.empty();
        }
    }

    /// Compares the secret in constant time.
    public boolean hasSecret(String expected) {
        int difference = secret.length() ^ expected.length();
        for (int i = 0; i < secret.length() && !expected.isEmpty(); i++) {
            difference |= secret.charAt(i) ^ expected.charAt(i < expected.length() ? i : 0);
        }
        return difference == 0;
    }

    /// Whether the text has the form of the ids that [#generate] makes.
    public static boolean isGeneratedId(String id) {
        return GENERATED_ID.matcher(id).matches();
    }

    private static String randomHex(int length) {
        byte[] bytes = new byte[length];
        new SecureRandom().nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    /// The key as in a users file.
    public JsonNode toJson() {
        return JsonNodeFactory.instance.objectNode().put("id", id).put("secret", secret);
    }

    /// Omits the secret.
    @Override
    public String toString() {
        return id;
    }
}
