package io.kvasir.router.sts;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.xml.XmlEscapers;
import io.kvasir.access.oidc.TokenException;
import io.kvasir.access.policy.Account;
import io.kvasir.access.policy.Identity;
import io.kvasir.access.role.Session;
import io.kvasir.access.role.Sessions;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.ErrorText;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.router.access.Origin;
import io.kvasir.router.access.RoleAccess;
import io.kvasir.router.auth.AuthResult;
import io.kvasir.router.auth.Authenticator;
import io.kvasir.router.http.HttpHandler;
import io.kvasir.router.http.HttpReply;
import io.kvasir.router.http.HttpRequest;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/// The HTTP handler of STS's query protocol, which shares the DynamoDB port.
///
/// @param dynamoDb serves all other requests
/// @param authenticator checks signatures for the service `sts`
public record StsEndpoint(
        HttpHandler dynamoDb,
        RoleAccess roles,
        Account account,
        Authenticator authenticator,
        Executor threads)
        implements HttpHandler {
    private static final int BODY_BYTES_MAX = 64 << 10;
    private static final String FORM = "application/x-www-form-urlencoded";
    private static final String VERSION = "2011-06-15";
    private static final String NAMESPACE = "https://sts.amazonaws.com/doc/" + VERSION + "/";
    private static final String WEB_IDENTITY = "AssumeRoleWithWebIdentity";
    private static final String CALLER_IDENTITY = "GetCallerIdentity";

    /// The supported parameters. Others are rejected, because ignoring one such as a session policy
    /// would grant more than the caller wants.
    private static final List<String> PARAMETERS =
            List.of(
                    "Action",
                    "Version",
                    "RoleArn",
                    "RoleSessionName",
                    "DurationSeconds",
                    "WebIdentityToken");

    @Override
    public CompletableFuture<HttpReply> handle(HttpRequest request) {
        return isSts(request)
                ? CompletableFuture.supplyAsync(() -> respond(request), threads)
                : dynamoDb.handle(request);
    }

    private static boolean isSts(HttpRequest request) {
        boolean isPost = request.method().equals("POST");
        boolean isForm =
                request.headers()
                        .getOrDefault("content-type", "")
                        .regionMatches(true, 0, FORM, 0, FORM.length());
        return (isPost
                        && isForm
                        && request.body().length() <= BODY_BYTES_MAX
                        && namesSts(body(request)))
                || ((isPost || request.method().equals("GET"))
                        && request.header("x-amz-target") == null
                        && namesSts(request.rawQuery()));
    }

    private static boolean namesSts(String parameters) {
        return parameters.contains("Version=")
                ? parameters.contains("Version=" + VERSION)
                : parameters.contains("Action=AssumeRole")
                        || parameters.contains("Action=" + CALLER_IDENTITY);
    }

    private static String body(HttpRequest request) {
        return new String(request.body().array(), UTF_8);
    }

    private HttpReply respond(HttpRequest request) {
        try {
            Map<String, String> form = parameters(request);
            if (!required(form, "Version").equals(VERSION)) {
                throw new InvalidArgumentException(
                        "Version '" + form.get("Version") + "' must be " + VERSION);
            }
            String action = required(form, "Action");
            Origin origin = Origin.of("sts", action, request);
            return switch (action) {
                case WEB_IDENTITY -> assumeWithToken(origin, form);
                case "AssumeRole", CALLER_IDENTITY -> signed(origin, request, form);
                default ->
                        error(
                                400,
                                "InvalidAction",
                                "the action '%s' is not one of AssumeRole, %s and %s"
                                        .formatted(action, WEB_IDENTITY, CALLER_IDENTITY));
            };
        } catch (InvalidArgumentException e) {
            return error(400, "ValidationError", String.valueOf(e.getMessage()));
        } catch (TokenException e) {
            return switch (e.reason()) {
                case INVALID -> error(400, "InvalidIdentityToken", e.getMessage());
                case EXPIRED -> error(400, "ExpiredTokenException", e.getMessage());
                case DENIED -> error(403, "AccessDenied", e.getMessage());
                case ISSUER_UNAVAILABLE -> error(400, "IDPCommunicationError", e.getMessage());
            };
        }
    }

    private static Map<String, String> parameters(HttpRequest request) {
        if (request.body().length() > BODY_BYTES_MAX) {
            throw new InvalidArgumentException(
                    "the body has %d bytes; the limit is %d"
                            .formatted(request.body().length(), BODY_BYTES_MAX));
        }
        Map<String, String> form = new LinkedHashMap<>();
        for (String part : List.of(request.rawQuery(), body(request))) {
            decoded(part)
                    .forEach((name, values) -> {
                        String first = form.computeIfAbsent(name, _ -> values.getFirst());
                        // The authenticator reads the X-Amz- parameters of a presigned URL.
                        if (!(PARAMETERS.contains(name) || name.startsWith("X-Amz-"))
                                || !values.stream().allMatch(first::equals)) {
                            throw new InvalidArgumentException(
                                    "the parameter '"
                                            + name
                                            + "' is repeated, or not one of "
                                            + PARAMETERS);
                        }
                    });
        }
        return form;
    }

    private static Map<String, List<String>> decoded(String parameters) {
        try {
            return new QueryStringDecoder(parameters, false).parameters();
        } catch (IllegalArgumentException _) {
            throw new InvalidArgumentException("a parameter has an invalid percent-encoding");
        }
    }

    private static String required(Map<String, String> form, String name) {
        String value = form.getOrDefault(name, "");
        if (value.isEmpty()) {
            throw new InvalidArgumentException("the parameter " + name + " is required");
        }
        return value;
    }

    private Sessions.Request sessionRequest(Map<String, String> form) {
        Optional<String> seconds = Optional.ofNullable(form.get("DurationSeconds"));
        if (seconds.isPresent() && !seconds.get().matches("\\d{1,9}")) {
            throw new InvalidArgumentException(
                    "DurationSeconds '" + seconds.get() + "' must be a number of at most 9 digits");
        }
        return new Sessions.Request(
                roles.roleName(required(form, "RoleArn")),
                required(form, "RoleSessionName"),
                seconds.map(Long::valueOf).map(Duration::ofSeconds));
    }

    private HttpReply assumeWithToken(Origin origin, Map<String, String> form) {
        RoleAccess.WebSession web =
                roles.assumeWithToken(
                        origin, sessionRequest(form), required(form, "WebIdentityToken"));
        return result(
                origin,
                session(web.session()),
                text("SubjectFromWebIdentityToken", claim(web, "sub")),
                text("Provider", claim(web, "iss")),
                text("Audience", claim(web, "aud")));
    }

    private static String claim(RoleAccess.WebSession web, String name) {
        return web.claims().getOrDefault(name, List.of("")).getFirst();
    }

    private HttpReply signed(Origin origin, HttpRequest request, Map<String, String> form) {
        AuthResult result = authenticator.authenticate(request);
        if (result instanceof AuthResult.Rejected rejected) {
            String code =
                    switch (rejected.reason()) {
                        case MISSING_TOKEN -> "MissingAuthenticationToken";
                        case INCOMPLETE_SIGNATURE -> "IncompleteSignature";
                        case INVALID_SIGNATURE -> "SignatureDoesNotMatch";
                        case UNKNOWN_CLIENT -> "InvalidClientTokenId";
                    };
            roles.auditRejection(origin, Authenticator.accessKeyId(request), code);
            return error(403, code, rejected.message());
        }
        if (origin.operation().equals(CALLER_IDENTITY) && !roles.hasUsers()) {
            // Without users, every caller may do everything.
            return callerIdentity(origin, "arn:aws:iam::" + account.id() + ":root", account.id());
        }
        String keyId = ((AuthResult.Authenticated) result).accessKeyId();
        Identity caller = roles.caller(origin, keyId, Authenticator.sessionToken(request));
        return origin.operation().equals(CALLER_IDENTITY)
                ? callerIdentity(origin, caller.arn(account), caller.userId())
                : result(
                        origin,
                        session(roles.assumeWithKey(origin, sessionRequest(form), caller, keyId)));
    }

    private HttpReply callerIdentity(Origin origin, String arn, String id) {
        return result(origin, text("Arn", arn), text("UserId", id), text("Account", account.id()));
    }

    private String session(Session session) {
        return element(
                        "Credentials",
                        text("AccessKeyId", session.credentials().accessKeyId()),
                        text("SecretAccessKey", session.credentials().secret()),
                        text("SessionToken", session.credentials().token()),
                        text("Expiration", session.expiry().toString()))
                + element(
                        "AssumedRoleUser",
                        text("Arn", session.identity().arn(account)),
                        text("AssumedRoleId", session.identity().userId()));
    }

    private static HttpReply result(Origin origin, String... members) {
        String id = UUID.randomUUID().toString();
        String content =
                element(origin.operation() + "Result", members)
                        + element("ResponseMetadata", text("RequestId", id));
        return reply(200, origin.operation() + "Response", content, id);
    }

    private static HttpReply error(int status, String code, String message) {
        String id = UUID.randomUUID().toString();
        String error =
                element(
                        "Error",
                        text("Type", "Sender"),
                        text("Code", code),
                        text("Message", ErrorText.message(message)));
        return reply(status, "ErrorResponse", error + text("RequestId", id), id);
    }

    private static HttpReply reply(int status, String root, String content, String requestId) {
        SequencedMap<String, String> headers = new LinkedHashMap<>();
        headers.put("x-amzn-RequestId", requestId);
        headers.put("Content-Type", "text/xml");
        headers.put("Cache-Control", "no-store");
        String xml = "<%1$s xmlns=\"%2$s\">%3$s</%1$s>\n".formatted(root, NAMESPACE, content);
        return new HttpReply(status, headers, Bytes.utf8(xml));
    }

    private static String element(String name, String... children) {
        return "<" + name + ">" + String.join("", children) + "</" + name + ">";
    }

    private static String text(String name, String value) {
        return element(name, XmlEscapers.xmlContentEscaper().escape(value));
    }

    @Override
    public HttpReply rejectTooLong(long bodyBytesMax) {
        return dynamoDb.rejectTooLong(bodyBytesMax);
    }

    @Override
    public CompletableFuture<Boolean> capacity(int requests) {
        return dynamoDb.capacity(requests);
    }

    @Override
    public HttpReply rejectOverloaded() {
        return dynamoDb.rejectOverloaded();
    }
}
