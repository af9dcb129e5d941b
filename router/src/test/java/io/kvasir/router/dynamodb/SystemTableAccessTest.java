package io.kvasir.router.dynamodb;

import static io.kvasir.router.dynamodb.GuardedTable.DENIED;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.access.audit.AuditLevel;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests that a table's policies govern its data in the system tables.
class SystemTableAccessTest {
    private static final String SYSTEM =
            "{Effect:'Allow',Action:'*',Resource:'arn:aws:dynamodb:*:*:table/kvasir.*'}";
    private static final String EVERYTHING = SYSTEM + ",{Effect:'Allow',Action:'*',Resource:'*'}";
    private static final String DENY = ",{Effect:'Deny',Action:'*',Resource:'%s'}";

    private GuardedTable table;

    @BeforeEach
    void start(@TempDir Path directory) {
        table = new GuardedTable(directory, AuditLevel.OFF);
        table.asRoot(
                "CreateTable",
                "TableName:'kvasir.groups',BillingMode:'PAY_PER_REQUEST',KeySchema:[{AttributeName:'g',KeyType:'HASH'}],AttributeDefinitions:[{AttributeName:'g',AttributeType:'S'}]");
        table.asRoot(
                "PutItem", "TableName:'kvasir.groups',Item:{g:{S:'tab/mail'},v:{S:'private'}}");
    }

    @AfterEach
    void stop() {
        table.close();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    GetItem | Key:{g:{S:'tab/mail'}}
                    Query | KeyConditionExpression:'g=:g',ExpressionAttributeValues:{':g':{S:'tab/mail'}}
                    Scan | Limit:9
                    BatchGetItem | RequestItems:{'kvasir.groups':{Keys:[{g:{S:'other/mail'}},{g:{S:'tab/mail'}}]}}
                    TransactGetItems | TransactItems:[{Get:{TableName:'kvasir.groups',Key:{g:{S:'tab/mail'}}}}]
                    DeleteItem | Key:{g:{S:'tab/mail'}},ReturnValues:'ALL_OLD'
                    ExecuteStatement | Statement:'SELECT * FROM "kvasir.groups"'
                    ExecuteStatement | Statement:'SELECT * FROM "kvasir.groups" WHERE g=?',Parameters:[{S:'tab/mail'}]
                    """)
    void deadLettersNeedAccessToTheirTable(String operation, String members) {
        String request = "TableName:'kvasir.groups'," + members;
        for (String policy :
                new String[] {
                    SYSTEM, EVERYTHING + DENY.formatted("@T"), EVERYTHING + DENY.formatted("@S")
                }) {
            table.grant(policy);
            assertThat(table.asAnn(operation, request)).as(policy).contains(DENIED);
        }

        table.grant(EVERYTHING);
        String policy =
                table.policy(
                        "{Effect:'Deny',Action:'dynamodb:GetItem',Resource:'*',Principal:'*'}");
        table.asRoot("PutResourcePolicy", "ResourceArn:'@T',Policy:" + policy);
        assertThat(table.asAnn(operation, request)).contains(DENIED);

        table.asRoot("DeleteResourcePolicy", "ResourceArn:'@T'");
        assertThat(table.asAnn(operation, request)).contains("private");
    }

    @Test
    void groupsOfOtherTablesStayAccessible() {
        table.grant(EVERYTHING + DENY.formatted("@T"));

        assertThat(table.asAnn("GetItem", "TableName:'kvasir.groups',Key:{g:{S:'other/mail'}}"))
                .isEqualTo("{}");
    }

    @Test
    void jobsAreHiddenFromAUserWhoIsDeniedAnyTable() {
        table.grant(EVERYTHING);
        assertThat(table.asAnn("Scan", "TableName:'kvasir.jobs'")).doesNotContain(DENIED);

        table.grant(EVERYTHING + DENY.formatted("@T"));
        assertThat(table.asAnn("Scan", "TableName:'kvasir.jobs'")).contains(DENIED);
    }
}
