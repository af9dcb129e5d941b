package io.kvasir.access.policy;

import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// The request context of an evaluation.
///
/// @param resource the fields of the request's ARN
/// @param account the request's, or its next name
record Context(Identity identity, AccessRequest request, List<String> resource, Account account) {
    Context(Identity identity, AccessRequest request, List<String> resource) {
        this(identity, request, resource, request.account);
    }

    /// Whether a test passes under the present name of the region and account, or their next.
    boolean underAnyName(Predicate<Context> test) {
        Account next = request.renamed;
        return test.test(this)
                || (!next.equals(account)
                        && test.test(
                                new Context(
                                        identity,
                                        request,
                                        ArnPattern.moved(resource, next),
                                        next)));
    }

    /// Whether a test passes for the resource's ARN in any region that serves it.
    boolean inAnyRegion(Predicate<List<String>> test) {
        if (test.test(resource)) {
            return true;
        }
        for (String region : request.regions) {
            if (test.test(ArnPattern.moved(resource, new Account(region, account.id())))) {
                return true;
            }
        }
        return false;
    }

    /// Returns no values for an absent key.
    List<String> values(KeyName name) {
        return switch (name.key()) {
            case LEADING_KEYS,
                    ATTRIBUTES,
                    SELECT,
                    RETURN_VALUES,
                    RETURN_CONSUMED_CAPACITY,
                    ENCLOSING_OPERATION,
                    FULL_TABLE_SCAN,
                    SOURCE_IP,
                    SECURE_TRANSPORT,
                    USER_AGENT,
                    TAG_KEYS ->
                    request.values.getOrDefault(name.key(), List.of());
            case OTHER -> tag(identity.claims(), name);
            case REQUEST_TAG -> tag(request.requestTags, name);
            case RESOURCE_TAG -> tag(request.resourceTags, name);
            case PRINCIPAL_TAG -> tag(identity.tags(), name);
            // A session has no user name. Its caller chooses the session's name, so policies must
            // not rely on it.
            case USERNAME -> identity.role().isPresent() ? List.of() : List.of(identity.name());
            case PRINCIPAL_ARN -> List.of(identity.principalArn(account));
            case PRINCIPAL_ACCOUNT, RESOURCE_ACCOUNT -> List.of(account.id());
            case REQUESTED_REGION -> List.of(account.region());
            case CURRENT_TIME -> List.of(request.now.truncatedTo(ChronoUnit.SECONDS).toString());
            case EPOCH_TIME -> List.of(Long.toString(request.now.getEpochSecond()));
            case PRINCIPAL_TYPE -> List.of(identity.type());
            case USER_ID -> List.of(identity.userId());
            case VIA_AWS_SERVICE, PRINCIPAL_IS_AWS_SERVICE -> List.of("false");
        };
    }

    String userArn() {
        return identity.arn(account);
    }

    private static List<String> tag(Map<String, String> tags, KeyName name) {
        return tags.entrySet().stream()
                .filter(tag -> tag.getKey().equalsIgnoreCase(name.tag()))
                .map(Map.Entry::getValue)
                .toList();
    }
}
