package io.kvasir.cli.user;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.access.user.User;
import io.kvasir.access.user.Users;
import io.kvasir.access.user.UsersFile;
import io.kvasir.cli.Kvasir;
import io.kvasir.cli.terminal.Screen;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class UserCommandTest {
    @TempDir Path directory;

    private Path file() {
        return directory.resolve("users.json");
    }

    /// `@` stands for the directory.
    private String run(int status, String line) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        PrintStream print = new PrintStream(out, true, StandardCharsets.UTF_8);
        String[] words =
                Stream.of(("user " + line + " --file @/users.json").split(" "))
                        .map(word -> word.replace("@", directory.toString()))
                        .toArray(String[]::new);
        int actual = Kvasir.run(Screen.plain(print, print), words);
        String text = out.toString(StandardCharsets.UTF_8);
        assertThat(actual).as(text).isEqualTo(status);
        return text;
    }

    private List<String> key(String line) {
        return run(0, line).lines().map(each -> each.substring(each.indexOf('=') + 1)).toList();
    }

    private boolean isValid(List<String> key) {
        return Users.parse(UsersFile.read(file())).authenticate(key.get(0), key.get(1)).isPresent();
    }

    @ParameterizedTest
    @CsvSource({
        "StringEquals, aws:username, sam, true",
        "StringEqualsIgnoreCase, aws:username, SAM, true",
        "ArnLike, aws:PrincipalArn, arn:aws:iam::*:user/sa*, true",
        "ArnLike, aws:PrincipalArn, arn:aws:iam::*:user/*, false",
        "StringEquals, aws:username, samuel, false"
    })
    void namesThePoliciesThatSingleOutAUser(
            String operator, String key, String value, boolean named) throws IOException {
        Files.writeString(
                file(),
                """
                {"users": {}, "sessionKeys": ["0123456789abcdef0123456789abcdef"],
                 "roles": {"ops": {"users": ["bob"], "policies": {"p": {"Statement": {"Effect": "Allow",
                   "Action": "*", "Resource": "*", "Condition": {"%s": {"%s": "%s"}}}}}}}}
                """
                        .formatted(operator, key, value));

        assertThat(List.of(run(0, "add sam"), run(0, "remove sam")))
                .allMatch(text -> text.contains("policy p of role ops") == named);
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"sam\"", "[\"sam\", \"bob\"]"})
    void aNewUserGetsTheRolesOfItsNameOnlyOnRequest(String trusted) throws IOException {
        Files.writeString(
                file(),
                """
                {"users": {"sam": {}}, "sessionKeys": ["0123456789abcdef0123456789abcdef"],
                 "roles": {"ops": {"users": %s}, "oncall": {"users": "eve"}}}
                """
                        .formatted(trusted));

        run(0, "remove sam");
        run(0, "add sam");
        assertThat(run(1, "can sam sts:AssumeRole role/ops")).contains("does not trust");

        assertThat(run(2, "add eve")).contains("role oncall", "--inherit");
        assertThat(run(0, "add eve --inherit")).contains("eve is already named in role oncall");
        run(0, "can eve sts:AssumeRole role/oncall");
    }

    @Test
    void rotatesAndRemovesKeys() {
        List<String> first = key("add ann --allow admin");
        List<String> second = key("rotate ann");
        assertThat(List.of(first, second)).allMatch(this::isValid);
        assertThat(run(2, "rotate ann")).contains("--finish");
        assertThat(run(0, "list") + run(0, "list --json"))
                .contains(first.get(0), "\"policies\":[\"admin\"]")
                .doesNotContain(first.get(1));
        run(0, "rotate ann --finish");
        assertThat(List.of(first, second)).filteredOn(this::isValid).containsExactly(second);
        run(0, "remove ann");
        assertThat(isValid(second)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"rw-r--r--, rw-------", "rw-r-----, rw-r-----"})
    void keepsTheFilePrivate(String before, String after) throws IOException {
        run(0, "add ann");
        assertThat(Files.getPosixFilePermissions(file()))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        Files.setPosixFilePermissions(file(), PosixFilePermissions.fromString(before));
        run(0, "add anonymous");
        assertThat(Files.getPosixFilePermissions(file()))
                .isEqualTo(PosixFilePermissions.fromString(after));
    }

    @Test
    void keepsTheConsoleAsNarrowAsItWasGranted() {
        run(0, "add ann --allow read-write");
        run(0, "update ann --console --table Public");

        run(0, "update ann --allow read-only");

        run(0, "can ann kvasir:ViewConsole Public");
        run(1, "can ann kvasir:ViewConsole Pay");
    }

    @Test
    void grantsTheConsoleForTheTablesOfAnAttachedPreset(@TempDir Path copies) throws IOException {
        Path file =
                Files.writeString(
                        copies.resolve("read-only.json"),
                        Presets.policy("read-only", List.of("Orders")).toString());

        run(0, "add shop --console --policy " + file);

        run(0, "can shop kvasir:ViewConsole Orders");
        run(1, "can shop kvasir:ViewConsole Pay");
    }

    @Test
    void grantsTheConsoleForTheUsersOwnTables() {
        run(0, "add ann --allow read-write --table Music,app-* --console");
        run(0, "can ann kvasir:ViewConsole app-1");
        run(1, "can ann kvasir:ViewConsole Pay");

        run(0, "update ann --allow read-write --table Pay");
        run(0, "can ann kvasir:ViewConsole Pay");
        run(1, "can ann kvasir:ViewConsole Music");

        run(0, "update ann --no-console");
        run(1, "can ann kvasir:ViewConsole Pay");
        run(0, "update ann --console");
        run(0, "can ann kvasir:ViewConsole Pay");
        run(1, "can ann kvasir:ViewConsole");
        run(0, "can ann PutItem Pay");

        run(0, "add bob --allow read-only --console");
        run(0, "can bob kvasir:ViewConsole");
        assertThat(run(2, "add eve --console")).contains("--table");
        run(0, "add eve --console --table Pay");
        run(0, "can eve kvasir:ViewConsole Pay");
        run(1, "can eve GetItem Pay");
    }

    @Test
    void explainsPresetsAndAttachedPolicies() throws IOException {
        run(0, "add ann --allow read-write --table Music");
        assertThat(run(0, "can ann query Music/index/byYear"))
                .contains("policy read-write, statement Items (Allow): applies");
        assertThat(run(1, "can ann PutItem Music2")).contains("the resource does not match");
        run(1, "can ann DeleteTable Music");
        run(1, "can ann kvasir:ViewConsole");
        run(0, "can ann PutItem kvasir.groups --with dynamodb:LeadingKeys=Music/mail");
        run(1, "can ann PutItem kvasir.groups --with dynamodb:LeadingKeys=Pay/mail");

        Files.writeString(
                directory.resolve("no-scans.json"),
                """
                {"Statement": {"Effect": "Deny", "Action": "dynamodb:Scan", "Resource": "*"}}
                """);
        run(0, "update ann --allow read-only --policy @/no-scans.json");
        run(0, "can ann GetItem Music");
        run(0, "can ann SearchVectors Music/index/similar");
        run(1, "can ann PutItem Music");
        assertThat(run(1, "can ann Scan Music")).contains("explicit deny", "policy no-scans");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "add ann",
                "add a/b",
                "add bob --allow all",
                "add bob --allow admin --table T",
                "add bob --allow read-only --table *x",
                "add bob --allow read-only --table ,",
                "add bob --policy @/absent",
                "add bob --policy @/users.json",
                "update ann",
                "update ann --allow read-only",
                "rotate ann --finish",
                "rotate bob",
                "remove bob",
                "can ann Fly T"
            })
    void invalidCommandChangesNothing(String line) throws IOException {
        String secret = key("add ann").get(1);
        String before = Files.readString(file());
        assertThat(run(2, line)).startsWith("error: ").doesNotContain(secret, "AWS_");
        assertThat(file()).hasContent(before);
        assertThat(directory.resolve("users.json.lock")).doesNotExist();
    }

    @Test
    void decidesOnTheResourcesAndKeysThatTheRouterUses() throws IOException {
        Files.writeString(
                directory.resolve("own.json"),
                """
                {"Statement": {"Effect": "Allow", "Action": "*", "Resource": "arn:aws:dynamodb:*:*:table/*",
                  "Condition": {"ForAllValues:StringEquals": {"dynamodb:LeadingKeys": "ann"}}}}
                """);
        run(0, "add ann --policy @/own.json");

        run(0, "can ann ListTables");
        run(0, "can ann GetItem Music --with dynamodb:LeadingKeys=ann");
        run(1, "can ann GetItem Music");
        run(1, "can ann ExportTableToPointInTime Music");
        run(1, "can ann kvasir:SplitPartition Music");
        assertThat(run(2, "can ann TransactWriteItems Music")).contains("each item");
    }

    @Test
    void explainsRolesAndKeepsThemInEdits() throws IOException {
        Files.writeString(
                file(),
                """
                {"users": {}, "sessionKeys": "0123456789abcdef0123456789abcdef",
                 "roles": {"shop": {"users": ["ann", "bob"], "policies": {"p": {"Statement": [
                   {"Effect": "Allow", "Action": "dynamodb:Scan", "Resource": "arn:aws:dynamodb:*:*:table/Music"},
                   {"Effect": "Deny", "Action": "*", "Resource": "*", "Condition": {"StringEquals": {"aws:SourceVpc": "a"}}}]}}}}}
                """);
        Files.writeString(
                directory.resolve("deny.json"),
                """
                {"Statement": {"Effect": "Deny", "Action": "sts:*", "Resource": "arn:aws:iam::*:role/shop"}}
                """);
        run(0, "add ann --allow read-only --inherit");
        run(0, "add bob --policy @/deny.json --inherit");
        run(0, "add root --allow admin");

        run(0, "can role/shop Scan Music");
        run(1, "can role/shop Scan Pay");
        run(2, "can role/none Scan Music");
        run(0, "can ann sts:AssumeRole role/shop");
        run(0, "can ann sts:AssumeRole arn:aws:iam::123456789012:role/shop");
        assertThat(run(1, "can bob sts:AssumeRole role/shop")).contains("explicit deny");
        assertThat(run(1, "can root sts:AssumeRole role/shop")).contains("does not trust");
        run(2, "can ann sts:AssumeRole");
        assertThat(run(0, "list")).contains("role shop", "aws:SourceVpc");
    }

    @Test
    void explainsASessionOfASubject() throws IOException {
        Files.writeString(
                file(),
                """
                {"users": {}, "sessionKeys": "0123456789abcdef0123456789abcdef",
                 "issuers": {"staff": {"url": "https://login.example"}},
                 "roles": {"app": {"issuer": "staff", "audience": "app", "subject": "*", "policies": {"p": {
                   "Version": "2012-10-17", "Statement": {"Effect": "Allow", "Action": "dynamodb:Scan",
                     "Resource": "arn:aws:dynamodb:*:*:table/${login.example:sub}"}}}}}}
                """);

        assertThat(run(0, "can role/app Scan ann --with login.example:sub=ann"))
                .doesNotContain("unknown");
        run(1, "can role/app Scan bob --with login.example:sub=ann");
        run(1, "can role/app Scan ann");
        run(2, "can role/app Scan ann --with other.example:sub=ann");
        assertThat(run(0, "list")).doesNotContain("unknown");
    }

    @Test
    void aStreamConsumerRunsGroupsButWritesNoItems() {
        run(0, "add ann --allow stream-consumer --table Music");
        String group = "can ann PutItem kvasir.groups --with dynamodb:LeadingKeys=";

        run(0, "can ann GetRecords Music/stream/1");
        run(0, group + "Music/mail");
        run(1, group + "Pay/mail");
        run(1, "can ann PutItem Music");
        run(0, "update ann --allow read-only");
        run(1, group + "Music/mail");
        run(1, "can ann Scan Pay");
    }

    @Test
    void updateKeepsTheTablesOfThePreset() {
        run(0, "add ann --allow read-write --table Music,Log*");

        assertThat(run(0, "update ann --allow read-only")).isEmpty();
        run(0, "can ann Scan Music");
        run(0, "can ann Scan Logins");
        run(1, "can ann Scan Pay");

        run(0, "update ann --allow read-only --table *");
        run(0, "can ann Scan Pay");
    }

    @Test
    void warnsWhenARestrictionCannotApply() throws IOException {
        Files.writeString(
                directory.resolve("vpc.json"),
                """
                {"Statement": {"Effect": "Deny", "Action": "*", "Resource": "*",
                  "Condition": {"StringEquals": {"aws:SourceVpc": "vpc-1"}}}}
                """);

        assertThat(run(2, "add ann --policy @/vpc.json")).contains("cannot apply", "aws:SourceVpc");
        Files.writeString(
                directory.resolve("vpc.json"),
                Files.readString(directory.resolve("vpc.json")).replace("Equals", "NotEquals"));

        assertThat(run(0, "add ann --policy @/vpc.json --tag team=red")).contains("aws:SourceVpc");
        assertThat(run(0, "list")).contains("aws:SourceVpc");
    }

    /// The second value is the name of the policy's file.
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    "Resource": "arn:aws:dynamodb:*:*:table/Notes" | notes
                    "Resource": "arn:aws:dynamodb:*:*:table/Notes/index/public" | read-write
                    "Resource": "arn:aws:dynamodb:eu-west-1:*:table/*" | read-write
                    "NotResource": "arn:aws:dynamodb:*:*:table/Pay" | read-write
                    "Resource": "arn:aws:dynamodb:*:*:table/*", "Condition": {"Bool": {"dynamodb:FullTableScan": false}} | read-write
                    "Resource": "arn:aws:dynamodb:*:*:table/Notes" | admin
                    """)
    void updateAsksForTheTablesOfAConfinedUser(String scope, String policy) throws IOException {
        Files.writeString(
                directory.resolve(policy + ".json"),
                """
                {"Statement": [{"Sid": "Items", "Effect": "Allow", "Action": "dynamodb:*", %s}]}
                """
                        .formatted(scope));
        run(0, "add ann --policy @/" + policy + ".json");

        assertThat(run(2, "update ann --allow read-only")).contains("--table '*'");

        run(0, "update ann --allow read-only --table Notes");
        run(0, "can ann Scan Notes");
        run(1, "can ann Scan Pay");
    }

    @Test
    void updateDemotesAnAdministratorOnAllTables() {
        run(0, "add ann --allow admin");
        run(0, "update ann --allow read-only");
        run(0, "can ann Scan Pay");
        run(1, "can ann PutItem Pay");
    }

    @ParameterizedTest
    @ValueSource(strings = {"guard", "read-only"})
    void updateKeepsADenyUnlessItIsAskedToRemoveIt(String policy) throws IOException {
        Files.writeString(
                directory.resolve(policy + ".json"),
                """
                {"Statement": [{"Effect": "Allow", "Action": "*", "Resource": "*"},
                  {"Effect": "Deny", "Action": "*", "Resource": "arn:aws:dynamodb:*:*:table/Pay"}]}
                """);
        Files.writeString(directory.resolve("all.json"), User.ADMIN_POLICY);
        run(0, "add ann --policy @/" + policy + ".json");

        for (String options : List.of("--allow read-only --table *", "--allow read-only")) {
            assertThat(run(0, "update ann " + options)).contains("kept the Deny");
            run(1, "can ann Scan Pay");
            run(1, "can ann PutItem Notes");
        }
        run(0, "update ann --policy @/all.json");
        run(1, "can ann Scan Pay");

        run(0, "update ann --policy @/all.json --replace");
        run(0, "can ann Scan Pay");
    }

    @Test
    void updateRemovesATagOnlyOnRequest() {
        run(0, "add ann --allow read-only --tag team=red");

        assertThat(run(2, "update ann --tag site=a")).contains("[team]", "--replace");
        run(0, "update ann --tag site=a --tag team=blue");
        run(0, "update ann --tag site=a --replace");

        assertThat(run(0, "list --json")).contains("site").doesNotContain("team");
    }

    @Test
    void rejectsAConcurrentEdit() throws IOException {
        Path lock = Files.createFile(directory.resolve("users.json.lock"));
        assertThat(run(2, "add ann")).contains("another command is editing");
        assertThat(lock).exists();
    }

    @Test
    void addsADenyToAFileOnlyForTheRoutersRegionAndAccount() throws IOException {
        Files.writeString(
                directory.resolve("own.json"),
                """
                {"Statement": {"Effect": "Deny", "Action": "dynamodb:*",
                 "Resource": "arn:aws:dynamodb:eu-west-1:111122223333:table/Pay"}}
                """);
        String add = "add ann --policy @/own.json";

        assertThat(run(2, add)).contains("cannot apply", "--account");
        assertThat(run(2, add + " --account 111122223333")).contains("cannot apply");
        run(0, add + " --account 111122223333 --region us-east-1,eu-west-1");
        run(0, "rotate ann --replace");
    }
}
