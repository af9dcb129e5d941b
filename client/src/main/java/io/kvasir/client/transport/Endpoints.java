package io.kvasir.client.transport;

import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.proto.tls.MissingRoleException;
import io.kvasir.proto.tls.Role;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/// The diagnosis of endpoints that cannot be a router's gRPC address, and of TLS mismatches.
public final class Endpoints {
    private static final String ADVICE =
            "must be HOST:PORT, the gRPC port of a router, such as 127.0.0.1:7400";

    /// A header that only DynamoDB responses have.
    private static final Metadata.Key<String> CHECKSUM =
            Metadata.Key.of("x-amz-crc32", Metadata.ASCII_STRING_MARSHALLER);

    /// `HTTP/`, as Netty quotes the first bytes of a response that is not HTTP/2.
    private static final String HTTP_1_HEX = "first 5 bytes: 485454502f";

    /// The start of a TLS alert record, quoted in the same way.
    private static final String TLS_ALERT_HEX = "first 5 bytes: 1503";

    private static final Pattern CERTIFICATE_ALERT =
            Pattern.compile("(?i)alert.*(certificate|unknown_ca)");
    private static final int CAUSES_MAX = 16;
    private static final String AUTHORITY_OPTION =
            "--tls-authority FILE (in Java: builder.tls(file))";
    static final String ENABLE_TLS = "enable it with " + AUTHORITY_OPTION;

    private Endpoints() {}

    /// Rejects a list that has only URLs. With one valid address, a client skips the others.
    public static void rejectUrls(List<String> endpoints) {
        if (!endpoints.isEmpty() && endpoints.stream().allMatch(Endpoints::isUrl)) {
            throw malformed(endpoints.getFirst());
        }
    }

    /// Returns the error for an endpoint that is not `HOST:PORT`.
    public static InvalidArgumentException malformed(String endpoint) {
        String url =
                ", not a URL. URLs of the DynamoDB port (8000 by default) are for AWS SDKs and tools";
        return new InvalidArgumentException(
                "endpoint '" + endpoint + "' " + ADVICE + (isUrl(endpoint) ? url : ""));
    }

    static boolean isMismatch(StatusRuntimeException failure) {
        return mismatch("", failure).isPresent();
    }

    /// Returns advice if a failed call shows that the endpoint serves another protocol, or that a
    /// certificate was rejected. An HTTP error from a proxy or a closed connection shows nothing:
    /// routers may be starting.
    ///
    /// The codes are not retried, and do not hide the unknown outcome of an earlier attempt.
    static Optional<RequestFailure> mismatch(String endpoint, StatusRuntimeException failure) {
        String subject = "endpoint '" + endpoint + "' ";
        List<Throwable> causes =
                Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
                        .limit(CAUSES_MAX)
                        .toList();
        return protocol(failure)
                .map(found -> found + "; it " + ADVICE)
                .or(() -> tlsMode(causes))
                .map(found -> RequestFailure.of(ErrorCode.UNSUPPORTED, subject + found))
                .or(() ->
                        certificate(causes)
                                .map(found ->
                                        RequestFailure.of(
                                                ErrorCode.UNAUTHENTICATED, subject + found)));
    }

    private static Optional<String> tlsMode(List<Throwable> causes) {
        for (Throwable cause : causes) {
            String message = String.valueOf(cause.getMessage());
            // By name, because a shaded Netty has another package.
            if (cause.getClass().getSimpleName().equals("NotSslRecordException")) {
                return Optional.of(
                        "does not serve TLS; connect without it, or set client-tls on the router");
            }
            if (message.contains(TLS_ALERT_HEX)) {
                return Optional.of("requires TLS; " + ENABLE_TLS);
            }
            if (message.contains("Failed ALPN") || message.contains("no_application_protocol")) {
                return Optional.of("serves HTTPS without HTTP/2; it " + ADVICE);
            }
        }
        return Optional.empty();
    }

    private static Optional<String> certificate(List<Throwable> causes) {
        for (Throwable cause : causes) {
            if (cause instanceof MissingRoleException missing && missing.role() == Role.MEMBER) {
                return Optional.of(
                        "must be a control plane, for direct mode with TLS ("
                                + cause.getMessage()
                                + ")");
            }
            if (cause instanceof CertificateException) {
                return Optional.of(
                        "has a certificate that is not trusted ("
                                + causes.getLast().getMessage()
                                + "); it must be valid now, name the endpoint's host, and be signed"
                                + " by an authority in "
                                + AUTHORITY_OPTION);
            }
            if (cause instanceof SSLException
                    && CERTIFICATE_ALERT.matcher(String.valueOf(cause.getMessage())).find()) {
                return Optional.of(
                        "requires a valid client certificate of its authority, as nodes and control"
                                + " planes do ("
                                + cause.getMessage()
                                + ")");
            }
        }
        return Optional.empty();
    }

    private static Optional<String> protocol(StatusRuntimeException failure) {
        Metadata headers = failure.getTrailers();
        if (headers != null && headers.containsKey(CHECKSUM)) {
            return Optional.of("is a DynamoDB port, which is for AWS SDKs and tools");
        }
        Throwable cause = failure.getStatus().getCause();
        return cause != null && String.valueOf(cause.getMessage()).contains(HTTP_1_HEX)
                ? Optional.of("serves HTTP/1.1, as the admin port (console and metrics) does")
                : Optional.empty();
    }

    private static boolean isUrl(String endpoint) {
        return endpoint.contains("://");
    }
}
