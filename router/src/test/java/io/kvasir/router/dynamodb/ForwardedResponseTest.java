package io.kvasir.router.dynamodb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.table.TableName;
import io.kvasir.router.dynamodb.error.DynamoDbErrorType;
import org.junit.jupiter.api.Test;

class ForwardedResponseTest {
    @Test
    void everyCaseHasTheEncodingOfReleasedRouters() {
        require(new ForwardedResponse.Served("{\n}"), "\n{\n}");
        require(new ForwardedResponse.Failed(DynamoDbErrorType.VALIDATION, "no"), "VALIDATION\nno");
        require(
                ForwardedResponse.NotForwardable.of(new TableName("tab")),
                "VALIDATION\nOnly calls about the regional settings of table tab can be forwarded");
    }

    @Test
    void theErrorTypeOfALaterReleaseHasAnUnknownOutcome() {
        assertThat(ForwardedResponse.decode("NEW\nwhy".getBytes(UTF_8)))
                .isEqualTo(
                        new ForwardedResponse.Failed(
                                DynamoDbErrorType.INTERNAL_SERVER_ERROR, "why"));
    }

    private static void require(ForwardedResponse response, String encoded) {
        assertThat(response.encode()).asString(UTF_8).isEqualTo(encoded);
        assertThat(ForwardedResponse.decode(encoded.getBytes(UTF_8))).isEqualTo(response);
    }
}
