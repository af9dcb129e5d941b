package io.kvasir.router.dynamodb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.router.dynamodb.json.RequestReader;
import io.kvasir.router.dynamodb.operation.table.RestoreOverrides;
import io.kvasir.router.dynamodb.shape.Shape;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class RestoreOverridesTest {
    private final LocalEndpoint endpoint = new LocalEndpoint();
    @RegisterExtension private final IndexedTable table = new IndexedTable(endpoint);

    @Test
    void onDemandOverrideReplacesBothMaximums() {
        table.create(
                "BillingMode:'PAY_PER_REQUEST',OnDemandThroughput:{MaxReadRequestUnits:50,MaxWriteRequestUnits:60}",
                "");
        Table source = endpoint.cluster().cached(new TableName("tab")).orElseThrow();
        Shape.Structure shape = RestoreOverrides.addedTo(Shape.structure("Input"));
        byte[] request =
                "{\"OnDemandThroughputOverride\":{\"MaxReadRequestUnits\":900}}".getBytes(UTF_8);

        var limits = RestoreOverrides.of(RequestReader.read(request, shape), source).getOnDemand();

        assertThat(limits.getReadUnitsMax()).isEqualTo(900);
        assertThat(limits.getWriteUnitsMax()).isZero();
    }
}
