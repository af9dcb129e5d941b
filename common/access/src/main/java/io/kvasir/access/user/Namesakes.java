package io.kvasir.access.user;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvasir.access.syntax.StrictJson;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.v1.UserInPolicies;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// The rules that keep a new user from getting the access of a removed user of the same name.
///
/// Roles and resource policies know a user only by its name. A removal takes the name from the
/// roles. It cannot edit the tables' policies, and a file may have been edited by hand, so a user
/// whose name already gives access is added only on explicit request.
public final class Namesakes {
    /// Stands in for a role's last user, because a role must list one. No user's name has a slash.
    private static final String NOBODY = "removed/";

    private Namesakes() {}

    /// Takes a user from the roles of a users file, and returns the names of those that had it.
    public static List<String> leaveRoles(ObjectNode file, String user) {
        List<String> roles = rolesOf(file, user);
        for (String name : roles) {
            ObjectNode role = (ObjectNode) file.path("roles").path(name);
            List<String> others =
                    trusted(role).stream().filter(each -> !each.equals(user)).toList();
            ArrayNode list = role.putArray("users");
            (others.isEmpty() ? List.of(NOBODY + user) : others).forEach(list::add);
        }
        return roles;
    }

    /// Returns the users that only the second of two users files has.
    public static Set<String> added(JsonNode before, JsonNode after) {
        Set<String> names = new TreeSet<>();
        after.path("users").fieldNames().forEachRemaining(names::add);
        names.removeIf(before.path("users")::has);
        return names;
    }

    /// @param resources the resource policies that give the [#added] users access
    /// @throws InvalidArgumentException if there are any, or if a role trusted such a user already
    public static void requireNoHeir(
            JsonNode before, JsonNode after, List<UserInPolicies> resources) {
        for (String user : added(before, after)) {
            List<String> places = new ArrayList<>();
            rolesOf(before, user).stream()
                    .filter(role -> trusted(after.path("roles").path(role)).contains(user))
                    .forEach(role -> places.add("role " + role));
            resources.stream()
                    .filter(each -> each.getUser().equals(user))
                    .flatMap(each -> each.getResourcesList().stream())
                    .forEach(resource -> places.add("the resource policy of " + resource));
            if (!places.isEmpty()) {
                throw new InvalidArgumentException(
                        "the new user %s would inherit access through %s; remove the name there, choose another, or pass --inherit"
                                .formatted(user, String.join(", ", places)));
            }
        }
    }

    private static List<String> rolesOf(JsonNode file, String user) {
        return file.path("roles")
                .propertyStream()
                .filter(role -> trusted(role.getValue()).contains(user))
                .map(role -> role.getKey())
                .toList();
    }

    private static List<String> trusted(JsonNode role) {
        return role.has("users") ? StrictJson.texts(role.path("users"), "users") : List.of();
    }
}
