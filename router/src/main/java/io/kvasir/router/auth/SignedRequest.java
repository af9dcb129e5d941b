package io.kvasir.router.auth;

import static io.kvasir.router.auth.Authenticator.rejected;

import io.kvasir.router.auth.AuthResult.Reason;
import io.kvasir.router.auth.AuthResult.Rejected;
import io.kvasir.router.http.HttpRequest;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The signature fields of a request, from the `Authorization` header or a presigned query.
///
/// @param date as sent, in ISO 8601 basic format
/// @param expiresSeconds the validity of a presigned request; 0 in the header form
record SignedRequest(
        String algorithm,
        String credential,
        String signedHeaders,
        String signature,
        String date,
        String expiresSeconds,
        boolean presigned) {
    private static final String NO_DATE =
            "Authorization header requires existence of either a 'X-Amz-Date' or a 'Date' header. ";
    private static final List<String> QUERY_PARTS =
            List.of(
                    "X-Amz-Algorithm",
                    "X-Amz-Credential",
                    "X-Amz-Signature",
                    "X-Amz-SignedHeaders",
                    "X-Amz-Date");

    // Most requests repeat these texts of the previous one, and then need no copy or new hash. Any
    // value will do, so races are harmless.
    private static String lastCredential = "";
    private static String lastSignedHeaders = "";

    sealed interface Result {}

    record Read(SignedRequest signed) implements Result {}

    record Unreadable(Rejected rejected) implements Result {}

    static Result read(HttpRequest request) {
        @Nullable String header = request.header("authorization");
        Map<String, String> query = CanonicalRequest.decodedQuery(request.rawQuery());
        boolean inQuery = query.containsKey("X-Amz-Algorithm");
        if (header != null && inQuery) {
            return unreadable(
                    Reason.INVALID_SIGNATURE,
                    "Found both 'X-Amz-Algorithm' as a query-string param and 'Authorization' as"
                            + " HTTP header.");
        }
        if (inQuery) {
            return readQuery(query);
        }
        if (header == null || !header.strip().startsWith("AWS4-")) {
            return unreadable(Reason.MISSING_TOKEN, "Request is missing Authentication Token");
        }
        return readHeader(request, header.strip());
    }

    private static Result readHeader(HttpRequest request, String header) {
        String credential = part(header, "Credential=", lastCredential);
        String signature = part(header, "Signature=", "");
        String signedHeaders = part(header, "SignedHeaders=", lastSignedHeaders);
        if (!credential.equals(lastCredential) || !signedHeaders.equals(lastSignedHeaders)) {
            lastCredential = credential;
            lastSignedHeaders = signedHeaders;
        }
        @Nullable String date = request.header("x-amz-date");
        date = date == null ? request.header("date") : date;
        if (credential.isEmpty()
                || signature.isEmpty()
                || signedHeaders.isEmpty()
                || date == null) {
            return unreadable(
                    Reason.INCOMPLETE_SIGNATURE,
                    missing("Credential", credential)
                            + missing("Signature", signature)
                            + missing("SignedHeaders", signedHeaders)
                            + (date == null ? NO_DATE : "")
                            + "Authorization="
                            + header);
        }
        String algorithm = word(header, 0, SignatureV4.ALGORITHM);
        return new Read(
                new SignedRequest(
                        algorithm, credential, signedHeaders, signature, date, "0", false));
    }

    private static String missing(String part, String value) {
        return value.isEmpty() ? "Authorization header requires '" + part + "' parameter. " : "";
    }

    /// Returns an empty text if the part is absent.
    ///
    /// @param name includes the trailing equals sign
    private static String part(String header, String name, String likely) {
        int start = header.indexOf(name);
        while (start > 0 && !isBetweenParts(header.charAt(start - 1))) {
            start = header.indexOf(name, start + 1);
        }
        return start < 0 ? "" : word(header, start + name.length(), likely);
    }

    /// @param likely returned in place of an equal copy
    private static String word(String header, int start, String likely) {
        int comma = header.indexOf(',', start);
        int end = comma < 0 ? header.length() : comma;
        int space = header.indexOf(' ', start, end);
        int length = (space < 0 ? end : space) - start;
        return length == likely.length() && header.startsWith(likely, start)
                ? likely
                : header.substring(start, start + length);
    }

    private static boolean isBetweenParts(char c) {
        return c == ',' || c == ' ';
    }

    private static Result readQuery(Map<String, String> query) {
        StringBuilder missing = new StringBuilder();
        for (String part : QUERY_PARTS) {
            if (query.getOrDefault(part, "").isEmpty()) {
                missing.append("AWS query-string parameters must include '")
                        .append(part)
                        .append("'. ");
            }
        }
        if (!missing.isEmpty()) {
            return unreadable(
                    Reason.INCOMPLETE_SIGNATURE,
                    missing + "Re-examine the query-string parameters.");
        }
        return new Read(
                new SignedRequest(
                        query.getOrDefault("X-Amz-Algorithm", ""),
                        query.getOrDefault("X-Amz-Credential", ""),
                        query.getOrDefault("X-Amz-SignedHeaders", ""),
                        query.getOrDefault("X-Amz-Signature", ""),
                        query.getOrDefault("X-Amz-Date", ""),
                        query.getOrDefault("X-Amz-Expires", "0"),
                        true));
    }

    /// The first element of the credential.
    String accessKeyId() {
        int slash = credential.indexOf('/');
        return slash < 0 ? credential : credential.substring(0, slash);
    }

    private static Unreadable unreadable(Reason reason, String message) {
        return new Unreadable(rejected(reason, message));
    }
}
