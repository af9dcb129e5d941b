package io.kvasir.router.dynamodb;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.testkit.Seeds;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A test of each invalid attribute value in each place that takes a value.
class InvalidValuesTest {
    private static final List<String> INVALID =
            List.of(
                    "{}",
                    "{S:'a',N:'1'}",
                    "{S:1}",
                    "{N:''}",
                    "{N:'x'}",
                    "{N:'1e126'}",
                    "{N:'1e-131'}",
                    "{N:'1e99999999999'}",
                    "{N:'" + "1".repeat(39) + "'}",
                    "{B:'*'}",
                    "{NULL:false}",
                    "{SS:[]}",
                    "{NS:[]}",
                    "{BS:[]}",
                    "{SS:['a','a']}",
                    "{NS:['1','1.0']}",
                    "{NS:['x']}",
                    "{BS:['AA==','AA==']}",
                    "{M:{'':{N:'1'}}}",
                    "{M:{" + "é".repeat(32_768) + ":{N:'1'}}}",
                    "{L:[".repeat(32) + "]}".repeat(32),
                    "{M:{a:".repeat(100) + "{N:'1'}" + "}}".repeat(100));

    @RegisterExtension private final IndexedTable table = new IndexedTable();

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    PutItem | @T,Item:{@K,c:@V}
                    PutItem | @T,Item:{@K},ConditionExpression:@E
                    PutItem | @T,Item:{@K},Expected:{c:{Value:@V}}
                    GetItem | @T,Key:@B
                    UpdateItem | @T,Key:@B
                    UpdateItem | @T,Key:{@K},@U
                    UpdateItem | @T,Key:{@K},AttributeUpdates:{c:{Value:@V}}
                    DeleteItem | @T,Key:@B
                    DeleteItem | @T,Key:{@K},ConditionExpression:@E
                    DeleteItem | @T,Key:{@K},Expected:{c:@C}
                    Query | @T,KeyConditionExpression:@E
                    Query | @T,KeyConditions:{a:@C}
                    Query | @T,@Q,QueryFilter:{c:@C}
                    Query | @T,@Q,ExclusiveStartKey:@B
                    Scan | @T,FilterExpression:@E
                    Scan | @T,ScanFilter:{c:@C}
                    Scan | @T,ExclusiveStartKey:@B
                    SearchVectors | @T,IndexName:'gsi',TopK:1,SearchVector:[@V]
                    SearchVectors | @T,IndexName:'gsi',TopK:1,SearchVector:[{N:'1'}],SearchConditionExpression:@E
                    BatchGetItem | RequestItems:{tab:{Keys:[@B]}}
                    BatchWriteItem | RequestItems:{tab:[{PutRequest:{Item:{@K,c:@V}}}]}
                    BatchWriteItem | RequestItems:{tab:[{DeleteRequest:{Key:@B}}]}
                    TransactGetItems | TransactItems:[{Get:{@T,Key:@B}}]
                    TransactWriteItems | TransactItems:[{Put:{@T,Item:{@K,c:@V}}}]
                    TransactWriteItems | TransactItems:[{Update:{@T,Key:{@K},@U}}]
                    TransactWriteItems | TransactItems:[{Delete:{@T,Key:@B}}]
                    TransactWriteItems | TransactItems:[{ConditionCheck:{@T,Key:{@K},ConditionExpression:@E}}]
                    ExecuteStatement | Statement:'SELECT * FROM tab WHERE c = ?',Parameters:[@V]
                    ExecuteStatement | Statement:"SELECT * FROM tab WHERE a = '1' AND b = '1' AND c = ?",Parameters:[@V]
                    ExecuteStatement | Statement:"INSERT INTO tab VALUE {'a':'1','b':'1','c':?}",Parameters:[@V]
                    ExecuteStatement | @S
                    BatchExecuteStatement | Statements:[{@S}]
                    ExecuteTransaction | TransactStatements:[{@S}]
                    ExportTableToPointInTime | TableArn:'tab',S3Bucket:'bucket',FilterSpecification:{FilterExpression:@E}
                    """)
    void isTheCallersError(String operation, String place) {
        table.createOnDemand();
        String request =
                place.replace("@T", "TableName:'tab'")
                        .replace("@K", "a:{S:'1'},b:{S:'1'}")
                        .replace("@B", "{a:{S:'1'},b:@V}")
                        .replace("@E", "'a = :v',ExpressionAttributeValues:{':v':@V}")
                        .replace(
                                "@U",
                                "UpdateExpression:'SET c = :v',ExpressionAttributeValues:{':v':@V}")
                        .replace("@C", "{ComparisonOperator:'EQ',AttributeValueList:[@V]}")
                        .replace(
                                "@Q",
                                "KeyConditions:{a:{ComparisonOperator:'EQ',AttributeValueList:[{S:'1'}]}}")
                        .replace(
                                "@S",
                                "Statement:\"UPDATE tab SET c = ? WHERE a = '1' AND b = '1'\",Parameters:[@V]");

        INVALID.forEach(value -> assertRejected(operation, request, value));
        Seeds.each(
                1,
                seed -> {
                    RandomGenerator random = seed.random(place);
                    INVALID.forEach(
                            value -> assertRejected(operation, request, nested(value, random)));
                });
    }

    private void assertRejected(String operation, String request, String value) {
        assertThat(table.send(operation, request.replace("@V", value)).toString())
                .as("%.80s", value)
                .containsAnyOf(
                        "#ValidationException", "#SerializationException", "ValidationError");
    }

    private static String nested(String value, RandomGenerator random) {
        String outer =
                random.nextBoolean()
                        ? "{L:[{N:'1'}," + value + "]}"
                        : "{M:{m:" + value + ",n:{N:'1'}}}";
        return random.nextBoolean() ? outer : nested(outer, random);
    }
}
