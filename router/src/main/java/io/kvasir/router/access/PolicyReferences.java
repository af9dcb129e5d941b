package io.kvasir.router.access;

import io.kvasir.access.policy.Policy;
import io.kvasir.model.table.ResourcePolicy;
import io.kvasir.model.table.Table;
import io.kvasir.proto.v1.UserInPolicies;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/// A search for users' names in the resource policies of all tables and streams. It reads only the
/// router's map and its cache of parsed policies, so it makes no call, however many tables there
/// are.
final class PolicyReferences {
    private static final int RESOURCES_PER_USER_MAX = 10;
    private static final int USERS_MAX = 100;

    private final AccessControl control;
    private final Function<Policy, Set<String>> names;
    private final Map<String, UserInPolicies.Builder> found = new TreeMap<>();

    private PolicyReferences(AccessControl control, Function<Policy, Set<String>> names) {
        this.control = control;
        this.names = names;
    }

    static List<UserInPolicies> find(AccessControl control, Function<Policy, Set<String>> names) {
        PolicyReferences search = new PolicyReferences(control, names);
        control.tables.cached().forEach(search::add);
        return search.found.values().stream()
                .limit(USERS_MAX)
                .map(UserInPolicies.Builder::build)
                .toList();
    }

    private void add(Table table) {
        String name = table.name().value();
        table.settings().resourcePolicy().ifPresent(policy -> add(name, policy));
        for (var stream : table.streams()) {
            stream.resourcePolicy()
                    .ifPresent(policy -> add(name + "/stream/" + Resource.label(stream), policy));
        }
    }

    private void add(String resource, ResourcePolicy policy) {
        for (String user : names.apply(control.parsed(policy))) {
            var entry = found.computeIfAbsent(user, _ -> UserInPolicies.newBuilder().setUser(user));
            entry.setCount(entry.getCount() + 1);
            if (entry.getResourcesCount() < RESOURCES_PER_USER_MAX) {
                entry.addResources(resource);
            }
        }
    }
}
