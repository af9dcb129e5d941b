package io.kvasir.router.access;

import com.google.common.base.Ascii;
import com.google.common.base.Strings;
import io.kvasir.access.policy.AccessRequest;
import io.kvasir.access.policy.ConditionKey;
import io.kvasir.router.http.HttpRequest;
import io.kvasir.router.http.RemoteEnd;

/// The API, operation and connection by which a request arrived.
///
/// @param api `grpc` or `dynamodb`
/// @param userAgent the value of `aws:UserAgent`
public record Origin(String api, String operation, RemoteEnd peer, String userAgent) {
    /// Jobs store the user agent of their owner.
    private static final int USER_AGENT_CHARS_MAX = 1024;

    public Origin {
        userAgent = Ascii.truncate(userAgent, USER_AGENT_CHARS_MAX, "");
    }

    /// For a request that no policy decides about.
    public Origin(String api, String operation, RemoteEnd peer) {
        this(api, operation, peer, "");
    }

    public static Origin of(String api, String operation, HttpRequest request) {
        return new Origin(
                api, operation, request.peer(), Strings.nullToEmpty(request.header("user-agent")));
    }

    /// Sets the condition keys that describe the connection.
    AccessRequest.Builder describe(AccessRequest.Builder request) {
        return request.with(ConditionKey.SOURCE_IP, peer.address())
                .with(ConditionKey.SECURE_TRANSPORT, Boolean.toString(peer.isSecure()))
                .with(ConditionKey.USER_AGENT, userAgent);
    }
}
