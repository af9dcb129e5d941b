package io.kvasir.router.auth;

import static io.kvasir.router.auth.Authenticator.rejected;

import io.kvasir.router.auth.AuthResult.Authenticated;
import io.kvasir.router.auth.AuthResult.Reason;
import io.kvasir.router.http.HttpRequest;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A verifier for AWS Signature Version 4, in header and presigned form, with AWS's order of checks
/// and error messages. Source: AWS's Signature Version 4 reference.
final class SignatureV4 {
    static final String ALGORITHM = "AWS4-HMAC-SHA256";
    private static final String TERMINATOR = "aws4_request";
    private static final int DAY_CHARS = 8;
    private static final Duration CLOCK_SKEW_MAX = Duration.ofMinutes(15);
    private static final Duration EXPIRES_MAX = Duration.ofDays(7);

    /// Only a valid signature adds a signer to the cache. A full cache is cleared.
    private static final int CACHED_SIGNERS_MAX = 4096;

    private static final int CACHED_SIGNER_CHARS_MAX = 1024;

    /// Clients' clocks differ, so several seconds are in use at once.
    private static final int CACHED_DATES = 64;

    private static final DateTimeFormatter DATE =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'", Locale.ROOT);

    private record SignerText(String credential, String signedHeaders) {}

    private record ParsedDate(String text, long epochMillis) {}

    private final Function<String, @Nullable String> secrets;
    private final String service;
    private final Map<SignerText, Signer> signers = new ConcurrentHashMap<>();

    /// By hash. It needs no lock, because its elements are immutable.
    private final @Nullable ParsedDate[] dates = new ParsedDate[CACHED_DATES];

    SignatureV4(Function<String, @Nullable String> secrets, String service) {
        this.secrets = secrets;
        this.service = service;
    }

    AuthResult verify(HttpRequest request, SignedRequest signed, long nowMillis) {
        @Nullable ParsedDate date = parsed(signed.date());
        if (date == null) {
            return rejected(
                    Reason.INCOMPLETE_SIGNATURE,
                    "Date must be in ISO-8601 'basic format'. Got '"
                            + signed.date()
                            + "'. See http://en.wikipedia.org/wiki/ISO_8601");
        }
        Optional<AuthResult> outOfTime = checkTime(signed, date.epochMillis(), nowMillis);
        if (outOfTime.isPresent()) {
            return outOfTime.get();
        }
        SignerText text = new SignerText(signed.credential(), signed.signedHeaders());
        @Nullable Signer known = signers.get(text);
        Signer signer = known == null ? new Signer(signed) : known;
        AuthResult result = verify(request, signed, signer);
        if (known == null
                && result instanceof Authenticated
                && text.credential().length() + text.signedHeaders().length()
                        <= CACHED_SIGNER_CHARS_MAX) {
            if (signers.size() >= CACHED_SIGNERS_MAX) {
                signers.clear();
            }
            signers.put(text, signer);
        }
        return result;
    }

    private AuthResult verify(HttpRequest request, SignedRequest signed, Signer signer) {
        if (signer.repeatsHeader) {
            // Otherwise a small request could make the router hash a long header many times.
            return rejected(
                    Reason.INVALID_SIGNATURE, "A header is named twice in 'SignedHeaders'.");
        }
        if (!signer.signsHost) {
            return rejected(
                    Reason.INVALID_SIGNATURE,
                    "'Host' must be a 'SignedHeader' in the AWS Authorization.");
        }
        // X-Amz-Target selects the operation, and many operations accept the same body. If it were
        // unsigned, a captured request could be replayed as another operation.
        if (!signer.signsTarget && request.header(Signer.TARGET) != null) {
            return rejected(
                    Reason.INVALID_SIGNATURE,
                    "'X-Amz-Target' must be a 'SignedHeader' in the AWS Authorization.");
        }
        if (!signed.algorithm().equals(ALGORITHM)) {
            return rejected(
                    Reason.INCOMPLETE_SIGNATURE,
                    "Unsupported AWS 'algorithm': '"
                            + signed.algorithm()
                            + "' (only AWS4-HMAC-SHA256 for now). ");
        }
        return verifyCredential(request, signed, signer);
    }

    private Optional<AuthResult> checkTime(SignedRequest signed, long dateMillis, long nowMillis) {
        Duration valid = CLOCK_SKEW_MAX;
        if (signed.presigned()) {
            @Nullable Long seconds = wholeNumber(signed.expiresSeconds());
            if (seconds == null || seconds < 0 || seconds > EXPIRES_MAX.toSeconds()) {
                return Optional.of(
                        rejected(
                                Reason.INCOMPLETE_SIGNATURE,
                                "X-Amz-Expires must be a number from 0 to "
                                        + EXPIRES_MAX.toSeconds()
                                        + " seconds. Got '"
                                        + signed.expiresSeconds()
                                        + "'."));
            }
            // X-Amz-Expires can only shorten the time in which a leaked request can be replayed.
            if (seconds > 0 && seconds < valid.toSeconds()) {
                valid = Duration.ofSeconds(seconds);
            }
        }
        if (dateMillis < nowMillis - valid.toMillis()) {
            return Optional.of(
                    rejected(
                            Reason.INVALID_SIGNATURE,
                            "Signature expired: "
                                    + signed.date()
                                    + " is now earlier than "
                                    + shown(nowMillis - valid.toMillis())
                                    + " ("
                                    + shown(nowMillis)
                                    + " - "
                                    + valid.toMinutes()
                                    + " min.)"));
        }
        if (dateMillis > nowMillis + CLOCK_SKEW_MAX.toMillis()) {
            return Optional.of(
                    rejected(
                            Reason.INVALID_SIGNATURE,
                            "Signature not yet current: "
                                    + signed.date()
                                    + " is still later than "
                                    + shown(nowMillis + CLOCK_SKEW_MAX.toMillis())
                                    + " ("
                                    + shown(nowMillis)
                                    + " + 15 min.)"));
        }
        return Optional.empty();
    }

    private AuthResult verifyCredential(HttpRequest request, SignedRequest signed, Signer signer) {
        String[] parts = signer.credential;
        if (parts.length != Signer.CREDENTIAL_PARTS) {
            return rejected(
                    Reason.INCOMPLETE_SIGNATURE,
                    "Credential must have exactly 5 slash-delimited elements, e.g."
                            + " keyid/date/region/service/term, got '"
                            + signed.credential()
                            + "'");
        }
        String faults = "";
        String service = serviceOf(request);
        if (parts[2].isEmpty()) {
            faults += "Credential should be scoped to a valid region. ";
        }
        if (!parts[3].equals(service)) {
            faults += "Credential should be scoped to correct service: '" + service + "'. ";
        }
        if (!parts[4].equals(TERMINATOR)) {
            faults +=
                    "Credential should be scoped with a valid terminator: 'aws4_request', not '"
                            + parts[4]
                            + "'. ";
        }
        if (parts[1].length() != DAY_CHARS || !signed.date().startsWith(parts[1])) {
            faults +=
                    "Date in Credential scope does not match YYYYMMDD from ISO-8601 version"
                            + " of date from HTTP: '%s' != '%s', from '%s'."
                                    .formatted(
                                            parts[1],
                                            signed.date().substring(0, DAY_CHARS),
                                            signed.date());
        }
        if (!faults.isEmpty()) {
            return rejected(Reason.INVALID_SIGNATURE, faults.strip());
        }
        @Nullable String secret = secrets.apply(parts[0]);
        if (secret == null) {
            return rejected(
                    Reason.UNKNOWN_CLIENT,
                    "The security token included in the request is invalid.");
        }
        return verifySignature(request, signed, signer, signer.key(secret));
    }

    /// Application Auto Scaling shares the endpoint, and its clients sign for their own service.
    private String serviceOf(HttpRequest request) {
        return String.valueOf(request.header(Signer.TARGET)).startsWith("AnyScaleFrontendService.")
                ? "application-autoscaling"
                : service;
    }

    private static AuthResult verifySignature(
            HttpRequest request, SignedRequest signed, Signer signer, byte[] key) {
        byte[] hash = CanonicalRequest.of(request, signed, signer).sha256();
        byte[] expected = stringToSign(signed, signer, hash).hmac(key);
        if (SigningBuffer.empty().addHex(expected).contentEquals(signed.signature())) {
            return new Authenticated(signer.credential[0]);
        }
        String canonical = CanonicalRequest.of(request, signed, signer).text();
        return rejected(
                Reason.INVALID_SIGNATURE,
                "The request signature we calculated does not match the signature you provided."
                        + " Check your AWS Secret Access Key and signing method. Consult the"
                        + " service documentation for details.\n\nThe Canonical String for this"
                        + " request should have been\n'"
                        + canonical
                        + "'\n\nThe String-to-Sign should have been\n'"
                        + stringToSign(signed, signer, hash).text()
                        + "'\n");
    }

    private static SigningBuffer stringToSign(SignedRequest signed, Signer signer, byte[] hash) {
        SigningBuffer text = SigningBuffer.empty().add(ALGORITHM).add('\n');
        return text.add(signed.date()).add('\n').add(signer.scope).add('\n').addHex(hash);
    }

    private @Nullable ParsedDate parsed(String text) {
        int slot = Math.floorMod(text.hashCode(), CACHED_DATES);
        @Nullable ParsedDate date = dates[slot];
        if (date == null || !date.text().equals(text)) {
            try {
                long seconds = LocalDateTime.parse(text, DATE).toEpochSecond(ZoneOffset.UTC);
                date = new ParsedDate(text, TimeUnit.SECONDS.toMillis(seconds));
            } catch (DateTimeParseException e) {
                return null;
            }
            dates[slot] = date;
        }
        return date;
    }

    private static @Nullable Long wholeNumber(String text) {
        try {
            return Long.valueOf(text);
        } catch (NumberFormatException e) {
            return null;
        }
    }

    private static String shown(long epochMillis) {
        return DATE.format(Instant.ofEpochMilli(epochMillis).atOffset(ZoneOffset.UTC));
    }
}
