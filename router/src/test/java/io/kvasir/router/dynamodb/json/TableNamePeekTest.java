package io.kvasir.router.dynamodb.json;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TableNamePeekTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            emptyValue = "",
            textBlock =
                    """
                    {"TableName":"a.b-c_1","Item":{}}                                  | a.b-c_1
                    { "Item" : {}, "TableName" : "Music" }                             | Music
                    {"TableName":"arn:aws:dynamodb:us-east-1:1:table/Music"}           | Music
                    {"Item":{"TableName":{"S":"Other"}},"TableName":"Music"}           | Music
                    {"Item":{"v":{"S":"\\"TableName\\":\\"Other\\""}},"TableName":"Music"} | Music
                    {"ExpressionAttributeNames":{"#t":"TableName"},"TableName":"Music"} | Music
                    {"TableName":"Mu\\u0073ic"}                                         | ''
                    {"TableName":                                                      | ''
                    """)
    void findsOnlyTheRequestsOwnTable(String json, String table) {
        assertThat(TableNamePeek.of(json.getBytes(StandardCharsets.UTF_8))).isEqualTo(table);
    }
}
