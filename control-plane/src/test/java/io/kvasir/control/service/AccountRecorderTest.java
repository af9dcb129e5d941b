package io.kvasir.control.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.control.health.CheckedServer;
import io.kvasir.proto.internal.v1.ConfigDocument;
import io.kvasir.proto.internal.v1.SelfCheck;
import io.kvasir.proto.v1.ServerInfo;
import io.kvasir.runtime.config.ClusterSetting;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class AccountRecorderTest {
    private static final String REGION = "dynamodb-region";
    private static final ConfigDocument EMPTY = ConfigDocument.getDefaultInstance();
    private static final CheckedServer EU = router("eu-west-1", true, 0);

    @Test
    void storesAValueThatAllRoutersHaveUnlessTheClusterHasOne() {
        assertThat(agreed(EMPTY, EU, EU)).isEqualTo(Map.of(REGION, "eu-west-1"));
        assertThat(agreed(EMPTY.toBuilder().putValues(REGION, "ap-south-1").build(), EU)).isEmpty();
    }

    @Test
    void storesNothingThatCouldRenameARouterOrOverwriteACopy() {
        assertThat(agreed(EMPTY)).isEmpty();
        assertThat(agreed(EMPTY, EU, router("us-east-1", true, 0))).isEmpty();
        assertThat(agreed(EMPTY, EU, router("eu-west-1", false, 0))).isEmpty();
        assertThat(agreed(EMPTY, EU, router("eu-west-1", true, 7))).isEmpty();
        assertThat(agreed(EMPTY, router("Not A Region", true, 0))).isEmpty();
    }

    private static Map<String, String> agreed(ConfigDocument held, CheckedServer... routers) {
        return AccountRecorder.agreed(
                List.of(ClusterSetting.DYNAMODB_REGION), held, List.of(routers));
    }

    private static CheckedServer router(String region, boolean isAlive, long settingsVersion) {
        SelfCheck.Builder check = SelfCheck.newBuilder().putSettings(REGION, region);
        check.getConfigBuilder().getSettingsBuilder().setVersion(settingsVersion);
        return new CheckedServer(
                ServerInfo.newBuilder().setRole("router").setAlive(isAlive).build(), check.build());
    }
}
