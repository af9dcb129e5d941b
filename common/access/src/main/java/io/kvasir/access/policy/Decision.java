package io.kvasir.access.policy;

import io.kvasir.model.error.ErrorText;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// The result of an evaluation. As within one AWS account, a request needs an Allow in an identity
/// policy or in the resource policy, and a Deny in neither.
public final class Decision {
    private enum Outcome {
        ALLOWED,
        NOT_ALLOWED,
        DENIED_BY_IDENTITY,
        DENIED_BY_RESOURCE
    }

    private static final Set<String> RECOVERY =
            Set.of("dynamodb:GetResourcePolicy", "dynamodb:DeleteResourcePolicy");

    private final Context context;
    private final Optional<Policy> resourcePolicy;
    private final Outcome outcome;

    private Decision(Context context, Optional<Policy> resourcePolicy) {
        this.context = context;
        this.resourcePolicy = resourcePolicy;
        this.outcome = evaluate(context.request().action(), context, resourcePolicy);
    }

    public static Decision of(
            Identity identity, AccessRequest request, Optional<Policy> resourcePolicy) {
        Context context = new Context(identity, request, ArnPattern.split(request.resource()));
        Decision decision = new Decision(context, resourcePolicy);
        // In AWS, the root user can remove a resource policy that locks everybody out. Kvasir has
        // no root user, so a separate permission allows that.
        boolean recovers =
                decision.outcome == Outcome.DENIED_BY_RESOURCE
                        && RECOVERY.contains(request.action())
                        && evaluate(Actions.RECOVER_RESOURCE_POLICY, context, Optional.empty())
                                == Outcome.ALLOWED;
        return recovers ? new Decision(context, Optional.empty()) : decision;
    }

    /// Whether all requests of an identity for an action get the same decision, as long as the
    /// resource, its tags, and the names of the region and account are the same.
    public static boolean isConstant(
            Identity identity, String action, Optional<Policy> resourcePolicy) {
        for (Policy policy : identity.policies()) {
            if (policy.variesByRequest(action)) {
                return false;
            }
        }
        return resourcePolicy.isEmpty()
                || !(RECOVERY.contains(action) || resourcePolicy.get().variesByRequest(action));
    }

    /// Whether an identity's policies allow an action on some table, which need not exist, and do
    /// not deny it on `*`.
    ///
    /// @param request for the resource `*`; this method changes it
    public static boolean allowsOnSomeTable(Identity identity, AccessRequest.Builder request) {
        if (of(identity, request.build(), Optional.empty()).isExplicitlyDenied()) {
            return false;
        }
        AccessRequest anyTags = request.unknown(ConditionKey.RESOURCE_TAG).build();
        Context context = new Context(identity, anyTags, ArnPattern.split(anyTags.resource()));
        return identity.policies().stream().anyMatch(policy -> policy.allowsOnSomeTable(context));
    }

    private static Outcome evaluate(
            String action, Context context, Optional<Policy> resourcePolicy) {
        boolean isAllowed = false;
        for (Policy policy : context.identity().policies()) {
            if (policy.denies(action, context)) {
                return Outcome.DENIED_BY_IDENTITY;
            }
            isAllowed = isAllowed || policy.allows(action, context);
        }
        if (resourcePolicy.isPresent()) {
            if (resourcePolicy.get().denies(action, context)) {
                // A caller without any Allow gets the same error as if there were no resource
                // policy. Naming the policy would reveal that the table exists.
                return isAllowed || resourcePolicy.get().allows(action, context)
                        ? Outcome.DENIED_BY_RESOURCE
                        : Outcome.NOT_ALLOWED;
            }
            isAllowed = isAllowed || resourcePolicy.get().allows(action, context);
        }
        return isAllowed ? Outcome.ALLOWED : Outcome.NOT_ALLOWED;
    }

    public boolean isAllowed() {
        return outcome == Outcome.ALLOWED;
    }

    /// Whether a Deny statement applies, as opposed to no statement.
    public boolean isExplicitlyDenied() {
        return outcome == Outcome.DENIED_BY_IDENTITY
                || resourcePolicy
                        .filter(policy -> policy.denies(context.request().action(), context))
                        .isPresent();
    }

    /// Returns DynamoDB's text for the caller, which reveals nothing of the policies' content.
    public String message() {
        String action = context.request().action();
        String reason =
                switch (outcome) {
                    case ALLOWED -> "";
                    case NOT_ALLOWED ->
                            " because no identity-based policy allows the " + action + " action";
                    case DENIED_BY_IDENTITY -> " with an explicit deny in an identity-based policy";
                    case DENIED_BY_RESOURCE -> " with an explicit deny in a resource-based policy";
                };
        return "User: %s is %sauthorized to perform: %s on resource: %s%s"
                .formatted(
                        context.userArn(),
                        isAllowed() ? "" : "not ",
                        action,
                        ErrorText.value(context.request().resource()),
                        reason);
    }

    /// Returns a line for each statement, for administrators: whether it applies, or why not.
    public List<String> explanation() {
        return Stream.concat(context.identity().policies().stream(), resourcePolicy.stream())
                .flatMap(policy -> policy.explain(context).stream())
                .toList();
    }
}
