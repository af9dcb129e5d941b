package io.kvasir.access.policy;

import com.fasterxml.jackson.databind.JsonNode;
import io.kvasir.model.error.InvalidArgumentException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// A Deny statement, or an exception of an Allow, that cannot apply to the requests that it names.
///
/// @param owner such as `user ann` or `table Music`
/// @param place the policy and the statement
/// @param reason with the remedy
public record IneffectiveDeny(String owner, JsonNode statement, String place, String reason) {
    /// Returns those of a new version that the earlier one lacks. A stored statement must not keep
    /// an operator from making other changes, such as replacing a leaked key.
    public static List<IneffectiveDeny> added(
            List<IneffectiveDeny> before, List<IneffectiveDeny> after) {
        Set<Map.Entry<String, JsonNode>> known =
                before.stream().map(IneffectiveDeny::key).collect(Collectors.toSet());
        return after.stream().filter(each -> !known.contains(each.key())).toList();
    }

    /// @throws InvalidArgumentException if any is [#added]
    public static void requireNoneAdded(List<IneffectiveDeny> before, List<IneffectiveDeny> after) {
        List<IneffectiveDeny> added = added(before, after);
        if (!added.isEmpty()) {
            throw new InvalidArgumentException(added.getFirst().message());
        }
    }

    public String message() {
        boolean allows = statement.path("Effect").asText().equals("Allow");
        return "%s: the %s cannot apply, because %s"
                .formatted(name(), allows ? "exception" : "Deny", reason);
    }

    private Map.Entry<String, JsonNode> key() {
        return Map.entry(owner, statement);
    }

    /// Reveals nothing of the statement's content.
    public String name() {
        return owner + " (" + place + ")";
    }
}
