package io.kvasir.access.policy;

import static io.kvasir.access.policy.Policies.allow;
import static io.kvasir.access.policy.Policies.ann;
import static io.kvasir.access.policy.Policies.deny;
import static io.kvasir.access.policy.Policies.expect;
import static io.kvasir.access.policy.Policies.forPrincipal;
import static io.kvasir.access.policy.Policies.request;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.access.user.User;
import io.kvasir.model.error.InvalidArgumentException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PolicyTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    StringEquals                | a*                          | ab  | false | false
                    StringLike                  | a?*                         | ab  | true  | true
                    StringEqualsIgnoreCase      | AB                          | ab  | true  | true
                    StringEquals                | a                           |     | false | false
                    StringNotEquals             | a                           |     | true  | true
                    StringEqualsIfExists        | a                           |     | true  | true
                    ForAllValues:StringEquals   | a                           |     | true  | true
                    ForAnyValue:StringNotEquals | a                           |     | false | false
                    ForAnyValue:StringNotEquals | a                           | a,b | true  | true
                    StringEquals                | a                           | a,b | false | true
                    Null                        | true                        |     | true  | true
                    Null                        | true                        | a   | false | false
                    ForAllValues:StringEquals   | a                           | ALL | false | true
                    ForAnyValue:StringEquals    | a                           | ALL | false | true
                    ForAllValues:StringLike     | *                           | ALL | true  | true
                    StringEquals                | a                           | ?   | true  | false
                    NumericEquals               | 7.0                         | 7   | true  | true
                    NumericNotEquals            | 7                           | 7   | false | false
                    NumericLessThan             | 10                          | 9   | true  | true
                    NumericGreaterThanEquals    | 10                          | 9   | false | false
                    NumericLessThan             | 10                          | a   | false | false
                    NumericLessThan             | 10                          | ALL | false | true
                    BinaryEquals                | YWJj                        | YWJj | true  | true
                    BinaryEquals                | YWJj                        | YWJk | false | false
                    StringLike                  | ${aws:PrincipalTag/star}    | a   | false | false
                    StringLike                  | a${*}                       | a*  | true  | true
                    StringLike                  | a${*}                       | ab  | false | false
                    StringLike                  | ${aws:PrincipalTag/no}*     | a   | false | false
                    StringNotLike               | ${aws:PrincipalTag/no}*     | a   | true  | true
                    StringEquals                | ${aws:PrincipalTag/no, `a`} | a   | true  | true
                    """)
    void evaluatesOperators(
            String operator, String value, String actual, boolean allows, boolean denies) {
        String condition = "'%s': {'DynamoDB:leadingkeys': '%s'}".formatted(operator, value);
        String request = "Query T" + (actual == null ? "" : " LeadingKeys=" + actual);
        expect(ann(allow("query", "T", condition)), (allows ? "+" : "-") + request);
        expect(ann(allow("*", "*"), deny("*", "T", condition)), (denies ? "-" : "+") + request);
    }

    @ParameterizedTest
    @CsvSource({
        "DateLessThan, aws:CurrentTime, 2030-06-16, +",
        "DateLessThan, aws:CurrentTime, 2030-06-15T14:00:00+02:00, -",
        "DateLessThanEquals, aws:CurrentTime, 2030-06-15T12:00:00Z, +",
        "DateGreaterThan, aws:CurrentTime, 1000000000, +",
        "DateNotEquals, aws:CurrentTime, 2030-06-16, +",
        "ArnLike, aws:PrincipalArn, arn:aws:iam::*:user/a*, +",
        "ArnNotEquals, aws:PrincipalArn, arn:aws:iam::123456789012:user/ann, -",
        "StringEquals, aws:RequestedRegion, us-east-1, +"
    })
    void derivesKeysFromUserAndClock(String operator, String key, String value, String result) {
        expect(
                ann(allow("*", "*", "'%s': {'%s': '%s'}".formatted(operator, key, value))),
                result + "Scan T");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            textBlock =
                    """
                    Allow          | allow                    | statement 1: Effect 'allow'
                    GetItem        | GetItems                 | unknown action 'dynamodb:GetItems'
                    dynamodb:GetI  | GetI                     | SERVICE:ACTION
                    Condition      | Conditions               | 'Conditions'
                    Condition      | Action                   | duplicate member at line 1
                    Condition      | NotAction                | exactly one of
                    Condition      | Principal                | must not have a Principal
                    Condition      | NotPrincipal             | 'NotPrincipal'
                    IpAddress      | IpEquals                 | operator 'IpEquals'
                    IpAddress      | StringEquals             | does not fit
                    aws:SourceIp   | SourceIp                 | must be SERVICE:NAME
                    /24            | /33                      | must be an IP address
                    192.0.2.0/24   | 192                      | must be an IP address
                    "192.0.2.0/24" | []                       | at least one value
                    arn:aws:       | aws:                     | must be * or an ARN
                    aws:username   | dynamodb:Attributes      | cannot be a variable
                    username}      | username                 | must be ${KEY}
                    2012           | 2008                     | requires Version 2012-10-17
                    2012           | 2013                     | Version '2013-10-17'
                    """)
    void rejectsWhatItCannotEvaluate(String right, String wrong, String message) {
        String valid =
                Policies.document(
                        allow(
                                "GetItem",
                                "${aws:username}",
                                "'IpAddress': {'aws:SourceIp': '192.0.2.0/24'}"));
        assertThatThrownBy(() -> Policy.parseIdentity("p", valid.replace(right, wrong)))
                .isInstanceOf(InvalidArgumentException.class)
                .hasMessageContaining(message);
    }

    @Test
    void negatesActionsAndResources() {
        expect(
                ann(
                        "'Effect': 'Allow', 'NotAction': 'dynamodb:Delete*', 'NotResource': 'arn:aws:dynamodb:*:*:table/Pay'"),
                "+Scan T",
                "-DeleteItem T",
                "-Scan Pay",
                "-Scan kvasir.groups",
                "-Unheard T");
        expect(
                ann(allow("*", "*"), "'Effect': 'Deny', 'NotAction': 's3:*', 'Resource': '*'"),
                "-Scan T");
    }

    @Test
    void wildcardsDenyButDoNotAllowSystemTables() {
        expect(ann(allow("*", "* kvasir*")), "-Scan kvasir.groups", "+Scan kvasirs");
        expect(
                ann(allow("*", "kvasir.*"), deny("Scan", "*")),
                "+Query kvasir.groups",
                "-Scan kvasir.groups");
    }

    @Test
    void matchesArnFieldsSeparately() {
        expect(
                ann(allow("*", "arn:aws:dynamodb:*:*:table/T")),
                "+Scan T",
                "-GetRecords Pay/stream/:table/T");
        expect(ann(allow("*", "arn:aws:dynamodb:*")), "+Scan T");
    }

    @Test
    void warnsOfAnotherRegion() {
        Identity user = ann(allow("*", "Here arn:aws:dynamodb:eu-west-1:*:table/T"));
        expect(user, "-Scan T");
        assertThat(user.policies().getFirst().warnings(List.of(), Account.DEFAULT))
                .singleElement()
                .asString()
                .contains("eu-west-1", "us-east-1");
    }

    @Test
    void accountPrincipalDeniesButDoesNotAllow() {
        expect(ann(), forPrincipal("123456789012", allow("*", "T")), "-Scan T");
        expect(
                ann(allow("*", "T")),
                forPrincipal("arn:aws:iam::123456789012:root", deny("*", "T")),
                "-Scan T");
    }

    @Test
    void everyPrincipalExcludesAnonymous() {
        var open = forPrincipal("*", allow("*", "T"));
        expect(ann(deny("Query", "T")), open, "+Scan T", "-Query T");
        expect(new Identity(Identity.ANONYMOUS, Map.of(), List.of()), open, "-Scan T");
    }

    @Test
    void onlyAdministratorsRecoverFromALockout() {
        var locked = forPrincipal("*", deny("*", "*"));
        expect(User.unrestricted("root").identity(), locked, "+DeleteResourcePolicy T", "-Scan T");
        expect(ann(allow("*", "*")), locked, "-DeleteResourcePolicy T");
    }

    @Test
    void denialDoesNotRevealAResourcePolicyToStrangers() {
        assertThat(
                        Decision.of(ann(), request("Scan T"), forPrincipal("*", deny("*", "*")))
                                .message())
                .isEqualTo(Decision.of(ann(), request("Scan T"), Optional.empty()).message());
    }

    @Test
    void globsAgreeWithRegularExpressions() {
        Random random = new Random(1);
        for (int i = 0; i < 5_000; i++) {
            String glob = word(random, "a", "😀", "*", "?");
            String text = word(random, "a", "😀");
            assertThat(Glob.of(glob).matches(text))
                    .as("%s on %s", glob, text)
                    .isEqualTo(text.matches(glob.replace("?", ".").replace("*", ".*")));
        }
    }

    private static String word(Random random, String... letters) {
        return random.ints(random.nextInt(7), 0, letters.length)
                .mapToObj(i -> letters[i])
                .collect(Collectors.joining());
    }

    @ParameterizedTest
    @CsvSource({
        "StringEquals, aws:SourceVpc, vpc-1, false",
        "StringNotEquals, aws:SourceVpc, vpc-1, true",
        "BoolIfExists, aws:MultiFactorAuthPresent, false, true",
        "NumericGreaterThan, aws:MultiFactorAuthAge, 60, false",
        "ArnLike, kms:EncryptionContext:table, name, false",
        "ForAllValues:StringEquals, dynamodb:LeadingKey, a, true",
        "Null, s3:x-amz-acl, true, true",
        "StringEquals, aws:username, ${graph.facebook.com:id}, false"
    })
    void unknownKeyIsAbsentAndCausesAWarning(
            String operator, String key, String value, boolean holds) {
        String condition = "'%s': {'%s': '%s'}".formatted(operator, key, value);
        Identity denied = ann(allow("*", "*"), deny("*", "T", condition));

        expect(ann(allow("*", "T", condition)), (holds ? "+" : "-") + "Scan T");
        expect(denied, (holds ? "-" : "+") + "Scan T");
        assertThat(denied.policies().getFirst().warnings(List.of()))
                .singleElement()
                .asString()
                .contains("statement 2 (Deny)", key.equals("aws:username") ? "facebook" : key);
    }

    @Test
    void firstPartitionKeyValuesAreTheLeadingKeys() {
        expect(
                ann(
                        allow(
                                "*",
                                "T",
                                "'ForAllValues:StringEquals': {'dynamodb:FirstPartitionKeyValues': 'a'}")),
                "+Query T LeadingKeys=a",
                "-Query T LeadingKeys=b");
    }

    @Test
    void loadsPoliciesAsLongAsTheLongestManagedOnes() {
        String others =
                "'Effect': 'Allow', 'Resource': '*', 'Action': [%s'ec2:Get*']"
                        .formatted("'ec2:DescribeInstances', ".repeat(8_000));

        expect(ann(others, allow("Scan", "T")), "+Scan T", "-Query T");
    }

    @ParameterizedTest
    @CsvSource({
        "*, arn:aws:dynamodb:us-east-1:111122223333:table/T, 111122223333",
        "arn:aws:iam::111122223333:user/ann, T, matches nobody",
        "111122223333, T, matches nobody",
        "*, Other/index/*, matches nothing in table T",
        "*, ${aws:SourceVpc}, aws:SourceVpc",
        "123456789012, T T/index/* T* *,"
    })
    void warnsOfResourcePolicyThatCannotDeny(String principal, String resources, String warning) {
        var warnings =
                forPrincipal(principal, deny("*", resources))
                        .orElseThrow()
                        .warnings(List.of(), Account.DEFAULT, "T");

        assertThat(warnings)
                .hasSize(warning == null ? 0 : 1)
                .allMatch(text -> text.contains(warning));
    }

    @ParameterizedTest
    @CsvSource({
        "NumericGreaterThan, aws:EpochTime, 1600000000, true",
        "NumericLessThan, aws:EpochTime, 1600000000, false",
        "DateGreaterThan, aws:EpochTime, 2030-06-15T11:59:59Z, true",
        "DateGreaterThan, aws:EpochTime, 2030-06-15T12:00:00Z, false",
        "StringEquals, aws:PrincipalType, User, true",
        "StringNotEquals, aws:PrincipalType, User, false",
        "StringEquals, aws:userid, ann, true",
        // Earlier releases stored these unchecked, so they must still load.
        "NumericGreaterThan, aws:EpochTime, soon, false",
        "DateLessThan, aws:PrincipalType, 2030-01-01, false",
        "IpAddress, aws:userid, 10.0.0.0/8, false"
    })
    void suppliesTheKeysOfEveryAwsRequest(
            String operator, String key, String value, boolean holds) {
        String condition = "'%s': {'%s': '%s'}".formatted(operator, key, value);

        expect(ann(allow("*", "*"), deny("*", "T", condition)), (holds ? "-" : "+") + "Scan T");
    }

    @ParameterizedTest
    @CsvSource({
        "Allow, arn:aws:iam::123456789012:user/sam, StringLike, aws:username, *, true",
        "Deny, arn:aws:iam::123456789012:user/sam, StringLike, aws:username, *, false",
        "Allow, *, StringEqualsIgnoreCase, aws:username, SAM, true",
        "Allow, *, StringLike, aws:username, sa*, false",
        "Allow, *, StringNotEquals, aws:username, sam, false",
        "Deny, *, StringEquals, aws:username, sam, false",
        "Deny, *, ArnNotLike, aws:PrincipalArn, arn:aws:iam::*:user/sam, true"
    })
    void findsTheUsersThatItFavoursByName(
            String effect,
            String principal,
            String operator,
            String key,
            String value,
            boolean isFavoured) {
        String statement = allow("*", "T", "'%s': {'%s': '%s'}".formatted(operator, key, value));
        Policy policy = forPrincipal(principal, statement.replace("Allow", effect)).orElseThrow();

        assertThat(policy.favouredAmong(Set.of("sam", "bob")))
                .isEqualTo(isFavoured ? Set.of("sam") : Set.of());
    }
}
