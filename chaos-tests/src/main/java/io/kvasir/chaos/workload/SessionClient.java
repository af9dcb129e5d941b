package io.kvasir.chaos.workload;

import io.kvasir.chaos.workload.DynamoDbCaller.Response;
import java.time.Instant;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import software.amazon.awssdk.identity.spi.AwsSessionCredentialsIdentity;

/// A client with temporary credentials. Every router, also after a restart, must give a session the
/// permissions of its role until it expires, and none afterwards. No fault changes a router's
/// clock.
final class SessionClient implements ClientStep {
    private static final String CHECKER = "temporary-credentials";
    private static final String EXPIRED = "ExpiredTokenException";
    private static final List<String> REJECTIONS =
            List.of(EXPIRED, "UnrecognizedClientException", "InvalidSignatureException");

    private final DynamoDbCaller user;
    private final AccessClient session;
    private final Recorder recorder;
    private Instant expiry = Instant.MIN;
    private boolean hasSession;

    /// @param user assumes the role
    /// @param session sends the requests of each session
    SessionClient(DynamoDbCaller user, AccessClient session, Recorder recorder) {
        this.user = user;
        this.session = session;
        this.recorder = recorder;
        recorder.compared(CHECKER, 0, List.of());
    }

    @Override
    public void run() throws InterruptedException {
        if (!hasSession) {
            assume();
            return;
        }
        boolean wasExpired = !Instant.now().isBefore(expiry);
        Response response = session.request(CHECKER, "foreign");
        String error = response instanceof Response.Failed failed ? failed.type() : "";
        boolean isWrong =
                REJECTIONS.contains(error)
                        ? !error.equals(EXPIRED) || Instant.now().isBefore(expiry)
                        : wasExpired && (error.isEmpty() || error.equals("AccessDeniedException"));
        if (isWrong) {
            recorder.compared(
                    CHECKER,
                    1,
                    List.of("a session that expires at " + expiry + " got " + response));
        }
        hasSession = !wasExpired;
    }

    private void assume() throws InterruptedException {
        String xml = user.assumeRole("arn:aws:iam::123456789012:role/guest");
        user.changeRouter();
        hasSession = xml.contains("<Credentials>");
        if (hasSession) {
            expiry = Instant.parse(text(xml, "Expiration"));
            session.tenant()
                    .signAs(
                            AwsSessionCredentialsIdentity.create(
                                    text(xml, "AccessKeyId"),
                                    text(xml, "SecretAccessKey"),
                                    text(xml, "SessionToken")));
            return;
        }
        // An overloaded router responds in JSON, and an unreachable one not at all.
        if (xml.contains("<Error>")) {
            recorder.compared(CHECKER, 1, List.of("AssumeRole returned " + text(xml, "Message")));
        }
        Thread.sleep(AccessClient.PAUSE);
    }

    private static String text(String xml, String element) {
        Matcher found = Pattern.compile("<" + element + ">([^<]*)").matcher(xml);
        return found.find() ? found.group(1) : "";
    }
}
