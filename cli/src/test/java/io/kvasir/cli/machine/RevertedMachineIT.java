package io.kvasir.cli.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.client.KvasirClient;
import io.kvasir.runtime.lifecycle.Polling;
import io.kvasir.runtime.port.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A test of the backups of a sole machine whose disk is restored from a snapshot.
@Tag("soak")
class RevertedMachineIT {
    @TempDir Path home;

    @Test
    void aRebuildHasOnlyTheNewHistoryAndTheAbandonedOneStaysRestorable() throws Exception {
        LoopbackPorts ports = new LoopbackPorts(new SecureRandom());
        Path file = home.resolve("recovery.txt");
        Path snapshot = home.resolve("snapshot");
        try (LoopbackMachine machine = new LoopbackMachine(home.resolve("old"))) {
            Path data = machine.directory().path();
            start(machine, LoopbackMachine.firstStart(ports));
            machine.ok("kvasir table create Orders -p id");
            machine.ok(
                    "kvasir backup setup %s --no-schedule --recovery-file %s"
                            .formatted(Files.createDirectory(home.resolve("archive")), file));
            write(machine, "Orders", "kept", 1);
            kill(machine);
            copy(data, snapshot);

            start(machine, "kvasir start");
            machine.ok("kvasir user add abandoned --allow admin");
            machine.ok("kvasir table create Mistake -p id");
            write(machine, "Mistake", "rescued", 1);
            write(machine, "Orders", "lost", 2);
            assertThat(machine.ok("kvasir cluster health")).doesNotContain("went back");
            kill(machine);
            Files.move(data, home.resolve("abandoned"));
            Files.move(snapshot, data);

            start(machine, "kvasir start");
            machine.ok("kvasir user add current --allow admin");
            write(machine, "Orders", "later", 3);
            machine.ok("kvasir backup restore --table Mistake --at latest --to Rescued");
            write(machine, "Rescued", "later", 1);
            assertThat(machine.ok("kvasir cluster health --wait 60 --json"))
                    .contains("table-reverted", "control-plane-reverted");
        }
        try (LoopbackMachine machine = new LoopbackMachine(home.resolve("new"))) {
            start(machine, LoopbackMachine.firstStart(ports));
            machine.ok("kvasir backup rebuild --copy --users " + file);

            assertThat(machine.ok("kvasir table list")).doesNotContain("Mistake");
            assertThat(machine.ok("kvasir item scan Orders"))
                    .contains("kept", "later")
                    .doesNotContain("lost");
            assertThat(machine.ok("kvasir item scan Rescued")).contains("rescued");
            assertThat(machine.ok("kvasir user list"))
                    .contains("current")
                    .doesNotContain("abandoned");
            machine.ok("kvasir backup verify --recovery-file " + file);
        }
    }

    private static void start(LoopbackMachine machine, String command) throws Exception {
        machine.start(command);
        machine.ok("kvasir cluster health --wait 90");
    }

    private static void kill(LoopbackMachine machine) {
        machine.close();
    }

    /// Waits until the item is archived. A new recovery period makes that happen at once.
    private static void write(LoopbackMachine machine, String table, String id, int days)
            throws Exception {
        machine.ok("kvasir item put %s id=%s".formatted(table, id));
        long writtenMs = System.currentTimeMillis();
        try (KvasirClient client = machine.client()) {
            client.backups().enableRecovery(table, days);
            boolean isArchived =
                    Polling.until(
                            () ->
                                    client
                                            .backups()
                                            .describeRecovery(table)
                                            .getWindowsList()
                                            .stream()
                                            .anyMatch(window -> window.getToMs() >= writtenMs),
                            LoopbackMachine.POLL,
                            LoopbackMachine.TIMEOUT);
            assertThat(isArchived).as("%s is archived", table).isTrue();
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path each : files.toList()) {
                Files.copy(
                        each,
                        to.resolve(from.relativize(each)),
                        StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
    }
}
