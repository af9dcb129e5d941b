package io.kvasir.access.role;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Splitter;
import com.nimbusds.jose.util.JSONObjectUtils;
import com.nimbusds.jwt.JWTClaimsSet;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// The copy of an identity token's claims that a session carries. If the role's conditions change,
/// they are checked against this copy to decide whether the session is still valid.
///
/// A session's size is limited. Values that do not fit are kept as hashes, which only a condition
/// without wildcards can match. Values whose hashes do not fit either are lost, and match nothing.
record SessionClaims(SessionKey key, String accessKeyId) {
    private static final String CLAIMS = "claims";
    private static final String HASHES = "hashes";
    private static final int HASH_CHARS = 6;

    /// The space that is never reserved for hashes, so that a claim with many values does not force
    /// the short claims to be hashed too.
    private static final int TEXT_BYTES_MIN = 400;

    /// @param matched the values that the role trusts, which are kept whatever their size
    /// @param bytesMax the limit of the session's JSON
    void write(
            JWTClaimsSet.Builder session,
            Map<String, List<String>> token,
            Map<String, List<String>> matched,
            int bytesMax) {
        Map<String, List<String>> kept = new LinkedHashMap<>(matched);
        session.claim(CLAIMS, kept).claim(HASHES, "");
        var others =
                token.entrySet().stream()
                        .filter(each ->
                                !each.getValue()
                                        .equals(matched.getOrDefault(each.getKey(), List.of())))
                        .sorted(Comparator.comparingInt(each -> bytes(Map.ofEntries(each))))
                        .toList();
        int free = bytesMax - bytes(session.build().toJSONObject());
        int values = others.stream().mapToInt(each -> each.getValue().size()).sum();
        int reserved = Math.max(0, Math.min(values * HASH_CHARS, free - TEXT_BYTES_MIN));
        StringBuilder hashes = new StringBuilder();
        for (var claim : others) {
            int bytes = bytes(Map.ofEntries(claim));
            if (bytes <= free - reserved) {
                kept.put(claim.getKey(), claim.getValue());
                free -= bytes;
            } else {
                claim.getValue().forEach(value -> hashes.append(hash(claim.getKey(), value)));
            }
        }
        hashes.setLength(Math.clamp(free - free % HASH_CHARS, 0, hashes.length()));
        session.claim(HASHES, hashes.toString());
    }

    /// Returns the values that are kept as text, and the hashed ones that the role names.
    @SuppressWarnings("unchecked") // A valid signature means that a server wrote it.
    Map<String, List<String>> read(JWTClaimsSet session, Role role) {
        var claims = new LinkedHashMap<>((Map<String, List<String>>) session.getClaim(CLAIMS));
        String joined = Objects.toString(session.getClaim(HASHES), "");
        if (!joined.isEmpty()) {
            List<String> hashes = Splitter.fixedLength(HASH_CHARS).splitToList(joined);
            role.patterns()
                    .forEach((claim, named) -> {
                        List<String> values =
                                new ArrayList<>(claims.getOrDefault(claim, List.of()));
                        named.stream()
                                .filter(each -> hashes.contains(hash(claim, each)))
                                .forEach(values::add);
                        claims.put(claim, values);
                    });
        }
        return claims;
    }

    /// Keyed and salted, so that nobody can choose a value that collides with another.
    private String hash(String claim, String value) {
        return key.hash(accessKeyId + claim.length() + " " + claim + value)
                .substring(0, HASH_CHARS);
    }

    private static int bytes(Map<String, ?> json) {
        return JSONObjectUtils.toJSONString(json).getBytes(UTF_8).length;
    }
}
