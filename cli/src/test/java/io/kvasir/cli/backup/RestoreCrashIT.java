package io.kvasir.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.archive.format.ArchiveKeys;
import io.kvasir.archive.format.BackupCatalog;
import io.kvasir.archive.format.BackupStore;
import io.kvasir.archive.store.DirectoryObjectStore;
import io.kvasir.client.Backups;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.PutItem;
import io.kvasir.client.Scan;
import io.kvasir.launcher.LocalCluster;
import io.kvasir.launcher.LocalLayout;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.runtime.port.LoopbackPorts;
import io.kvasir.testkit.ClusterLock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A restore whose router is killed.
@Tag("soak")
class RestoreCrashIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int ITEMS = 60;

    @AutoClose final ClusterLock lock = ClusterLock.acquire();

    @TempDir Path directory;

    @Test
    void resumesFromItsCheckpoint() throws IOException {
        LocalCluster cluster =
                LocalCluster.create(
                        directory, LocalLayout.of(1, 1, 1), new LoopbackPorts(new SecureRandom()));
        try (KvasirClient client =
                KvasirClient.builder().endpoints(cluster.endpoints()).timeout(TIMEOUT).build()) {
            cluster.addArchive();
            cluster.startAll();
            cluster.awaitReady(TIMEOUT);
            List<Item> items = createPhotos(client);
            Backups backups = client.backups();
            String id = backups.await(backups.create("Photos").getFirst().getId()).getId();
            List<Path> objects = objects(cluster.archive(), id);

            // Reading a symbolic link fails, so the restore cannot end before the kill.
            Path last = Files.move(objects.getLast(), directory.resolve("last"));
            Files.createSymbolicLink(objects.getLast(), last);
            backups.restore(id, "Album");
            await().atMost(TIMEOUT)
                    .until(() ->
                            backups.describeRestore("Album").getProgress().getItems() > ITEMS / 3);
            cluster.server("router-1").kill();
            Files.move(last, objects.getLast(), StandardCopyOption.REPLACE_EXISTING);
            // A restore that started again would need this one.
            Files.delete(objects.getFirst());
            cluster.startAll();
            cluster.awaitReady(TIMEOUT);

            assertThat(backups.awaitRestore("Album").getProgress().getItems()).isEqualTo(ITEMS);
            assertThat(client.pages(Scan.of("Album").strong()).items().map(items::indexOf))
                    .hasSize(ITEMS)
                    .doesNotContain(-1);
        } finally {
            cluster.killAll();
        }
    }

    private static List<Item> createPhotos(KvasirClient client) {
        client.createTable("Photos", KeySchema.of("id", KeyType.N));
        Item photo = Item.of("data", AttributeValue.of("x".repeat(350_000)));
        List<Item> items =
                IntStream.range(0, ITEMS)
                        .mapToObj(i -> photo.with("id", AttributeValue.of(i)))
                        .toList();
        items.forEach(item -> client.put(PutItem.into("Photos", item)));
        return items;
    }

    /// Returns a backup's data objects in key order.
    private static List<Path> objects(Path archive, String id) {
        BackupStore store = new BackupStore(new DirectoryObjectStore(archive), ArchiveKeys.NONE);
        return new BackupCatalog(store)
                .find(id).orElseThrow().getBaseList().stream()
                        .map(file -> archive.resolve(file.getName()))
                        .toList();
    }
}
