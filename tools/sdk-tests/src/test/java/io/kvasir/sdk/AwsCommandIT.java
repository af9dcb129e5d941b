package io.kvasir.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/// Tests of the AWS CLI, including the README's commands. They need `aws` to be installed.
@ExtendWith(Cluster.class)
class AwsCommandIT {
    private static final Pattern BLOCK =
            Pattern.compile("```sh\\n((?:(?!```).)*aws dynamodb .*?)```", Pattern.DOTALL);

    @BeforeAll
    static void requireTheCommand() {
        Assumptions.assumeTrue(
                Node.isThere("aws") && Node.isThere("bash"),
                "SKIPPED: the aws command is not installed (Debian: apt-get install awscli)");
    }

    /// @return the script's output
    private static String run(String script) throws Exception {
        Node.Ended ended =
                Node.run(
                        List.of("bash", "-e", "-c", "shopt -s expand_aliases\n" + script),
                        Map.of(
                                "AWS_PAGER", "",
                                "AWS_CONFIG_FILE", "/dev/null",
                                "AWS_SHARED_CREDENTIALS_FILE", "/dev/null"),
                        Duration.ofMinutes(2));
        assertThat(ended.status()).as(ended.output()).isZero();
        return ended.output();
    }

    @Test
    void waitersFinishDuringIndexCreationAndDeletion(URI endpoint) throws Exception {
        String output =
                run(
                        """
                        export AWS_ACCESS_KEY_ID=any AWS_SECRET_ACCESS_KEY=any AWS_DEFAULT_REGION=us-east-1
                        alias ddb='aws dynamodb --endpoint-url %s'
                        ddb create-table --table-name Waited --billing-mode PAY_PER_REQUEST \
                          --attribute-definitions AttributeName=id,AttributeType=S \
                          --key-schema AttributeName=id,KeyType=HASH
                        ddb update-table --table-name Waited \
                          --attribute-definitions AttributeName=mail,AttributeType=S \
                          --global-secondary-index-updates 'Create={IndexName=by-mail,KeySchema=[{AttributeName=mail,KeyType=HASH}],Projection={ProjectionType=ALL}}'
                        ddb wait table-exists --table-name Waited
                        until ddb describe-table --table-name Waited --query 'Table.GlobalSecondaryIndexes[0].IndexStatus' | grep ACTIVE; do :; done
                        ddb update-table --table-name Waited --global-secondary-index-updates 'Delete={IndexName=by-mail}'
                        ddb wait table-exists --table-name Waited
                        ddb delete-table --table-name Waited
                        ddb wait table-not-exists --table-name Waited
                        """
                                .formatted(endpoint));
        assertThat(output)
                .contains("\"IndexStatus\": \"CREATING\"", "\"IndexStatus\": \"DELETING\"");
    }

    @Test
    @Tag("soak")
    void readsStreamFromFirstChange(URI endpoint) throws Exception {
        String output =
                run(
                        """
                        export AWS_ACCESS_KEY_ID=any AWS_SECRET_ACCESS_KEY=any AWS_DEFAULT_REGION=us-east-1
                        alias ddb='aws dynamodb --endpoint-url %1$s'
                        alias streams='aws dynamodbstreams --endpoint-url %1$s --output text'
                        ddb create-table --table-name Streamed --billing-mode PAY_PER_REQUEST \
                          --attribute-definitions AttributeName=id,AttributeType=S \
                          --key-schema AttributeName=id,KeyType=HASH \
                          --stream-specification StreamEnabled=true,StreamViewType=KEYS_ONLY
                        ddb wait table-exists --table-name Streamed
                        ddb put-item --table-name Streamed --item '{"id":{"S":"first"}}'
                        arn=$(streams list-streams --table-name Streamed --query 'Streams[0].StreamArn')
                        shard=$(streams describe-stream --stream-arn $arn --query 'StreamDescription.Shards[0].ShardId')
                        from=$(streams get-shard-iterator --stream-arn $arn --shard-id $shard \
                          --shard-iterator-type TRIM_HORIZON --query ShardIterator)
                        streams get-records --shard-iterator "$from" --query 'Records[].dynamodb.Keys.id.S'
                        ddb delete-table --table-name Streamed
                        """
                                .formatted(endpoint));
        assertThat(output.lines()).contains("first");
    }

    @Test
    void runsReadmeCommands(URI endpoint, DynamoDbClient client) throws Exception {
        Matcher shown = BLOCK.matcher(Files.readString(Node.projectFile("README.md")));
        assertThat(shown.find()).isTrue();
        String script = shown.group(1).replace("http://127.0.0.1:8000", endpoint.toString());
        assertThat(script).contains(endpoint.toString());

        // The reads must see the write, whichever replica serves them.
        String output =
                run(script.replaceAll("ddb (query|execute-statement) ", "$0--consistent-read "));
        assertThat(output).contains("\"TableName\": \"Songs\"", "\"Count\": 1");
        assertThat(output.split("Sinnerman", -1)).hasSize(3);
        client.deleteTable(request -> request.tableName("Songs"));
    }
}
