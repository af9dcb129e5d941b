package io.kvasir.bench.compare;

import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.KvasirClient;
import io.kvasir.engines.fill.ItemBatches;
import io.kvasir.launcher.LocalRegions;
import io.kvasir.proto.v1.Backup;
import java.util.Map;
import java.util.SplittableRandom;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The `bench backup` command.
@Command(
        name = "backup",
        description = "Measures the throughput of a backup to a directory, and of its restore.",
        mixinStandardHelpOptions = true)
public final class BackupBenchmark extends ClusterBenchmark {
    @Option(
            names = "--megabytes",
            paramLabel = "N",
            description = "The table's size, of incompressible values (default: 1000).")
    private int megabytes = 1000;

    @Option(
            names = "--value-bytes",
            paramLabel = "N",
            description = "The size of each item (default: 1000).")
    private int valueBytes = VALUE_BYTES;

    public BackupBenchmark(Screen screen) {
        super(screen, 1);
    }

    @Override
    void validate() {
        BackgroundCommand.require("megabytes", megabytes, 100_000);
        BackgroundCommand.require("value-bytes", valueBytes, 300_000);
    }

    @Override
    void measure(LocalRegions regions, KvasirClient client, Map<String, Double> figures)
            throws Exception {
        long items = megabytes * 1_000_000L / valueBytes;
        long start = System.nanoTime();
        new ItemBatches(
                        client,
                        TABLE,
                        number -> item(number, valueBytes, new SplittableRandom(number)))
                .put(items);
        figures.put("load_mb_per_s", megabytes / secondsSince(start));

        screen.err().println("backing up " + items + " items");
        start = System.nanoTime();
        Backup backup = client.backups().await(client.backups().create(TABLE).getFirst().getId());
        figures.put("backup_mb_per_s", megabytes / secondsSince(start));
        figures.put("stored_mb", backup.getStoredBytes() / 1e6);

        screen.err().println("restoring");
        start = System.nanoTime();
        client.backups().restore(backup.getId(), "Restored");
        long restored = client.backups().awaitRestore("Restored").getProgress().getItems();
        figures.put("restore_mb_per_s", megabytes / secondsSince(start));
        if (restored != items) {
            throw new IllegalStateException(restored + " of " + items + " items were restored");
        }
    }
}
