package io.kvasir.router.auth;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The parsed `Credential` and `SignedHeaders` of a request, which a client repeats for a day. They
/// may be invalid: [SignatureV4] checks them for each request.
final class Signer {
    static final String TARGET = "x-amz-target";
    static final int CREDENTIAL_PARTS = 5;

    /// The access key id, day, region, service and terminator.
    final String[] credential;

    /// The credential without its access key id.
    final String scope;

    /// In lower case.
    final String[] headers;

    final boolean repeatsHeader;
    final boolean signsHost;
    final boolean signsTarget;

    private volatile @Nullable SigningKey key;

    /// A key is valid only while its access key still has this secret.
    private static final class SigningKey {
        final String secret;
        final byte[] bytes;

        SigningKey(String secret, byte[] bytes) {
            this.secret = secret;
            this.bytes = bytes;
        }
    }

    Signer(SignedRequest signed) {
        String whole = withoutSlashesAtEnd(signed.credential());
        credential = whole.split("/", -1);
        scope = whole.substring(whole.indexOf('/') + 1);
        headers = signed.signedHeaders().toLowerCase(Locale.ROOT).split(";", -1);
        Set<String> names = new HashSet<>(Arrays.asList(headers));
        repeatsHeader = names.size() < headers.length;
        // An HTTP/2 client may sign `:authority` in place of `host`.
        signsHost = names.contains("host") || names.contains(":authority");
        signsTarget = names.contains(TARGET);
    }

    private static String withoutSlashesAtEnd(String credential) {
        int end = credential.length();
        while (end > 0 && credential.charAt(end - 1) == '/') {
            end--;
        }
        return credential.substring(0, end);
    }

    /// Returns the signing key. It overwrites the thread's [SigningBuffer].
    byte[] key(String secret) {
        @Nullable SigningKey known = key;
        if (known == null || !known.secret.equals(secret)) {
            byte[] bytes = ("AWS4" + secret).getBytes(StandardCharsets.UTF_8);
            for (int i = 1; i < CREDENTIAL_PARTS; i++) {
                bytes = SigningBuffer.empty().add(credential[i]).hmac(bytes);
            }
            known = new SigningKey(secret, bytes);
            key = known;
        }
        return known.bytes;
    }
}
