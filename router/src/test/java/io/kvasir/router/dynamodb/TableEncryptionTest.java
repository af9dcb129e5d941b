package io.kvasir.router.dynamodb;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.router.dynamodb.operation.Emulation;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TableEncryptionTest {
    private static final String ON = "SSESpecification:{Enabled:true}";
    private static final String DEFINITION =
            "TableName:'new',BillingMode:'PAY_PER_REQUEST',KeySchema:[{AttributeName:'a',KeyType:'HASH'}],"
                    + "AttributeDefinitions:[{AttributeName:'a',AttributeType:'S'}],"
                    + ON;

    private final LocalEndpoint endpoint = new LocalEndpoint();
    @RegisterExtension private final IndexedTable table = new IndexedTable(endpoint);

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "CreateTable | " + DEFINITION,
                "UpdateTable | TableName:'tab'," + ON,
                "ImportTable | InputFormat:'CSV',S3BucketSource:{S3Bucket:'b'},TableCreationParameters:{"
                        + DEFINITION
                        + "}",
                "ExportTableToPointInTime | TableArn:'arn:aws:dynamodb:us-east-1:123456789012:table/tab',S3Bucket:'b',S3SseAlgorithm:'AES256'",
                "RestoreTableToPointInTime | SourceTableName:'tab',TargetTableName:'new',UseLatestRestorableTime:true,SSESpecificationOverride:{Enabled:true}"
            })
    void rejectsEncryptionOnPlainVolumes(String operation, String members) {
        table.createOnDemand();

        assertThat(table.send(operation, members).toString())
                .contains("ValidationException", "encrypted-volumes=true");
    }

    @Test
    void aLocalClusterAcceptsAndReportsEncryption() {
        try (LocalEndpoint local = new LocalEndpoint(new Emulation(false, false, false, true))) {
            assertThat(
                            local.call(
                                    "CreateTable",
                                    IndexedTable.json("{" + DEFINITION + "}").toString()))
                    .contains("SSEDescription");
        }
    }

    @Test
    void aTableThatRequestedEncryptionStaysUsableAndReportsItOnlyIfItIsTrue() {
        endpoint.encryptVolumes(true);
        table.create("BillingMode:'PAY_PER_REQUEST'," + ON, "");
        assertThat(table.described("/SSEDescription/Status").asText()).isEqualTo("ENABLED");

        endpoint.encryptVolumes(false);

        assertThat(table.call("UpdateTable", "TableClass:'STANDARD'," + ON).toString())
                .contains("UPDATING")
                .doesNotContain("SSEDescription");
        assertThat(table.call("DescribeTable", "").toString())
                .contains("ACTIVE")
                .doesNotContain("SSEDescription");
        endpoint.encryptVolumes(true);
        assertThat(table.described("/SSEDescription/Status").asText()).isEqualTo("ENABLED");
    }
}
