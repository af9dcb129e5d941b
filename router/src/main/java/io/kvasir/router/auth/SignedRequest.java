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
    private static final List<String> QUERY_PARTS =
            List.of(
                    "X-Amz-Algorithm",
                    "X-Amz-Credential",
                    "X-Amz-Signature",
                    "X-Amz-SignedHeaders",
                    "X-Amz-Date");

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
        StringBuilder missing = new StringBuilder();
        String credential = part(header, "Credential=", missing);
        String signature = part(header, "Signature=", missing);
        String signedHeaders = part(header, "SignedHeaders=", missing);
        @Nullable String date = request.header("x-amz-date");
        date = date == null ? request.header("date") : date;
        if (date == null) {
            missing.append(
                    "Authorization header requires existence of either a 'X-Amz-Date' or a 'Date'"
                            + " header. ");
        }
        if (!missing.isEmpty()) {
            return unreadable(Reason.INCOMPLETE_SIGNATURE, missing + "Authorization=" + header);
        }
        return new Read(
                new SignedRequest(
                        word(header, 0),
                        credential,
                        signedHeaders,
                        signature,
                        date == null ? "" : date,
                        "0",
                        false));
    }

    /// @param name includes the trailing equals sign
    /// @param missing receives an error message if the part is absent
    private static String part(String header, String name, StringBuilder missing) {
        int start = header.indexOf(name);
        while (start > 0 && !isBetweenParts(header.charAt(start - 1))) {
            start = header.indexOf(name, start + 1);
        }
        String value = start < 0 ? "" : word(header, start + name.length());
        if (value.isEmpty()) {
            missing.append("Authorization header requires '")
                    .append(name, 0, name.length() - 1)
                    .append("' parameter. ");
        }
        return value;
    }

    private static String word(String header, int start) {
        int comma = header.indexOf(',', start);
        int end = comma < 0 ? header.length() : comma;
        int space = header.indexOf(' ', start, end);
        return header.substring(start, space < 0 ? end : space);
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
