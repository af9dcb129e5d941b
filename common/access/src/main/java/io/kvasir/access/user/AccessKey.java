package io.kvasir.access.user;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Locale;
import java.util.regex.Pattern;

/// A generated access key.
public record AccessKey(String id, String secret) {
    private static final int ID_BYTES = 8;
    private static final int SECRET_BYTES = 20;
    private static final Pattern GENERATED_ID = Pattern.compile("KVAK[0-9A-F]{16}");

    public static AccessKey generate() {
        return new AccessKey(
                "KVAK" + randomHex(ID_BYTES).toUpperCase(Locale.ROOT), randomHex(SECRET_BYTES));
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
