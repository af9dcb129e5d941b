package io.kvasir.bench.compare;

import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.KvasirClient;
import java.util.Optional;
import picocli.CommandLine.Command;

/// The command that measures how fast a partition deletes items whose TTL has expired.
@Command(
        name = "expiry",
        description = {
            "Starts three control planes, three nodes and a router on loopback,"
                    + " fills one partition with items whose TTL has expired, and measures"
                    + " until all are deleted.",
            "Another table in the same partition receives writes at a fixed"
                    + " rate before and during the deletion."
        },
        mixinStandardHelpOptions = true)
public final class TtlCommand extends BackgroundCommand {
    public TtlCommand(Screen screen) {
        super(screen, "kvasir-expiry", new Deletion());
    }

    /// TTL deletion, timed from when TTL is enabled. The time therefore includes finding the items
    /// and up to 16 s of waiting for the leader's next sweep.
    private static final class Deletion implements BackgroundWork {
        @Override
        public String outcome() {
            return "deleted";
        }

        @Override
        public boolean sharesTableWithWriters() {
            return false;
        }

        @Override
        public void begin(KvasirClient client, String table) {
            client.updateExpiry(table, Optional.of(BackgroundRun.UNTIL));
        }

        @Override
        public boolean isDone(KvasirClient client, String table) {
            return client.tableSize(table).filter(size -> size.items() == 0).isPresent();
        }
    }
}
