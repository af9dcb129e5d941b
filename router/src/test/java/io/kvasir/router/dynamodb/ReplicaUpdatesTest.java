package io.kvasir.router.dynamodb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.table.TableName;
import io.kvasir.router.dynamodb.operation.TableArn;
import java.time.Duration;
import java.time.InstantSource;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests of the requests about replicas that are rejected before any region is called.
class ReplicaUpdatesTest {
    @RegisterExtension private final IndexedTable table = new IndexedTable();

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    MultiRegionConsistency:'STRONG' | either create or delete
                    ReplicaUpdates:[{}] | either create or delete
                    ReplicaUpdates:[{Create:{@R},Delete:{@R}}] | either create or delete
                    ReplicaUpdates:[{Create:{@R}},{Create:{RegionName:'b'}}] | one per request
                    ReplicaUpdates:[{Create:{@R}}],TableClass:'STANDARD' | the only operation
                    ReplicaUpdates:[{Create:{@R,KMSMasterKeyId:'k'}}] | KMSMasterKeyId of a replica
                    ReplicaUpdates:[{Create:{RegionName:'us-east-1'}}] | the local region
                    ReplicaUpdates:[{Disassociate:{@R}}] | Disassociate of ReplicaUpdates is not
                    DisassociationProtectionEnabled:true | DisassociationProtectionEnabled is not
                    ReplicaUpdates:[{Update:{@R}}] | no actions specified
                    ReplicaUpdates:[{Delete:{@R}}] | request was not found
                    ReplicaUpdates:[{Create:{@R}}],GlobalTableWitnessUpdates:[{Create:{@R}}] | must be set as STRONG
                    """)
    void rejectsInvalidUpdate(String members, String message) {
        table.createOnDemand();
        assertThat(
                        table.send(
                                        "UpdateTable",
                                        "TableName:'tab',"
                                                + members.replace("@R", "RegionName:'a'"))
                                .toString())
                .contains("ValidationException", message);
    }

    @ParameterizedTest
    @CsvSource({
        "DescribeTable,other,VALIDATION",
        "DeleteTable,tab,VALIDATION",
        "Scan,tab,VALIDATION",
        "Unknown,tab,VALIDATION",
        "DescribeTable,tab,RESOURCE_NOT_FOUND"
    })
    void otherRegionReachesOnlyTheSettingsOfItsTable(String operation, String name, String error) {
        MemoryCluster empty = new MemoryCluster();
        ApiOperations operations =
                ApiOperations.of(
                        empty,
                        empty,
                        empty.streams(),
                        LocalEndpoint.FEATURES,
                        TableArn.DEFAULT,
                        Duration.ofMinutes(1),
                        InstantSource.system());
        String request = operation + "\n{\"TableName\":\"" + name + "\"}";

        assertThat(operations.handleForwarded(new TableName("tab"), request.getBytes(UTF_8)))
                .asString(UTF_8)
                .startsWith(error);
    }
}
