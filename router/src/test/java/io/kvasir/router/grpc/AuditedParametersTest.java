package io.kvasir.router.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.proto.v1.ChangeSettingsRequest;
import io.kvasir.proto.v1.PutUsersRequest;
import org.junit.jupiter.api.Test;

class AuditedParametersTest {
    @Test
    void omitsUsersAndTheValuesOfSettings() {
        var users = PutUsersRequest.newBuilder().setVersion(3).setDocument("hidden").build();
        var settings = ChangeSettingsRequest.newBuilder().putSet("archives", "hidden").build();

        assertThat(AuditedParameters.of(users))
                .containsKey("version")
                .doesNotContainValue("hidden");
        assertThat(AuditedParameters.of(settings).toString()).doesNotContain("hidden");
    }
}
