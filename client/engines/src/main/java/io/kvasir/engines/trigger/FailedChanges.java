package io.kvasir.engines.trigger;

import io.kvasir.client.DeleteItem;
import io.kvasir.client.GetItem;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.PutItem;
import io.kvasir.client.Query;
import io.kvasir.client.TableNotFoundException;
import io.kvasir.engines.trigger.Target.Event;
import io.kvasir.model.Bytes;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.AttributeValue.BinaryValue;
import io.kvasir.model.item.AttributeValue.MapValue;
import io.kvasir.model.item.AttributeValue.NumberValue;
import io.kvasir.model.item.AttributeValue.StringValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.table.SystemTableNames;
import io.kvasir.model.table.TableName;
import io.kvasir.streams.group.GroupName;
import java.io.ByteArrayOutputStream;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// A consumer group's dead-letter queue, stored in the table `kvasir.groups` with the group's
/// position. Each change has a list entry, and its event in chunks, because both images of a large
/// item exceed the item size limit.
public final class FailedChanges {
    private static final String TABLE = SystemTableNames.GROUPS.value();
    private static final String GROUP = "group";
    private static final String ENTRY = "entry";

    private static final String FAILED = "failed/";
    private static final String EVENT = "event/";
    private static final String AGAIN = "again/";

    private static final int PART_BYTES_MAX = 300_000;

    /// The most retries per pass; the next pass takes the rest.
    private static final int RETRIES_MAX = 100;

    private final KvasirClient client;
    private final GroupName group;

    /// @param group the group's name
    public FailedChanges(KvasirClient client, String table, String group) {
        this.client = client;
        this.group = new GroupName(new TableName(table), group);
    }

    /// Whether the group has ever run: its first request stores an entry.
    public boolean groupExists() {
        return !items(all().limit(1), 1).isEmpty();
    }

    /// The command that lists these changes.
    String listCommand() {
        return "kvasir stream failed " + group.table() + " --group " + group.value();
    }

    /// Idempotent.
    void add(FailedChange change, byte[] event) {
        int parts = (event.length + PART_BYTES_MAX - 1) / PART_BYTES_MAX;
        for (int i = 0; i < parts; i++) {
            int from = i * PART_BYTES_MAX;
            byte[] part =
                    Arrays.copyOfRange(event, from, Math.min(event.length, from + PART_BYTES_MAX));
            put(part(change.id(), i).with("bytes", new BinaryValue(Bytes.ofOwned(part))));
        }
        put(
                key(FAILED + change.id())
                        .with("kind", AttributeValue.of(change.kind()))
                        .with("key", new MapValue(change.key().attributes()))
                        .with("reason", AttributeValue.of(change.reason()))
                        .with("failedAt", AttributeValue.of(change.failedAt().toEpochMilli()))
                        .with("parts", AttributeValue.of(parts)));
    }

    /// Oldest first.
    public List<FailedChange> list(int max) {
        return entries(FAILED, max).stream()
                .map(item ->
                        new FailedChange(
                                id(item, FAILED),
                                text(item, "kind"),
                                item.get("key") instanceof MapValue key
                                        ? new Item(key.entries())
                                        : Item.EMPTY,
                                text(item, "reason"),
                                Instant.ofEpochMilli(whole(item, "failedAt"))))
                .toList();
    }

    /// Marks the change for redelivery by a running member of the group.
    public void markForRetry(FailedChange change) {
        put(key(AGAIN + change.id()));
    }

    /// Redelivers the marked changes.
    ///
    /// @param deliver returns the failure reason, or empty on success
    void redeliver(Delivering deliver) throws InterruptedException {
        for (Item mark : entries(AGAIN, RETRIES_MAX)) {
            String id = id(mark, AGAIN);
            Optional<Item> failed = get(key(FAILED + id));
            if (failed.isPresent()) {
                int parts = (int) whole(failed.get(), "parts");
                String sequenceNumber = id.substring(0, id.indexOf('-'));
                Optional<String> reason =
                        deliver.deliver(new Event(event(id, parts), List.of(sequenceNumber)));
                if (reason.isPresent()) {
                    put(
                            failed.get()
                                    .with("reason", AttributeValue.of(reason.get()))
                                    .with(
                                            "failedAt",
                                            AttributeValue.of(Instant.now().toEpochMilli())));
                } else {
                    remove(id, parts);
                }
            }
            delete(mark);
        }
    }

    /// A function that delivers an event.
    @FunctionalInterface
    interface Delivering {
        Optional<String> deliver(Event event) throws InterruptedException;
    }

    private byte[] event(String id, int parts) {
        ByteArrayOutputStream event = new ByteArrayOutputStream();
        for (int i = 0; i < parts; i++) {
            if (get(part(id, i)).orElse(Item.EMPTY).get("bytes") instanceof BinaryValue bytes) {
                event.writeBytes(bytes.value().array());
            }
        }
        return event.toByteArray();
    }

    private void remove(String id, int parts) {
        delete(key(FAILED + id));
        for (int i = 0; i < parts; i++) {
            delete(part(id, i));
        }
    }

    private List<Item> entries(String prefix, int max) {
        return items(all().sortKeyBeginsWith(ENTRY, AttributeValue.of(prefix)), max);
    }

    private Query all() {
        return Query.of(TABLE, GROUP, AttributeValue.of(group.key())).strong();
    }

    private List<Item> items(Query query, int max) {
        try {
            return client.pages(query).items().limit(max).toList();
        } catch (TableNotFoundException e) {
            // No group has run yet.
            return List.of();
        }
    }

    private void put(Item item) {
        client.put(PutItem.into(TABLE, item));
    }

    private void delete(Item item) {
        client.delete(DeleteItem.from(TABLE, key(text(item, ENTRY))));
    }

    private Optional<Item> get(Item key) {
        return client.get(GetItem.from(TABLE, key).strong()).item();
    }

    private Item part(String id, int part) {
        return key(EVENT + id + "/" + part);
    }

    private Item key(String entry) {
        return Item.of(GROUP, AttributeValue.of(group.key())).with(ENTRY, AttributeValue.of(entry));
    }

    private static String id(Item item, String prefix) {
        return text(item, ENTRY).substring(prefix.length());
    }

    private static String text(Item item, String name) {
        return item.get(name) instanceof StringValue text ? text.value() : "";
    }

    private static long whole(Item item, String name) {
        return item.get(name) instanceof NumberValue number
                ? number.value().value().longValue()
                : 0;
    }
}
