package io.kvasir.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Server;
import io.kvasir.cli.KvasirProcess.Ran;
import io.kvasir.proto.v1.MaintenanceGrpc;
import io.kvasir.runtime.diagnostics.ProcessRecord;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class FinalizeUpgradeIT {
    @Test
    void namesTheOlderServersIfTheLeaderLacksTheMethod() throws IOException {
        String health =
                "servers{role:'control-plane' id:'cp1' version:'0.3.0'} servers{role:'node' id:'n1' version:'%s'}"
                        .formatted(ProcessRecord.VERSION);
        Server router =
                new ScriptedRouter((method, _) -> method.equals("CheckHealth") ? health : null)
                        .serving(List.of(MaintenanceGrpc.getServiceDescriptor()))
                        .start();
        try {
            Ran ran =
                    KvasirProcess.run(
                            "cluster", "finalize-upgrade", "-e", "localhost:" + router.getPort());

            assertThat(ran.status()).isEqualTo(1);
            assertThat(ran.err()).contains("control-plane cp1").doesNotContain("n1");
        } finally {
            router.shutdownNow();
        }
    }
}
