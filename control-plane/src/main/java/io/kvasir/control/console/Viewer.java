package io.kvasir.control.console;

import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import io.kvasir.access.policy.AccessRequest;
import io.kvasir.access.policy.Account;
import io.kvasir.access.policy.Actions;
import io.kvasir.access.policy.ConditionKey;
import io.kvasir.access.policy.Decision;
import io.kvasir.access.policy.Identity;
import io.kvasir.access.policy.Policy;
import io.kvasir.access.user.User;
import io.kvasir.control.state.ClusterState;
import io.kvasir.control.state.TableEntry;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.table.SystemTableNames;
import io.kvasir.model.table.Table;
import io.kvasir.runtime.http.Page;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/// A user of the console, with everything but the time that the user's policies can test.
///
/// ARNs contain the routers' settings `dynamodb-region` and `dynamodb-account`, which a control
/// plane holds or learns from their reports. Until it knows them, it cannot tell whether a Deny
/// matches a table, and assumes that it does.
///
/// @param peer the browser's address
/// @param accounts those of the routers, which differ in a stretched cluster; empty if unknown
public record Viewer(Identity identity, String peer, boolean isSecure, List<Account> accounts) {
    /// Only wildcards match this.
    private static final List<Account> UNKNOWN = List.of(new Account("", ""));

    private static final int POLICY_CHARS_MAX = 4 << 20;
    private static final Policy DENY_ALL =
            Policy.parseResource(
                    """
                    {"Statement": {"Effect": "Deny", "Principal": "*", "Action": "*", "Resource": "*"}}
                    """);

    /// The parsed resource policies, by their text.
    private static final LoadingCache<String, Policy> POLICIES =
            CacheBuilder.newBuilder()
                    .maximumWeight(POLICY_CHARS_MAX)
                    .<String, Policy>weigher((text, _) -> text.length())
                    .build(CacheLoader.from(Viewer::parse));

    static Viewer of(User user, Page.Request request, List<Account> accounts) {
        return new Viewer(
                user.identity(), request.peer().getHostAddress(), request.secure(), accounts);
    }

    /// The decision about `ViewConsole` on `*`. As for a table, a Deny in any region wins.
    Decision onCluster(Instant now) {
        if (accounts.isEmpty()) {
            return new Viewer(identity, peer, isSecure, List.of(Account.DEFAULT)).onCluster(now);
        }
        List<Decision> all = decide(Actions.VIEW_CONSOLE, _ -> "*", Optional.empty(), now, _ -> {});
        return Stream.concat(
                        all.stream().filter(Decision::isExplicitlyDenied),
                        all.stream().filter(Decision::isAllowed))
                .findFirst()
                .orElse(all.getFirst());
    }

    /// A user who may view only tables that do not exist yet can log in to create them.
    boolean mayLogIn(Instant now) {
        Decision decision = onCluster(now);
        return decision.isAllowed()
                || (!decision.isExplicitlyDenied()
                        && mayOnSomeTable(Actions.VIEW_CONSOLE, now, _ -> {}));
    }

    /// Evaluates `ViewConsole` for each table.
    TableFilter filter(ClusterState state, Instant now) {
        boolean seesCluster = onCluster(now).isAllowed();
        boolean hasExceptions =
                identity.policies().stream()
                        .anyMatch(each -> each.makesExceptions(Actions.VIEW_CONSOLE));
        if (hasExceptions && accounts.isEmpty()) {
            return TableFilter.only(List.of());
        }
        List<String> visible =
                state.tables().values().stream()
                        .map(TableEntry::table)
                        .filter(table -> mayView(table, seesCluster, now))
                        .map(table -> table.name().value())
                        .toList();
        // A Deny must keep hiding the traces of a table that has been deleted.
        return seesCluster && !hasExceptions && visible.size() == state.tables().size()
                ? TableFilter.ALL
                : TableFilter.only(visible);
    }

    private boolean mayView(Table table, boolean seesCluster, Instant now) {
        if (accounts.isEmpty()
                && policy(table).filter(each -> each.mayDeny(Actions.VIEW_CONSOLE)).isPresent()) {
            return false;
        }
        String name = table.name().value();
        List<Decision> decisions =
                decide(
                        Actions.VIEW_CONSOLE,
                        account -> account.tableArn(name),
                        Optional.of(table),
                        now,
                        _ -> {});
        // A wildcard allows nothing on a system table, whose figures still belong to the cluster's.
        return isAllowed(decisions)
                || (seesCluster
                        && SystemTableNames.contains(name)
                        && decisions.stream().noneMatch(Decision::isExplicitlyDenied));
    }

    /// @param table the source of the resource's tags and policy
    /// @param more sets further condition keys
    boolean may(
            String action,
            Function<Account, String> arn,
            Optional<Table> table,
            Instant now,
            Consumer<AccessRequest.Builder> more) {
        return isAllowed(decide(action, arn, table, now, more));
    }

    boolean mayOnSomeTable(String action, Instant now, Consumer<AccessRequest.Builder> more) {
        return (accounts.isEmpty() ? UNKNOWN : accounts)
                .stream()
                        .anyMatch(account -> {
                            AccessRequest.Builder request = request(account, action, "*", now);
                            more.accept(request);
                            return Decision.allowsOnSomeTable(identity, request);
                        });
    }

    private static boolean isAllowed(List<Decision> decisions) {
        return decisions.stream().anyMatch(Decision::isAllowed)
                && decisions.stream().noneMatch(Decision::isExplicitlyDenied);
    }

    /// Returns a decision for each account.
    private List<Decision> decide(
            String action,
            Function<Account, String> arn,
            Optional<Table> table,
            Instant now,
            Consumer<AccessRequest.Builder> more) {
        return (accounts.isEmpty() ? UNKNOWN : accounts)
                .stream()
                        .map(account -> {
                            AccessRequest.Builder request =
                                    request(account, action, arn.apply(account), now);
                            table.ifPresent(found -> request.resourceTags(found.settings().tags()));
                            more.accept(request);
                            return Decision.of(
                                    identity, request.build(), table.flatMap(Viewer::policy));
                        })
                        .toList();
    }

    private AccessRequest.Builder request(Account account, String action, String arn, Instant now) {
        return AccessRequest.builder(account, action, arn, now)
                .with(ConditionKey.SOURCE_IP, peer)
                .with(ConditionKey.USER_AGENT, AccessRequest.CONSOLE_AGENT)
                .with(ConditionKey.SECURE_TRANSPORT, Boolean.toString(isSecure));
    }

    private static Optional<Policy> policy(Table table) {
        return table.settings()
                .resourcePolicy()
                .map(stored -> POLICIES.getUnchecked(stored.document()));
    }

    /// As on a router, an invalid policy denies everything.
    private static Policy parse(String document) {
        try {
            return Policy.parseResource(document);
        } catch (InvalidArgumentException e) {
            return DENY_ALL;
        }
    }
}
