package io.kvasir.access.policy;

import io.kvasir.model.error.ErrorText;
import io.kvasir.model.error.InvalidArgumentException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The requests for which a policy is evaluated, and the analysis of whether a Deny can match them.
///
/// A policy that is copied from AWS names its author's account, or keys that only AWS supplies. An
/// Allow then grants nothing, which its author notices at once. A Deny withholds nothing, which
/// nobody notices. So a Deny is *ineffective* if one of these holds:
///
/// - None of its resources or principals can exist here.
/// - One of them is in another region or account, and no other covers the same name here. A list of
///   one table's ARNs in several regions is therefore effective.
/// - It is in a table's policy, but names one of its streams, which have policies of their own.
/// - Its actions are never checked, or never on resources of that kind.
/// - A condition needs a key that no request has, or a value that the key never has.
///
/// The exceptions of an Allow fail as silently, so they are judged as a Deny of what they name.
///
/// A negated condition, such as "outside my region", is effective even if it is always false: it
/// rightly denies nothing. Statements for other AWS services are not judged. Nor does it matter
/// whether a table or user exists yet.
///
/// @param accounts one for each region in which the policy is evaluated; empty if they are unknown
/// @param subjectKeys the condition keys of the issuers whose sessions the policy can apply to
/// @param paths the last fields of the DynamoDB ARNs that the policy governs; a final `*` stands
///   for any text
public record DenyScope(List<Account> accounts, List<String> subjectKeys, List<String> paths) {
    private static final Account ANY = new Account("*", "*");
    private static final Pattern VARIABLE_WITHOUT_DEFAULT =
            Pattern.compile("\\$\\{([^,}]+:[^,}]+)}");
    private static final Pattern IAM_PATH = Pattern.compile("(user/(?!region/)|role/).*/.*");
    private static final Pattern IAM_UNIQUE_ID = Pattern.compile("A(IDA|ROA)[A-Z0-9]{12,}\\b.*");
    private static final Set<String> REPLICATION =
            Set.of(
                    "kvasir:Replicate",
                    "dynamodb:ReadDataForReplication",
                    "dynamodb:WriteDataForReplication",
                    "dynamodb:ReplicateSettings");

    private static final Set<String> STREAM_READS =
            Set.of("dynamodb:DescribeStream", "dynamodb:GetShardIterator", "dynamodb:GetRecords");

    /// A caller of each `aws:PrincipalType`.
    private static final List<Identity> CALLERS =
            List.of(
                    new Identity("user", Map.of(), List.of()),
                    new Identity(Identity.ANONYMOUS, Map.of(), List.of()),
                    new Identity(
                            "role/session", Map.of(), List.of(), Optional.of("role"), Map.of()));

    public static DenyScope ofIdentity(List<Account> accounts, List<String> subjectKeys) {
        return new DenyScope(accounts, subjectKeys, List.of("table/*", "bulk-operation/*"));
    }

    /// @param path that of a table's or stream's ARN, such as `table/Music`
    public static DenyScope ofResource(
            List<Account> accounts, List<String> subjectKeys, String path) {
        Stream<String> suffixes =
                path.contains("/stream/")
                        ? Stream.of("")
                        : Stream.of("", "/index/*", "/backup/*", "/export/*", "/import/*");
        return new DenyScope(accounts, subjectKeys, suffixes.map(path::concat).toList());
    }

    /// Returns why a Deny, or an exception of an Allow, is ineffective, and the remedy.
    Optional<String> obstacle(Statement statement) {
        if (statement.actions().isEmpty()) {
            return Optional.empty();
        }
        return statement.allows() ? ofExceptions(statement) : ofDeny(statement);
    }

    private Optional<String> ofExceptions(Statement allow) {
        Function<Account, List<String>> arns = account -> resourceArns(allow, account);
        List<ArnPattern> excepted =
                allow.resources().stream()
                        .filter(each -> allow.excludesResources() && admits(each, anywhere(arns)))
                        .toList();
        return ofVariables(excepted.stream().map(ArnPattern::toString))
                .or(() -> unmatched(excepted, arns, _ -> true).map(this::outside))
                .or(() ->
                        allow.conditions().stream()
                                .filter(each ->
                                        !each.needsMatch()
                                                && each.keys().getFirst().key()
                                                        == ConditionKey.PRINCIPAL_ARN)
                                .flatMap(each -> ofPrincipals(each.values()).stream())
                                .findFirst());
    }

    private Optional<String> ofDeny(Statement deny) {
        if (deny.principals().isPresent() && REPLICATION.containsAll(deny.actions())) {
            return Optional.of(
                    "a resource policy does not stop replication; remove the replica instead");
        }
        return ofActions(deny)
                .or(() -> ofResources(deny))
                .or(() -> ofStreams(deny))
                .or(() -> deny.principals().flatMap(this::ofPrincipals))
                .or(() ->
                        deny.conditions().stream()
                                .flatMap(each -> ofCondition(each).stream())
                                .findFirst());
    }

    private static Optional<String> ofActions(Statement deny) {
        if (deny.actions().stream().allMatch(Actions::isOfSeveralRequests)) {
            return Optional.of(
                    "transactions and PartiQL are checked by the actions of their items; deny those, such as PutItem or PartiQLSelect, with a condition on dynamodb:EnclosingOperation for transactions");
        }
        boolean namesCluster =
                deny.principals().isEmpty()
                        && (deny.excludesResources()
                                || deny.resources().stream()
                                        .anyMatch(ArnPattern::matchesEverything));
        if (!namesCluster && deny.actions().stream().allMatch(Actions::isOnCluster)) {
            return Optional.of(
                    "its actions concern the whole cluster; deny them to a user or role, with the Resource *");
        }
        if (STREAM_READS.containsAll(deny.actions())
                && !deny.excludesResources()
                && deny.resources().stream().noneMatch(ArnPattern::admitsStreams)) {
            return Optional.of(
                    "its actions concern streams; name an ARN that ends in table/NAME/stream/*");
        }
        return Optional.empty();
    }

    private Optional<String> ofResources(Statement deny) {
        List<ArnPattern> resources = deny.resources();
        if (deny.excludesResources()) {
            return resources.stream()
                    .filter(ArnPattern::matchesEverything)
                    .findAny()
                    .map(_ -> "its NotResource excludes everything; remove the statement");
        }
        Function<Account, List<String>> arns = account -> resourceArns(deny, account);
        boolean isForOtherServices =
                deny.actions().contains(Actions.ASSUME_ROLE)
                        && resources.stream()
                                .noneMatch(each ->
                                        each.toString().contains(":dynamodb:")
                                                || admits(each, arns.apply(ANY)));
        if (isForOtherServices) {
            return Optional.empty();
        }
        return ofVariables(resources.stream().map(ArnPattern::toString))
                .or(() ->
                        unmatched(resources, arns, _ -> true)
                                .map(each ->
                                        admits(each, anywhere(arns))
                                                ? outside(each)
                                                : "its actions are never checked on %s here; name a resource such as %s"
                                                        .formatted(
                                                                ErrorText.value(each.toString()),
                                                                ANY.tableArn("")
                                                                        .replace(
                                                                                "table/",
                                                                                paths
                                                                                        .getFirst()))));
    }

    private Optional<String> ofStreams(Statement deny) {
        if (deny.excludesResources() || !deny.actions().contains("dynamodb:GetRecords")) {
            return Optional.empty();
        }
        List<String> governed = anywhere(account -> resourceArns(deny, account));
        String streams = governed.getFirst() + "/stream/*";
        return deny.resources().stream()
                .filter(each ->
                        deny.principals().isPresent()
                                && each.admits(streams)
                                && !admits(each, governed))
                .findFirst()
                .map(each ->
                        "a table's policy does not govern "
                                + ErrorText.value(each.toString())
                                + "; remove that ARN, and attach the statement to the stream too");
    }

    private List<String> resourceArns(Statement deny, Account account) {
        List<String> arns = new ArrayList<>();
        if (deny.actions().stream()
                .anyMatch(each -> each.startsWith("dynamodb:") || each.startsWith("kvasir:"))) {
            paths.forEach(path ->
                    arns.add(
                            "arn:aws:dynamodb:%s:%s:%s"
                                    .formatted(account.region(), account.id(), path)));
        }
        if (deny.principals().isEmpty()
                && deny.actions().stream().anyMatch(each -> each.startsWith("s3:"))) {
            arns.add("arn:aws:s3:::*");
        }
        if (deny.principals().isEmpty() && deny.actions().contains(Actions.ASSUME_ROLE)) {
            arns.add(account.roleArn("*"));
        }
        return arns;
    }

    private Optional<String> ofPrincipals(List<String> names) {
        List<ArnPattern> patterns = new ArrayList<>();
        for (String name : names) {
            try {
                patterns.add(
                        new ArnPattern(
                                name.matches("\\d{12}") ? "arn:aws:iam::" + name + ":root" : name));
            } catch (InvalidArgumentException _) {
                // A string pattern, such as `*:user/ann`, may match any caller.
                return Optional.empty();
            }
        }
        Function<Account, List<String>> arns =
                account ->
                        List.of(
                                "arn:aws:iam::" + account.id() + ":root",
                                account.userArn("*"),
                                account.roleArn("*"),
                                "arn:aws:sts::" + account.id() + ":assumed-role/*");
        Predicate<ArnPattern> hasPlainName = each -> !IAM_PATH.matcher(each.path()).matches();
        return unmatched(patterns, arns, hasPlainName)
                .map(each ->
                        hasPlainName.test(each) && admits(each, anywhere(arns))
                                ? outside(each)
                                : "no caller has the ARN "
                                        + ErrorText.value(each.toString())
                                        + "; name a user or role, without a path");
    }

    /// Returns a pattern that matches nothing here, unless the others make up for it.
    ///
    /// @param arns the ARNs that exist in an account
    private Optional<ArnPattern> unmatched(
            List<ArnPattern> patterns,
            Function<Account, List<String>> arns,
            Predicate<ArnPattern> isPossible) {
        List<String> here = known().flatMap(account -> arns.apply(account).stream()).toList();
        List<String> elsewhere = anywhere(arns);
        Map<Boolean, List<ArnPattern>> byMatch =
                patterns.stream()
                        .collect(
                                Collectors.partitioningBy(
                                        isPossible.and(each -> admits(each, here))));
        // An account's root stands for all its callers.
        List<Glob> covered =
                byMatch.getOrDefault(true, List.of()).stream()
                        .map(each -> Glob.of(each.path().equals("root") ? "*" : each.path()))
                        .toList();
        return byMatch.getOrDefault(false, List.of()).stream()
                .filter(each ->
                        covered.isEmpty()
                                || (admits(each, elsewhere)
                                        && covered.stream()
                                                .noneMatch(glob -> glob.matches(each.path()))))
                .findFirst();
    }

    /// Returns the ARNs for any partition, region and account.
    private static List<String> anywhere(Function<Account, List<String>> arns) {
        return arns.apply(ANY).stream().map(arn -> arn.replace("arn:aws:", "arn:*:")).toList();
    }

    private static boolean admits(ArnPattern pattern, List<String> arns) {
        return arns.stream().anyMatch(pattern::admits);
    }

    private Stream<Account> known() {
        return accounts.isEmpty() ? Stream.of(ANY) : accounts.stream();
    }

    private String outside(ArnPattern pattern) {
        return "%s is not in the partition aws, %s; write those, or * in a resource's ARN, or change the settings dynamodb-region and dynamodb-account"
                .formatted(ErrorText.value(pattern.toString()), place());
    }

    private String place() {
        return "region %s and account %s"
                .formatted(
                        known().map(Account::region).collect(Collectors.joining(" or ")),
                        known().findFirst().orElseThrow().id());
    }

    private Optional<String> ofCondition(Condition condition) {
        KeyName name = condition.keys().getFirst();
        if (isUnknown(name)) {
            return holdsForSomeCaller(condition)
                    ? Optional.empty()
                    : Optional.of(absent(name.tag()));
        }
        if (!condition.needsMatch()) {
            return Optional.empty();
        }
        if (!canMatch(condition, name.key())) {
            return Optional.of(
                    "the condition %s is false for every request in %s; correct its values"
                            .formatted(condition, place()));
        }
        return ofVariables(condition.values().stream())
                .or(() ->
                        name.key() == ConditionKey.PRINCIPAL_ARN
                                ? ofPrincipals(condition.values())
                                : Optional.empty());
    }

    private boolean canMatch(Condition condition, ConditionKey key) {
        boolean hasVariables = condition.keys().size() > 1;
        return switch (key) {
            case PRINCIPAL_ACCOUNT, RESOURCE_ACCOUNT, REQUESTED_REGION ->
                    hasVariables || accounts.isEmpty() || holdsForSomeCaller(condition);
            case PRINCIPAL_TYPE, VIA_AWS_SERVICE, PRINCIPAL_IS_AWS_SERVICE ->
                    hasVariables || holdsForSomeCaller(condition);
            case USER_ID -> condition.values().stream().noneMatch(IAM_UNIQUE_ID.asMatchPredicate());
            default -> condition.hasValidValue();
        };
    }

    private boolean holdsForSomeCaller(Condition condition) {
        return known().map(
                        account -> AccessRequest.builder(account, "", "*", Instant.EPOCH).build())
                .flatMap(request ->
                        CALLERS.stream().map(caller -> new Context(caller, request, List.of("*"))))
                .anyMatch(context -> condition.holds(context, false));
    }

    private Optional<String> ofVariables(Stream<String> texts) {
        return texts.flatMap(text -> VARIABLE_WITHOUT_DEFAULT.matcher(text).results())
                .map(variable -> variable.group(1).strip())
                .filter(name -> name.startsWith(":") || isUnknown(KeyName.parse(name)))
                .findFirst()
                .map(DenyScope::absent);
    }

    private boolean isUnknown(KeyName name) {
        return name.key() == ConditionKey.OTHER
                && subjectKeys.stream().noneMatch(name.tag()::equalsIgnoreCase);
    }

    private static String absent(String key) {
        return "no request has the condition key "
                + ErrorText.value(key)
                + "; use a supported key, or remove the statement";
    }
}
