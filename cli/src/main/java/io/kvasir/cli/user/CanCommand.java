package io.kvasir.cli.user;

import io.kvasir.access.policy.Account;
import io.kvasir.access.policy.Actions;
import io.kvasir.access.policy.ConditionKey;
import io.kvasir.access.policy.Decision;
import io.kvasir.access.policy.Identity;
import io.kvasir.access.policy.Policy;
import io.kvasir.access.role.Role;
import io.kvasir.access.syntax.StrictJson;
import io.kvasir.access.user.User;
import io.kvasir.access.user.Users;
import io.kvasir.access.user.UsersFile;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.router.access.OfflineCheck;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The `user can` command, which explains an access decision.
@Command(
        name = "can",
        description = "Explain whether a user may perform an action. Exits with 1 if not.",
        mixinStandardHelpOptions = true)
public final class CanCommand implements Callable<Integer> {
    private static final String ROLE = "role/";

    @Mixin private UsersOption source;

    @Parameters(
            index = "0",
            paramLabel = "NAME",
            description = "A user, or role/NAME for the sessions of a role.")
    private String name;

    @Parameters(
            index = "1",
            paramLabel = "ACTION",
            description = "Such as GetItem, dynamodb:Query or kvasir:ViewConsole.")
    private String action;

    @Parameters(
            index = "2",
            arity = "0..1",
            paramLabel = "RESOURCE",
            description =
                    "TABLE, TABLE/index/NAME, TABLE/stream/LABEL, role/NAME or an ARN. Default: none.")
    private String resource = "*";

    @Option(
            names = "--with",
            paramLabel = "KEY=VALUE",
            description =
                    "A value of a condition key, such as dynamodb:LeadingKeys=alice. Repeatable. Default: a request over TLS for any key, without options.")
    private List<String> values = new ArrayList<>();

    @Option(
            names = "--resource-policy",
            paramLabel = "FILE",
            description = "The policy of the table or stream. Default: none.")
    private @Nullable Path resourcePolicy;

    private final Screen screen;

    public CanCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() {
        UsersOption.Read read = source.read();
        Users users = read.users();
        User user = caller(users);
        Optional<Policy> ofResource =
                Optional.ofNullable(resourcePolicy)
                        .map(path ->
                                StrictJson.within(
                                        path.toString(),
                                        () -> Policy.parseResource(UsersFile.read(path))));
        Account account = read.account();
        if (action().equals(Actions.ASSUME_ROLE)) {
            return canAssume(users, user, account) ? 0 : 1;
        }
        String arn =
                resource.equals("*") || resource.startsWith("arn:")
                        ? resource
                        : account.tableArn(resource);
        Decision decision = check(user, account, ofResource).decide(action(), arn);
        screen.out().println(decision.message());
        decision.explanation().forEach(line -> screen.out().println("  " + line));
        Stream.concat(user.identity().policies().stream(), ofResource.stream())
                .flatMap(policy -> policy.warnings(users.roles().subjectKeys(), account).stream())
                .forEach(screen::warn);
        return decision.isAllowed() ? 0 : 1;
    }

    private User caller(Users users) {
        if (name.startsWith(ROLE)) {
            Role role = role(users, name.substring(ROLE.length()));
            String subject = "";
            for (String value : values) {
                String[] pair = value.split("=", 2);
                if (pair.length == 2
                        && role.subjectKeys().stream().anyMatch(pair[0]::equalsIgnoreCase)) {
                    subject = pair[1];
                }
            }
            return new User(role.identity("SESSION", subject), List.of());
        }
        return name.equals(Identity.ANONYMOUS)
                ? users.anonymous()
                : users.named(name).orElseThrow(() -> UsersOption.unknown(name));
    }

    private static Role role(Users users, String name) {
        return users.roles()
                .named(name)
                .orElseThrow(() -> new InvalidArgumentException("there is no role '" + name + "'"));
    }

    /// Prints whether a user may assume a role. That needs no Allow: the role must trust the user,
    /// and no policy may deny it.
    private boolean canAssume(Users users, User user, Account account) {
        String prefix = resource.startsWith(ROLE) ? ROLE : account.roleArn("");
        if (!resource.startsWith(prefix)) {
            throw new InvalidArgumentException(
                    "the resource '" + resource + "' must be role/NAME or " + prefix + "NAME");
        }
        Role role = role(users, resource.substring(prefix.length()));
        Decision decision =
                check(user, account, Optional.empty())
                        .decide(Actions.ASSUME_ROLE, account.roleArn(role.name()));
        boolean isTrusted =
                user.keyIds().stream().anyMatch(key -> users.sessions().trustsKey(role, key));
        screen.out()
                .println(
                        decision.isExplicitlyDenied()
                                ? decision.message()
                                : "The role %s %s %s"
                                        .formatted(
                                                role.name(),
                                                isTrusted ? "trusts" : "does not trust",
                                                name));
        return isTrusted && !decision.isExplicitlyDenied();
    }

    private String action() {
        List<String> actions =
                Actions.matching(action.contains(":") ? action : "dynamodb:" + action);
        if (actions.size() != 1) {
            throw new InvalidArgumentException(
                    "action '"
                            + action
                            + "' must be one dynamodb: or kvasir: action, or sts:AssumeRole");
        }
        return actions.getFirst();
    }

    private OfflineCheck check(User user, Account account, Optional<Policy> ofResource) {
        Map<ConditionKey, List<String>> byKey = new EnumMap<>(ConditionKey.class);
        Map<String, String> resourceTags = new LinkedHashMap<>();
        Map<String, String> requestTags = new LinkedHashMap<>();
        for (String value : values) {
            String[] pair = value.split("=", 2);
            if (pair.length != 2) {
                throw new InvalidArgumentException("--with '" + value + "' must be KEY=VALUE");
            }
            if (user.identity().claims().keySet().stream().anyMatch(pair[0]::equalsIgnoreCase)) {
                continue;
            }
            ConditionKey key = ConditionKey.named(pair[0]);
            String tag = pair[0].substring(pair[0].indexOf('/') + 1);
            switch (key) {
                case RESOURCE_TAG -> resourceTags.put(tag, pair[1]);
                case REQUEST_TAG -> requestTags.put(tag, pair[1]);
                case OTHER,
                        PRINCIPAL_TAG,
                        USERNAME,
                        PRINCIPAL_ARN,
                        PRINCIPAL_ACCOUNT,
                        RESOURCE_ACCOUNT,
                        REQUESTED_REGION,
                        CURRENT_TIME,
                        VIA_AWS_SERVICE,
                        PRINCIPAL_IS_AWS_SERVICE ->
                        throw new InvalidArgumentException(
                                "--with cannot set " + pair[0] + ", which no request can choose");
                default -> byKey.computeIfAbsent(key, _ -> new ArrayList<>()).add(pair[1]);
            }
        }
        List<String> keys = byKey.getOrDefault(ConditionKey.LEADING_KEYS, List.of());
        return new OfflineCheck(
                user,
                account,
                Instant.now(),
                ofResource,
                keys,
                request -> {
                    request.resourceTags(resourceTags).requestTags(requestTags);
                    byKey.forEach(request::with);
                });
    }
}
