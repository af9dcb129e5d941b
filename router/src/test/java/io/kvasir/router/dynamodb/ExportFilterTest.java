package io.kvasir.router.dynamodb;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ExportFilterTest {
    @Test
    void filterIsRejectedInsteadOfExportingEverything() {
        try (LocalEndpoint endpoint = new LocalEndpoint()) {
            String request =
                    """
                    {"TableArn": "Orders", "S3Bucket": "main",
                     "FilterSpecification": {"ProjectionExpression": "id"}}
                    """;

            assertThat(endpoint.call("ExportTableToPointInTime", request))
                    .contains("ValidationException", "FilterSpecification is not supported");
        }
    }
}
