package io.kvasir.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.cli.KvasirProcess.Ran;
import io.kvasir.launcher.Build;
import io.kvasir.launcher.LocalLayout;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.launcher.ServerProcess.Role;
import io.kvasir.model.cluster.Level;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/// An upgrade with the hold, a rollback and a second upgrade, from the distribution in the system
/// property `kvasir.earlier`.
@EnabledIfSystemProperty(named = "kvasir.earlier", matches = ".+")
class RollbackIT extends OperatorTasks {
    @Test
    void rollsBackAndFinalizesWithoutAFailedRequest() throws Exception {
        Build earlier = Build.in(Path.of(System.getProperty("kvasir.earlier")));
        create(LocalLayout.of(3, 3, 2));
        cluster.servers().forEach(server -> launchWith(server, earlier));
        cluster.startAll();
        startLoad();
        int level = level();

        rollTo(Build.present());
        crash(controlLeader());
        assertThat(ok("cluster health --wait 120")).contains("the level is held at " + level);
        rollTo(earlier);
        assertThat(level()).isEqualTo(level);
        rollTo(Build.present());

        ServerProcess leader = controlLeader();
        CompletableFuture<Ran> interrupted = inBackground("cluster finalize-upgrade");
        crash(leader);
        interrupted.get();
        assertThat(atOnce("cluster finalize-upgrade", "cluster finalize-upgrade"))
                .allMatch(ran -> ran.status() == 0);
        assertThat(level()).isEqualTo(Level.OF_BUILD.value());
        requireNoFailedRequest();
    }

    private void rollTo(Build build) {
        for (ServerProcess server : cluster.servers()) {
            server.stop(WAIT);
            launchWith(server, build);
            server.start();
            server.awaitReady(WAIT);
            if (server.role() == Role.NODE) {
                server.awaitReplicas(WAIT);
            }
            ok("cluster health --wait 120");
        }
    }

    private static void launchWith(ServerProcess server, Build build) {
        if (server.role() == Role.CONTROL_PLANE) {
            server.change(
                    "hold-level", Optional.of("true").filter(_ -> build.equals(Build.present())));
        }
        server.launchWith(server.launch().withBuild(build));
    }

    private void crash(ServerProcess server) {
        server.kill();
        server.start();
        server.awaitReady(WAIT);
        ok("cluster health --wait 120");
    }

    private int level() {
        return client.admin().describe().getLevel();
    }
}
