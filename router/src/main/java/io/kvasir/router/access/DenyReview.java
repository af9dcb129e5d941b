package io.kvasir.router.access;

import io.kvasir.access.policy.Account;
import io.kvasir.access.policy.DenyScope;
import io.kvasir.access.policy.IneffectiveDeny;
import io.kvasir.access.policy.Policy;
import io.kvasir.access.user.Users;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.table.ResourcePolicy;
import io.kvasir.model.table.Table;
import io.kvasir.proto.HealthReports;
import io.kvasir.routing.Guard;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The search for [ineffective][DenyScope] Deny statements on a router with users. Changes that add
/// one are rejected. Those that were loaded or restored stay, and [IgnoredPolicies] reports them.
/// It reads only the router's own copies, so it never blocks.
public final class DenyReview {
    private final AccessControl control;
    private final Principals principals;

    /// A table or stream with its resource policy.
    record Attached(Resource resource, ResourcePolicy policy) {
        static List<Attached> in(Collection<Table> tables) {
            List<Attached> all = new ArrayList<>();
            for (Table table : tables) {
                Resource own = Resource.of(table.name());
                table.settings()
                        .resourcePolicy()
                        .ifPresent(policy -> all.add(new Attached(own, policy)));
                for (var stream : table.streams()) {
                    stream.resourcePolicy()
                            .ifPresent(policy ->
                                    all.add(
                                            new Attached(
                                                    own.stream(Resource.label(stream)), policy)));
                }
            }
            return all;
        }
    }

    /// Everything that the result of a search depends on.
    record Subject(
            Users users, List<Attached> policies, List<Account> ofTables, List<Account> ofUsers) {}

    private DenyReview(AccessControl control, Principals principals) {
        this.control = control;
        this.principals = principals;
    }

    /// Empty if the router has no users.
    public static Optional<DenyReview> of(AccessControl control) {
        return control.principals().map(known -> new DenyReview(control, known));
    }

    /// Empty if the request's router has no users.
    public static Optional<DenyReview> of(Guard guard) {
        return guard instanceof RequestGuard request ? of(request.control()) : Optional.empty();
    }

    /// Checks a new version of the cluster's users. The statements of a users file that is still in
    /// force are not new, so a cluster can import that file.
    ///
    /// @throws InvalidArgumentException if it adds an ineffective Deny, or one that locks every
    ///   administrator out
    public void checkUsers(String before, String after) {
        List<Account> accounts = ofUsers(control.clusterAccount());
        IneffectiveDeny.requireNoneAdded(
                Stream.of(Users.parseOrEmpty(before), principals.users())
                        .flatMap(users -> users.ineffectiveDenies(accounts).stream())
                        .toList(),
                Users.parse(after).ineffectiveDenies(accounts));
        Account own = control.clusterAccount();
        if (!principals.hasLocalKeys()
                && hasAdministrator(before, own)
                && !hasAdministrator(after, own)) {
            throw new InvalidArgumentException(
                    "in region %s and account %s, nobody could change the users afterwards; name those in an administrator's conditions"
                            .formatted(own.region(), own.id()));
        }
    }

    private boolean hasAdministrator(String users, Account own) {
        return ofTables(own).stream().anyMatch(Users.parseOrEmpty(users)::hasAdministrator);
    }

    /// @param table with the policy that is replaced; empty if it is new
    void checkResource(Resource resource, Optional<Table> table, Policy policy) {
        List<Account> accounts = ofTables(control.clusterAccount());
        IneffectiveDeny.requireNoneAdded(
                resource.resolve(table)
                        .getFirst()
                        .policy()
                        .map(stored -> find(resource, control.parsed(stored), accounts))
                        .orElse(List.of()),
                find(resource, policy, accounts));
    }

    /// @throws InvalidArgumentException if a Deny would become ineffective in the new account
    public void checkRename(Account next) {
        List<IneffectiveDeny> lost = IneffectiveDeny.added(find(subject()), find(subject(next)));
        if (!lost.isEmpty()) {
            throw new InvalidArgumentException(
                    "in region %s and account %s, the %s would stop applying; first write * for the region and account there, or name both the old and the new ones"
                            .formatted(next.region(), next.id(), named(lost)));
        }
    }

    static String named(List<IneffectiveDeny> denies) {
        return HealthReports.named(
                "restriction", denies.stream().map(each -> "of " + each.name()).toList());
    }

    Subject subject() {
        return subject(control.clusterAccount());
    }

    private Subject subject(Account account) {
        return new Subject(
                principals.users(),
                Attached.in(control.tables.cached()),
                ofTables(account),
                ofUsers(account));
    }

    List<IneffectiveDeny> find(Subject subject) {
        List<IneffectiveDeny> found =
                new ArrayList<>(subject.users.ineffectiveDenies(subject.ofUsers));
        subject.policies.forEach(each ->
                found.addAll(find(each.resource, control.parsed(each.policy), subject.ofTables)));
        return found;
    }

    private List<IneffectiveDeny> find(Resource resource, Policy policy, List<Account> accounts) {
        String name = resource.table().orElseThrow().value() + resource.path();
        List<String> subjectKeys = principals.users().roles().subjectKeys();
        return policy.ineffectiveDenies(
                        "table " + name,
                        DenyScope.ofResource(accounts, subjectKeys, "table/" + name))
                .toList();
    }

    private List<Account> ofTables(Account own) {
        return Stream.concat(Stream.of(own), in(control.otherRegions().stretched().get(), own))
                .distinct()
                .toList();
    }

    private List<Account> ofUsers(Account own) {
        return Stream.concat(ofTables(own).stream(), in(control.otherRegions().linked(), own))
                .toList();
    }

    private static Stream<Account> in(Collection<String> regions, Account own) {
        return regions.stream().map(region -> new Account(region, own.id()));
    }
}
