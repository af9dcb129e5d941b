package io.kvasir.access.policy;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A caller as policies see it.
///
/// @param tags the values of `aws:PrincipalTag`
/// @param role present for a session of that role, whose name is `ROLE/SESSION`
/// @param claims the subject of a session's identity token, by its condition key
public record Identity(
        String name,
        Map<String, String> tags,
        List<Policy> policies,
        Optional<String> role,
        Map<String, String> claims) {
    /// The name of callers without credentials.
    public static final String ANONYMOUS = "anonymous";

    public Identity {
        tags = Collections.unmodifiableMap(new LinkedHashMap<>(tags));
        policies = List.copyOf(policies);
    }

    /// Creates the identity of a user.
    public Identity(String name, Map<String, String> tags, List<Policy> policies) {
        this(name, tags, policies, Optional.empty(), Map.of());
    }

    public String arn(Account account) {
        return role.isPresent()
                ? "arn:aws:sts::" + account.id() + ":assumed-role/" + name
                : account.userArn(name);
    }

    /// Returns the ARN of the user or role, which all sessions of a role share.
    public String principalArn(Account account) {
        return role.map(account::roleArn).orElseGet(() -> account.userArn(name));
    }

    /// Returns `aws:userid`: a user's name, or `ROLE:SESSION`.
    public String userId() {
        return name.replace('/', ':');
    }

    /// Returns `aws:PrincipalType`.
    String type() {
        if (role.isPresent()) {
            return "AssumedRole";
        }
        return name.equals(ANONYMOUS) ? "Anonymous" : "User";
    }
}
