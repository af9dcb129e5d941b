package io.kvasir.cli.user;

import com.fasterxml.jackson.databind.JsonNode;
import io.kvasir.access.policy.Policy;
import io.kvasir.access.role.Role;
import io.kvasir.access.user.User;
import io.kvasir.access.user.Users;
import io.kvasir.access.user.UsersDocument;
import io.kvasir.model.Plural;
import io.kvasir.proto.v1.JoinTokenStatus;
import io.kvasir.proto.v1.MachineList;
import io.kvasir.proto.v1.UserInPolicies;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The warnings about access that outlives a change of users.
///
/// Roles and policies name a user by its name alone, and the next user of that name may be another
/// person. [io.kvasir.access.user.Namesakes] keeps that user from gaining access unnoticed.
final class RemainingAccess {
    private static final int PLACES_SHOWN_MAX = 10;
    private static final String JOIN_SECRET =
            "still valid: the cluster's join secret, which `kvasir machine revoke-tokens` revokes";

    private final JsonNode beforeFile;
    private final JsonNode afterFile;
    private final Users after;

    /// @throws io.kvasir.model.error.InvalidArgumentException if `after` is no valid users file
    RemainingAccess(JsonNode before, JsonNode after) {
        this.beforeFile = before;
        this.afterFile = after;
        this.after = Users.parse(after.toString());
    }

    Users after() {
        return after;
    }

    /// Names the roles and policies that refer to an added or removed user.
    ///
    /// @param resources the resource policies that a router has found
    List<String> references(List<UserInPolicies> resources) {
        Set<String> names =
                UsersDocument.addedOrRemoved(beforeFile.toString(), afterFile.toString());
        Map<String, List<String>> places = new TreeMap<>();
        for (Role role : after.roles().all()) {
            // A role that arrives together with its user, as in an import, is no surprise.
            List<String> earlier = texts(beforeFile.path("roles").path(role.name()).path("users"));
            role.users().stream()
                    .filter(name -> earlier.contains(name) || after.named(name).isEmpty())
                    .filter(names::contains)
                    .distinct()
                    .forEach(name -> add(places, name, "role " + role.name()));
            addPolicies(places, names, "role " + role.name(), role.policies());
        }
        for (User user : after.all()) {
            if (!names.contains(user.name())) {
                addPolicies(places, names, "user " + user.name(), user.identity().policies());
            }
        }
        List<String> warnings = new ArrayList<>();
        places.forEach((name, all) -> warnings.add(warning(name, shown(all, all.size()))));
        for (UserInPolicies each : resources) {
            warnings.add(
                    warning(
                            each.getUser(),
                            (each.getCount() == 1
                                            ? "the resource policy of "
                                            : "the resource policies of ")
                                    + shown(each.getResourcesList(), each.getCount())));
        }
        return warnings;
    }

    private static List<String> texts(JsonNode node) {
        return node.isTextual()
                ? List.of(node.asText())
                : node.valueStream().map(JsonNode::asText).toList();
    }

    private static void addPolicies(
            Map<String, List<String>> places,
            Set<String> names,
            String owner,
            List<Policy> policies) {
        for (Policy policy : policies) {
            policy.usersAmong(names)
                    .forEach(name -> add(places, name, "policy " + policy.name() + " of " + owner));
        }
    }

    private static void add(Map<String, List<String>> places, String name, String place) {
        places.computeIfAbsent(name, _ -> new ArrayList<>()).add(place);
    }

    private static String shown(List<String> places, int count) {
        List<String> first = places.stream().limit(PLACES_SHOWN_MAX).toList();
        return String.join(", ", first)
                + (count > first.size() ? " and " + (count - first.size()) + " more" : "");
    }

    private String warning(String name, String places) {
        return after.named(name).isPresent()
                ? "the new user %s is already named in %s, and that applies to it now"
                        .formatted(name, places)
                : "%s is still named in %s, and that would apply to a new user of this name"
                        .formatted(name, places);
    }

    /// Whether the change removes or replaces a key, or changes a role.
    boolean endsCredentials() {
        return !beforeFile.path("roles").equals(afterFile.path("roles"))
                || beforeFile.path("users").propertyStream().anyMatch(this::losesKey);
    }

    private boolean losesKey(Map.Entry<String, JsonNode> user) {
        JsonNode now = afterFile.path("users").path(user.getKey());
        List<JsonNode> keys = now.path("keys").valueStream().toList();
        return now.isMissingNode()
                || !user.getValue().path("keys").valueStream().allMatch(keys::contains);
    }

    /// Describes the tokens that the change might be expected to revoke, but that are still valid.
    List<String> tokens(MachineList machines) {
        List<JoinTokenStatus> listed = machines.getJoinTokensList();
        long unknown = listed.stream().filter(each -> each.getUser().isEmpty()).count();
        long local = listed.stream().filter(JoinTokenStatus::getLocal).count();

        return Stream.of(
                        valid(unknown, "without a known creator"),
                        valid(local, "of a machine's local key"),
                        Stream.of(JOIN_SECRET).filter(_ -> machines.getAcceptsSecret()))
                .flatMap(warnings -> warnings)
                .toList();
    }

    private static Stream<String> valid(long tokens, String which) {
        return tokens == 0
                ? Stream.empty()
                : Stream.of(
                        "still valid: %s %s; see `kvasir machine tokens`, and `kvasir machine revoke-tokens`"
                                .formatted(Plural.of(tokens, "join token"), which));
    }
}
