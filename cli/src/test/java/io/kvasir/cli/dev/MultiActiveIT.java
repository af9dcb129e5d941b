package io.kvasir.cli.dev;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.certificates.CertificateAuthority;
import io.kvasir.certificates.IssuedCertificate;
import io.kvasir.client.Changes;
import io.kvasir.client.DeleteItem;
import io.kvasir.client.Expiry;
import io.kvasir.client.InvalidRequestException;
import io.kvasir.client.ItemChange;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.KvasirException;
import io.kvasir.client.PutItem;
import io.kvasir.client.Scan;
import io.kvasir.client.TableDescription;
import io.kvasir.client.TableIndex;
import io.kvasir.client.TableReplicas;
import io.kvasir.client.Watch;
import io.kvasir.launcher.RunningRegions;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.launcher.ServerProcess.Role;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.table.Capacity;
import io.kvasir.model.table.StreamChange;
import io.kvasir.model.table.StreamSettings;
import io.kvasir.model.table.StreamView;
import io.kvasir.model.table.TableChange;
import io.kvasir.proto.internal.v1.StoredJob;
import io.kvasir.proto.v1.TableReplica;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests of multi-active tables in two regions whose links use TLS and credentials.
class MultiActiveIT {
    private static final String US = "us-east-1";
    private static final String EU = "eu-west-1";
    private static final KeySchema KEYS = KeySchema.of("id", KeyType.N);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String SECRET = "0123456789012345678901234567890123456789";
    private static final String USERS =
            """
            {"users": {
              "admin": {"keys": [{"id": "ADMIN", "secret": "SECRET"}], "policies": {"all": {
                "Statement": {"Effect": "Allow", "Action": "*",
                  "Resource": ["*", "arn:aws:dynamodb:*:*:table/kvasir.jobs"]}}}},
              "link": {"keys": [{"id": "LINK", "secret": "SECRET"}], "policies": {"link": {
                "Statement": {"Effect": "Allow",
                  "Action": ["kvasir:Replicate", "kvasir:ManageReplica"],
                  "NotResource": "arn:aws:dynamodb:*:*:table/Private"}}}}}}
            """;

    @TempDir static Path directory;

    private static final List<ServerProcess> routers = new ArrayList<>();
    private static RunningRegions regions;
    private static KvasirClient us;
    private static KvasirClient eu;

    @BeforeAll
    static void start() throws IOException {
        CertificateAuthority authority = CertificateAuthority.create(directory.resolve("tls"));
        IssuedCertificate member =
                authority.issue("member", "member", CertificateAuthority.LOOPBACK);
        IssuedCertificate router =
                authority.issue("router", "router", CertificateAuthority.LOOPBACK);
        Files.writeString(directory.resolve("users.json"), USERS.replace("SECRET", SECRET));
        Files.writeString(directory.resolve("link.key"), "LINK " + SECRET);
        regions =
                RunningRegions.startNew(
                        Files.createDirectory(directory.resolve("data")),
                        2,
                        server ->
                                configure(server, server.role() == Role.ROUTER ? router : member));
        us = connect(US, authority);
        eu = connect(EU, authority);
    }

    private static void configure(ServerProcess server, IssuedCertificate own) {
        server.requireTls(own.certificate(), own.key(), own.authority());
        if (server.role() == Role.NODE) {
            server.change("heartbeat", "100ms");
        } else if (server.role() == Role.ROUTER) {
            routers.add(server);
            server.change("users", directory.resolve("users.json").toString());
            Path file =
                    directory.resolve("data/links/" + server.setting("dynamodb-region") + ".yaml");
            try {
                Files.writeString(
                        file,
                        Files.readString(file)
                                .replace(
                                        "plaintext: true",
                                        "tls-authority: %s\n  credentials: %s"
                                                .formatted(
                                                        own.authority(),
                                                        directory.resolve("link.key"))));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private static KvasirClient connect(String region, CertificateAuthority authority) {
        return KvasirClient.builder()
                .endpoints(List.of(regions.region(region).endpoint()))
                .tls(authority.certificate())
                .credentials("ADMIN", SECRET)
                .timeout(TIMEOUT)
                .build();
    }

    @AfterEach
    void heal() {
        regions.links().heal();
    }

    @AfterAll
    static void stop() {
        if (regions != null) {
            us.close();
            eu.close();
            regions.close();
        }
    }

    @Test
    void replicaJoinsAndLeavesUnderLoadWithoutLosingWrites() throws Exception {
        us.createTable("Load", KEYS);
        List<Item> written = new ArrayList<>();
        // More than one page of the catch-up scan.
        while (written.size() < 8) {
            written.add(put(us, "Load", item(written.size(), "x".repeat(200_000))));
        }
        us.replicas("Load").add(EU);
        await(() -> {
            written.add(put(us, "Load", item(written.size(), US)));
            assertActive("Load");
        });
        assertThat(eu.replicas("Load").check().getDifferent()).isZero();

        eu.replicas("Load").remove(US);
        await(() ->
                assertThatThrownBy(() -> written.add(put(us, "Load", item(written.size(), US))))
                        .isInstanceOf(KvasirException.class));

        await(() -> assertThat(eu.replicas("Load").list().getReplicasList()).isEmpty());
        assertThat(us.listTables()).doesNotContain("Load");
        assertThat(items(eu, Scan.of("Load"))).containsExactlyInAnyOrderElementsOf(written);
    }

    @Test
    void itemsIndexesStreamsAndSettingsConvergeAfterACut() throws Exception {
        us.createTable(
                "Cut",
                KEYS,
                List.of(TableIndex.global("first", "text", KeyType.S)),
                Optional.of(new StreamSettings(StreamView.NEW_IMAGE)));
        put(us, "Cut", item(1, "deleted"));
        replicate("Cut");

        regions.links().cut();
        eu.delete(DeleteItem.from("Cut", Item.of("id", AttributeValue.of(1))));
        put(us, "Cut", item(2, US));
        put(eu, "Cut", item(2, EU));
        put(
                us,
                "Cut",
                item(3, "expired")
                        .with("until", AttributeValue.of(Instant.now().getEpochSecond() - 3600)));
        eu.updateExpiry("Cut", Optional.of("until"));
        us.createIndex("Cut", TableIndex.global("second", "text", KeyType.S));
        regions.links().heal();

        // The clocks decide the winner.
        await(() ->
                assertThat(items(us, Scan.of("Cut")))
                        .hasSize(1)
                        .isEqualTo(items(eu, Scan.of("Cut"))));
        Item winner = items(us, Scan.of("Cut")).getFirst();
        assertThat(winner).isIn(item(2, US), item(2, EU));
        List<ItemChange> seenAnywhere = new ArrayList<>();
        for (KvasirClient region : List.of(us, eu)) {
            for (Scan scan :
                    List.of(
                            Scan.of("Cut"),
                            Scan.of("Cut").index("first"),
                            Scan.of("Cut").index("second"))) {
                await(() -> assertThat(items(region, scan)).containsExactly(winner));
            }
            List<ItemChange> seen = new ArrayList<>();
            try (Changes changes = region.changes(Watch.of("Cut").fromBeginning())) {
                await(() -> {
                    seen.addAll(changes.next(Duration.ofMillis(100)));
                    assertThat(seen)
                            .anyMatch(MultiActiveIT::removesItem3)
                            .anyMatch(change -> change.newItem().equals(Optional.of(winner)));
                });
            }
            seenAnywhere.addAll(seen);
            await(() ->
                    assertThat(region.describeExpiry("Cut").status())
                            .isEqualTo(Expiry.Status.ENABLED));
        }
        assertThat(seenAnywhere).anyMatch(change -> removesItem3(change) && change.expired());
        await(() -> assertThat(conflicts(us) + conflicts(eu)).isPositive());
        for (String metric :
                List.of("kvasir_region_conflicts_total", "kvasir_region_lag_seconds")) {
            await(() ->
                    assertThatCode(() -> routers.getLast().metric(metric))
                            .doesNotThrowAnyException());
        }
        assertThat(us.replicas("Cut").check().getEqual()).isEqualTo(1);
    }

    @Test
    void regionThatWasRemovedByForceKeepsItsTableAndRejoinsOnlyEmpty() throws Exception {
        us.createTable("Lost", KEYS);
        replicate("Lost");
        regions.links().cut();
        Item stranded = put(eu, "Lost", item(1, EU));
        Item kept = put(us, "Lost", item(2, US));
        assertThat(us.replicas("Lost").removeLost(EU).getReplicasList()).isEmpty();
        regions.links().heal();

        await(() -> assertThat(eu.replicas("Lost").list().getReplicasList()).isEmpty());
        assertThat(items(eu, Scan.of("Lost"))).contains(stranded);
        await(() ->
                assertThatThrownBy(() -> us.replicas("Lost").add(EU))
                        .hasMessageContaining("already exists and is not a replica"));

        put(eu, "Lost", item(3, EU));
        eu.deleteTable("Lost");
        replicate("Lost");
        assertThat(items(eu, Scan.of("Lost"))).contains(kept).doesNotContain(item(3, EU));

        us.deleteTable("Lost");
        eu.deleteTable("Lost");
        await(() ->
                assertThat(List.of(us.listTables(), eu.listTables()))
                        .noneMatch(tables -> tables.contains("Lost")));
    }

    @Test
    @Tag("soak")
    void replacedStreamsAndIndexesAndCapacityFollow() throws Exception {
        us.createTable(
                "Shared",
                KEYS,
                List.of(TableIndex.global("old", "text", KeyType.S)),
                Optional.of(new StreamSettings(StreamView.KEYS_ONLY)));
        replicate("Shared");
        Capacity capacity = new Capacity.Provisioned(70, 80);
        regions.links().cut();
        eu.updateStream("Shared", new StreamChange.Disable());
        eu.updateStream(
                "Shared", new StreamChange.Enable(new StreamSettings(StreamView.OLD_IMAGE)));
        eu.deleteIndex("Shared", "old");
        us.updateTable(
                "Shared",
                TableChange.builder().capacity(capacity).deletionProtection(true).build());
        regions.links().heal();

        for (KvasirClient region : List.of(us, eu)) {
            await(() -> {
                TableDescription table = region.describeTable("Shared");
                assertThat(table.indexes()).isEmpty();
                assertThat(table.streams().getLast().view()).isEqualTo(StreamView.OLD_IMAGE);
                assertThat(table.settings().capacity()).isEqualTo(capacity);
            });
        }
        assertThat(eu.describeTable("Shared").settings().deletionProtection()).isFalse();
        await(() ->
                assertThatThrownBy(() -> eu.replicas("Shared").remove(US))
                        .hasMessageContaining("protected"));
    }

    @Test
    @Tag("soak")
    void removingAllReplicasAtOnceKeepsTheItems() throws Exception {
        us.createTable("Both", KEYS);
        Item item = put(us, "Both", item(1, US));
        replicate("Both");
        regions.links().cut();
        us.replicas("Both").remove(US);
        eu.replicas("Both").remove(EU);
        regions.links().heal();

        for (KvasirClient region : List.of(us, eu)) {
            await(() -> assertThat(region.replicas("Both").list().getReplicasList()).isEmpty());
            assertThat(items(region, Scan.of("Both"))).containsExactly(item);
        }
    }

    @Test
    @Tag("soak")
    void idleTablesWakeForWritesSettingsRemovalsAndFailures() throws Exception {
        List<String> tables = List.of("IdleWritten", "IdleChanged", "IdleRemoved", "IdleCut");
        for (String table : tables) {
            us.createTable(table, KEYS);
            replicate(table);
        }
        // A link and a coordinator for each table.
        await(() ->
                assertThat(List.of(us, eu))
                        .allMatch(region -> idleJobs(region, "Idle").size() == 2 * tables.size()));

        Item item = put(us, "IdleWritten", item(1, US));
        eu.updateExpiry("IdleChanged", Optional.of("until"));
        us.replicas("IdleRemoved").remove(EU);
        await(() -> assertThat(items(eu, Scan.of("IdleWritten"))).containsExactly(item));
        await(() ->
                assertThat(us.describeExpiry("IdleChanged").status())
                        .isEqualTo(Expiry.Status.ENABLED));
        await(() -> assertThat(eu.listTables()).doesNotContain("IdleRemoved"));
        assertThat(idleJobs(eu, "IdleCut")).hasSize(2);
        assertThat(eu.replicas("IdleCut").list().getReplicasList())
                .allMatch(replica -> replica.getLagMs() == 0);

        regions.links().cut();
        put(us, "IdleCut", item);
        await(() ->
                assertThat(eu.replicas("IdleCut").list().getReplicasList())
                        .anyMatch(replica ->
                                replica.getLagMs() > 0 && !replica.getError().isEmpty()));
        regions.links().heal();
        await(() -> assertThat(items(eu, Scan.of("IdleCut"))).containsExactly(item));
    }

    private static List<StoredJob> idleJobs(KvasirClient region, String table) {
        List<StoredJob> jobs = new ArrayList<>();
        for (Item item : items(region, Scan.of("kvasir.jobs"))) {
            try {
                jobs.add(
                        StoredJob.parseFrom(
                                ((AttributeValue.BinaryValue) item.get("job")).value().array()));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        jobs.removeIf(job ->
                job.getSharedLease().isEmpty() || !job.getState().toStringUtf8().contains(table));
        return jobs;
    }

    @Test
    void rejectsReplicasThatCannotBeCreated() throws Exception {
        us.createTable("Private", KEYS);
        TableReplicas replicas = us.replicas("Private");

        assertThatThrownBy(() -> replicas.add("moon"))
                .hasMessageContainingAll("moon", "not configured", EU);
        assertThatThrownBy(() -> replicas.add(US)).hasMessageContaining("already exists");
        assertThatThrownBy(() -> replicas.remove(EU)).hasMessageContaining("has no replica");
        await(() ->
                assertThatThrownBy(() -> replicas.add(EU))
                        .hasMessageContainingAll("region " + EU, "is not authorized to perform")
                        .hasMessageNotContaining(SECRET));
        assertThat(replicas.list().getReplicasList()).isEmpty();
        us.deleteTable("Private");
    }

    private static void replicate(String table) throws InterruptedException {
        us.replicas(table).add(EU);
        await(() -> assertActive(table));
    }

    private static void assertActive(String table) {
        assertThat(us.replicas(table).list().getReplicasList())
                .hasSize(2)
                .allMatch(replica -> replica.getState() == TableReplica.State.ACTIVE);
    }

    private static Item item(int id, String text) {
        return Item.of("id", AttributeValue.of(id)).with("text", AttributeValue.of(text));
    }

    private static Item put(KvasirClient region, String table, Item item) {
        region.put(PutItem.into(table, item));
        return item;
    }

    private static long conflicts(KvasirClient region) {
        return region.replicas("Cut").list().getReplicasList().stream()
                .mapToLong(TableReplica::getConflicts)
                .sum();
    }

    private static List<Item> items(KvasirClient region, Scan scan) {
        List<Item> items = new ArrayList<>();
        region.pages(scan.strong()).forEach(page -> items.addAll(page.items()));
        return items;
    }

    private static void await(Runnable assertion) throws InterruptedException {
        long start = System.nanoTime();
        while (true) {
            try {
                assertion.run();
                return;
            } catch (AssertionError | InvalidRequestException e) {
                if (System.nanoTime() - start > TIMEOUT.toNanos()) {
                    throw e;
                }
            }
            Thread.sleep(50);
        }
    }

    private static boolean removesItem3(ItemChange change) {
        return change.key().equals(Item.of("id", AttributeValue.of(3)))
                && change.newItem().isEmpty();
    }
}
