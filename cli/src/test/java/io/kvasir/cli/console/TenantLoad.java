package io.kvasir.cli.console;

import io.kvasir.client.GetItem;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.PutItem;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/// A load in which one tenant sends nearly all requests, each to another key, while the hottest key
/// is another tenant's counter, and a rare scan reads most of the bytes.
public final class TenantLoad implements AutoCloseable {
    public static final String TABLE = "Tenants";

    private final CompletableFuture<Void> running;
    private volatile boolean isClosed;

    /// @param counter the hottest key
    public TenantLoad(KvasirClient tenants, Runnable scan, String counter) {
        tenants.createTable(TABLE, KeySchema.of("pk", KeyType.S));
        tenants.put(
                PutItem.into(
                        TABLE, key("large").with("text", AttributeValue.of("x".repeat(300_000)))));
        running =
                CompletableFuture.runAsync(
                        () -> {
                            for (int i = 0; !isClosed; i++) {
                                var _ =
                                        tenants.get(
                                                GetItem.from(
                                                        TABLE,
                                                        key(
                                                                i % 20 == 0
                                                                        ? counter
                                                                        : "acme#"
                                                                                + UUID
                                                                                        .randomUUID())));
                                if (i % 20 == 10) {
                                    scan.run();
                                }
                            }
                        },
                        Thread::startVirtualThread);
    }

    private static Item key(String value) {
        return Item.of("pk", AttributeValue.of(value));
    }

    @Override
    public void close() {
        isClosed = true;
        running.join();
    }
}
