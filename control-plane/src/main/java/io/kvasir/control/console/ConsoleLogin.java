package io.kvasir.control.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kvasir.access.audit.AuditEvent;
import io.kvasir.access.audit.AuditLog;
import io.kvasir.access.oidc.CodeFlow;
import io.kvasir.access.oidc.IdentityTokens;
import io.kvasir.access.oidc.TokenException;
import io.kvasir.access.policy.Account;
import io.kvasir.access.policy.Actions;
import io.kvasir.access.policy.Decision;
import io.kvasir.access.role.Session;
import io.kvasir.access.role.SessionCredentials;
import io.kvasir.access.user.User;
import io.kvasir.access.user.Users;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.runtime.http.Page;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/// Authentication and authorization in front of the console: HTTP Basic with an access key id and
/// its secret, or [SingleSignOn]. Each request is checked against the current users, so a removed
/// key or role stops working at once.
public final class ConsoleLogin implements Page.Source {
    private static final int UNAUTHORIZED = 401;
    private static final int FORBIDDEN = 403;
    private static final int UNAVAILABLE = 503;
    private static final List<String> LOGIN_PATHS =
            List.of(Console.LOGIN, SingleSignOn.START, CodeFlow.CALLBACK, SingleSignOn.LOGOUT);

    private final Pages console;
    private final Supplier<List<Account>> accounts;
    private final Supplier<Users> users;
    private final AuditLog audit;
    private final Clock clock;
    private final IdentityTokens tokens = new IdentityTokens();
    private final SecureRandom random = new SecureRandom();

    /// The pages behind the login.
    @FunctionalInterface
    public interface Pages {
        Optional<Page> get(Page.Request request, Viewer viewer);
    }

    /// @param accounts those of the routers; empty if unknown
    public ConsoleLogin(
            Pages console,
            Supplier<List<Account>> accounts,
            Supplier<Users> users,
            AuditLog audit,
            Clock clock) {
        this.console = console;
        this.accounts = accounts;
        this.users = users;
        this.audit = audit;
        this.clock = clock;
    }

    /// Serves nothing, because this overload has no request from which to authenticate the caller.
    @Override
    public Optional<Page> get(String path, Map<String, List<String>> query) {
        return Optional.empty();
    }

    @Override
    public Optional<Page> get(Page.Request request) {
        Users current = users.get();
        Optional<SingleSignOn> signOn = signOn(current);
        String path = request.path();
        boolean hasSession = signOn.isPresent() && signOn.get().hasSession(request);
        boolean isAnonymous =
                request.authorization().isEmpty() && !hasSession && !LOGIN_PATHS.contains(path);
        if (path.equals(LoginPage.STYLE)
                || (isAnonymous && mayLogIn(current.anonymous(), request))) {
            return console.get(request, viewer(current.anonymous(), request));
        }
        if (!request.secure() && !request.peer().isLoopbackAddress()) {
            // Do not prompt for a key here: the browser would send its secret in plain text.
            String reason =
                    "logging in from another machine requires HTTPS; see the setting http-tls";
            return reject(
                    request,
                    "",
                    new LoginPage(FORBIDDEN, ErrorCode.UNAUTHENTICATED, reason, false));
        }
        try {
            return switch (path) {
                case SingleSignOn.START -> signOn.map(SingleSignOn::start);
                case CodeFlow.CALLBACK -> signOn.map(sso -> finish(sso, request));
                case SingleSignOn.LOGOUT -> signOn.map(SingleSignOn::leave);
                default ->
                        hasSession && !path.equals(Console.LOGIN)
                                ? withSession(
                                        signOn.orElseThrow().session(request, clock.instant()),
                                        request)
                                : withKey(current, request);
            };
        } catch (TokenException e) {
            int status = e.code() == ErrorCode.UNAVAILABLE ? UNAVAILABLE : FORBIDDEN;
            return reject(request, "", new LoginPage(status, e.code(), e.getMessage(), false));
        } catch (InvalidArgumentException e) {
            String reason = String.valueOf(e.getMessage());
            return reject(
                    request,
                    "",
                    new LoginPage(FORBIDDEN, ErrorCode.PERMISSION_DENIED, reason, false));
        }
    }

    private Optional<SingleSignOn> signOn(Users current) {
        return current.roles()
                .console()
                .map(flow -> new SingleSignOn(flow, current.sessions(), tokens, random));
    }

    private Page finish(SingleSignOn signOn, Page.Request request) {
        SingleSignOn.Login login =
                signOn.finish(
                        request,
                        session ->
                                viewer(user(session), request)
                                        .onCluster(clock.instant())
                                        .isAllowed(),
                        session -> mayLogIn(user(session), request),
                        clock.instant());
        audit.record(
                new AuditEvent(
                        AuditEvent.Kind.ADMINISTRATION,
                        login.subject(),
                        login.session().credentials().accessKeyId(),
                        request.peer().getHostAddress(),
                        "console",
                        "sts:AssumeRoleWithWebIdentity",
                        login.session()
                                .identity()
                                .principalArn(
                                        accounts.get().stream()
                                                .findFirst()
                                                .orElse(Account.DEFAULT)),
                        "done",
                        List.of()));
        return signOn.enter(login.session());
    }

    private static User user(Session session) {
        return new User(session.identity(), List.of());
    }

    private Optional<Page> withSession(Session session, Page.Request request) {
        SessionCredentials credentials = session.credentials();
        return authorized(user(session), credentials.accessKeyId(), credentials.token(), request);
    }

    private Optional<Page> withKey(Users current, Page.Request request) {
        Optional<SingleSignOn> signOn = signOn(current);
        boolean isLogin = request.path().equals(Console.LOGIN);
        boolean wantsKey =
                isLogin
                        ? request.query().containsKey(LoginPage.WITH_KEY)
                        : request.authorization().isPresent();
        if (signOn.isPresent() && !wantsKey) {
            return reject(
                    request,
                    "",
                    new LoginPage(
                            FORBIDDEN,
                            ErrorCode.UNAUTHENTICATED,
                            "log in to use the console",
                            false));
        }
        Optional<User> user = request.authorization().flatMap(current::authenticateBasic);
        if (user.isEmpty()) {
            String reason =
                    "log in with an access key id as the user name and its secret as the password";
            return reject(
                    request,
                    "",
                    new LoginPage(UNAUTHORIZED, ErrorCode.UNAUTHENTICATED, reason, true));
        }
        Optional<Page> page = authorized(user.get(), accessKeyId(request), "", request);
        // After a login with a key, delete any session cookie of single sign-on. It would take
        // precedence over the key in later requests.
        return isLogin && signOn.isPresent() && mayLogIn(user.get(), request)
                ? signOn.map(SingleSignOn::leave)
                : page;
    }

    private Optional<Page> authorized(
            User user, String accessKeyId, String sessionToken, Page.Request request) {
        Viewer viewer = viewer(user, request);
        if (viewer.mayLogIn(clock.instant())) {
            return console.get(
                    request.by(new Page.Login(user.name(), accessKeyId, sessionToken)), viewer);
        }
        Decision decision = viewer.onCluster(clock.instant());
        // The key lacks the permission. The browser forgets it and prompts for another only if the
        // response is a 401 challenge.
        boolean challenges = request.query().containsKey(LoginPage.WITH_KEY);
        int status = challenges ? UNAUTHORIZED : FORBIDDEN;
        return reject(
                request,
                user.name(),
                new LoginPage(status, ErrorCode.PERMISSION_DENIED, decision.message(), challenges));
    }

    private static String accessKeyId(Page.Request authenticated) {
        String pair = authenticated.header("authorization").substring("Basic ".length()).strip();
        return new String(Base64.getDecoder().decode(pair), UTF_8).split(":", 2)[0];
    }

    private boolean mayLogIn(User user, Page.Request request) {
        return viewer(user, request).mayLogIn(clock.instant());
    }

    private Viewer viewer(User user, Page.Request request) {
        return Viewer.of(user, request, accounts.get());
    }

    /// @param user empty if the caller is not authenticated
    private Optional<Page> reject(Page.Request request, String user, LoginPage page) {
        Users current = users.get();
        Optional<SingleSignOn> signOn = signOn(current);
        Users.Claim claim =
                signOn.filter(_ -> !request.path().equals(Console.LOGIN))
                        .flatMap(sso -> sso.credentials(request))
                        .map(session -> current.claim(session.accessKeyId()))
                        .orElseGet(() -> current.claimBasic(request.header("authorization")));
        audit.record(
                new AuditEvent(
                        AuditEvent.Kind.DENIAL,
                        user.isEmpty() ? claim.user() : user,
                        claim.keyId(),
                        request.peer().getHostAddress(),
                        "console",
                        Actions.VIEW_CONSOLE,
                        "*",
                        page.code().name(),
                        List.of()));
        return Optional.of(page.render(request, signOn));
    }
}
