package io.kvasir.router.dynamodb;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.table.TableName;
import io.kvasir.model.table.managed.StrongReplica;
import io.kvasir.router.dynamodb.operation.ArnScope;
import io.kvasir.router.dynamodb.operation.TableArn;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ArnScopeTest {
    private static final String INVALID = "Invalid AWS region in";

    private static LocalEndpoint endpoint(boolean isStrict) {
        LocalEndpoint endpoint =
                new LocalEndpoint(
                        new ArnScope(
                                TableArn.DEFAULT,
                                Set.of("eu-west-1"),
                                () -> List.of("us-east-1", "us-east-2"),
                                isStrict));
        new IndexedTable(endpoint).createOnDemand();
        return endpoint;
    }

    private static String send(
            LocalEndpoint endpoint, String operation, String members, String region) {
        String arn = new TableArn(region, TableArn.DEFAULT.account()).of("tab");
        return new IndexedTable(endpoint)
                .send(operation, members.replace("@A", arn).replace("@K", "{a:{S:'1'},b:{S:'1'}}"))
                .toString();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    DeleteTable | TableName:'@A'
                    PutItem | TableName:'@A',Item:@K
                    BatchGetItem | RequestItems:{'@A':{Keys:[@K]}}
                    TransactWriteItems | TransactItems:[{Delete:{TableName:'@A',Key:@K}}]
                    ExecuteStatement | Statement:'SELECT * FROM "@A"'
                    UntagResource | ResourceArn:'@A',TagKeys:['k']
                    DeleteResourcePolicy | ResourceArn:'@A/stream/2030'
                    DeleteBackup | BackupArn:'@A/backup/1'
                    ListExports | TableArn:'@A'
                    RestoreTableToPointInTime | SourceTableArn:'@A',TargetTableName:'copy'
                    """)
    void rejectsLinkedRegionsAlwaysAndOthersIfStrict(String operation, String members) {
        try (LocalEndpoint lenient = endpoint(false);
                LocalEndpoint strict = endpoint(true)) {
            assertThat(send(lenient, operation, members, "eu-west-1")).contains(INVALID);
            assertThat(send(strict, operation, members, "ddblocal")).contains(INVALID);
            assertThat(send(lenient, operation, members, "ddblocal")).doesNotContain(INVALID);
            assertThat(send(strict, operation, members, "us-east-1")).doesNotContain(INVALID);
        }
    }

    @ParameterizedTest
    @CsvSource({"false, Items", "true, #AccessDeniedException"})
    void rejectsOtherAccountsIfStrict(boolean isStrict, String response) {
        try (LocalEndpoint endpoint = endpoint(isStrict)) {
            assertThat(
                            send(
                                    endpoint,
                                    "Scan",
                                    "TableName:'arn:aws:dynamodb:us-east-1:000000000000:table/tab'",
                                    ""))
                    .contains(response);
        }
    }

    /// Clients keep their ARNs when they move to the routers of another region.
    @Test
    void acceptsEveryRegionOfAStretchedCluster() {
        try (LocalEndpoint endpoint = endpoint(true)) {
            assertThat(send(endpoint, "Scan", "TableName:'@A'", "us-east-2")).contains("Items");
        }
    }

    @Test
    void ignoresArnsThatAreData() {
        try (LocalEndpoint endpoint = endpoint(true)) {
            assertThat(
                            send(
                                    endpoint,
                                    "Scan",
                                    "TableName:'tab',AttributesToGet:['@A']",
                                    "eu-west-1"))
                    .contains("Items");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void settingsOfAStrongReplicaNeedASignatureForItsRegion(boolean isStrict) {
        try (LocalEndpoint endpoint = endpoint(isStrict)) {
            endpoint.cluster()
                    .setStrongReplicas(
                            new TableName("tab"),
                            List.of(
                                    new StrongReplica("us-east-1", StrongReplica.Role.HOME),
                                    new StrongReplica("us-east-2", StrongReplica.Role.REPLICA)));

            assertThat(send(endpoint, "Scan", "TableName:'@A'", "us-east-2")).contains("Items");
            assertThat(
                            send(
                                    endpoint,
                                    "UpdateTable",
                                    "TableName:'@A',DeletionProtectionEnabled:true",
                                    "us-east-2"))
                    .contains(INVALID);
            endpoint.signFor("us-east-2");
            assertThat(send(endpoint, "ListTagsOfResource", "ResourceArn:'@A'", "us-east-2"))
                    .contains("Tags");
        }
    }
}
