package io.kvasir.router.dynamodb;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SelectPagingTest {
    @RegisterExtension private final IndexedTable table = new IndexedTable();

    @ParameterizedTest
    @ValueSource(
            strings = {
                "tab WHERE a IN ['1','9']",
                "tab.lsi WHERE a='1' AND b IN ['1','9']",
                "tab.gsi WHERE a='1' OR a='9'"
            })
    void pageIsNotChargedForAKeyThatThePreviousPageCompleted(String from) {
        table.createOnDemand();
        table.call("PutItem", "Item:{a:{S:'1'},b:{S:'1'}}");
        String select =
                "Statement:\"SELECT * FROM %s\",Limit:1,ReturnConsumedCapacity:'TOTAL'"
                        .formatted(from);
        JsonNode first = table.send("ExecuteStatement", select);
        assertThat(first.path("Items")).hasSize(1);

        JsonNode second =
                table.send(
                        "ExecuteStatement", select + ",NextToken:" + first.required("NextToken"));

        assertThat(second.requiredAt("/ConsumedCapacity/CapacityUnits").asDouble()).isEqualTo(0.5);
    }
}
