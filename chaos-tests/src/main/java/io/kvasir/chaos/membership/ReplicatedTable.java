package io.kvasir.chaos.membership;

import io.kvasir.chaos.membership.ExpectedReplicas.ExpectedState;
import io.kvasir.chaos.membership.Findings.Checker;
import io.kvasir.chaos.workload.Recorder;
import io.kvasir.client.DeleteItem;
import io.kvasir.client.Expiry;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.KvasirException;
import io.kvasir.client.PageResult;
import io.kvasir.client.PutItem;
import io.kvasir.client.Scan;
import io.kvasir.client.TableNotFoundException;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.proto.v1.TableReplica;
import io.kvasir.proto.v1.TableReplica.State;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// The table of one membership fault, in all regions. Each operation is retried until it has taken
/// effect, because other faults run meanwhile, and is recorded for the checkers.
final class ReplicatedTable {
    private static final String KEY = "k";
    private static final String EXPIRES = "until";
    private static final int INITIAL_ITEMS = 32;
    private static final int WRITES_PER_BATCH = 3;
    private static final List<String> EXPIRING = List.of("expiring-0", "expiring-1", "expiring-2");

    /// With every eighth initial item this large, a copy takes more than one page.
    private static final AttributeValue PADDING = AttributeValue.of("x".repeat(350_000));

    private static final Duration POLL = Duration.ofMillis(500);
    private static final Duration TIMEOUT_DURING_FAULTS = Duration.ofMinutes(10);
    private static final Duration TIMEOUT_AFTER_FAULTS = Duration.ofMinutes(5);

    private final String name;
    private final SequencedMap<String, KvasirClient> clients;
    private final Recorder recorder;
    private final long faultsEndNanos;
    private final Findings findings;
    private final ExpectedItems items;
    private final ExpectedReplicas replicas = new ExpectedReplicas();

    /// The source's keys for each new replica that has not been seen ACTIVE.
    private final SequencedMap<String, Set<String>> joiners = new TreeMap<>();

    private int puts;
    private int deletes;

    ReplicatedTable(
            String name,
            SequencedMap<String, KvasirClient> clients,
            Recorder recorder,
            long faultsEndNanos,
            Findings findings) {
        this.name = name;
        this.clients = clients;
        this.recorder = recorder;
        this.faultsEndNanos = faultsEndNanos;
        this.findings = findings;
        this.items = new ExpectedItems(name);
    }

    /// Creates and fills the table in the first region, and replicates it to the others.
    void create(List<String> regions) throws InterruptedException, TimeoutException {
        String first = regions.getFirst();
        change(
                "creating the table in " + first,
                () -> view(first).containsKey(first),
                () -> client(first).createTable(name, KeySchema.of(KEY, KeyType.S)));
        replicas.expect(first, ExpectedState.STAYS);
        for (int i = 0; i < INITIAL_ITEMS; i++) {
            Item item = key("initial-" + i);
            put(first, "initial-" + i, i % 8 == 0 ? item.with("padding", PADDING) : item);
        }
        AttributeValue now = AttributeValue.of(Instant.now().getEpochSecond());
        for (String key : EXPIRING) {
            put(first, key, key(key).with(EXPIRES, now));
        }
        for (String region : regions.subList(1, regions.size())) {
            add(first, region);
        }
        var _ = awaitChanges();
    }

    /// Puts new items and deletes initial ones.
    void write(String region) throws InterruptedException, TimeoutException {
        for (int i = 0; i < WRITES_PER_BATCH; i++) {
            String added = region + "-" + puts++;
            put(region, added, key(added));
            String deleted = "initial-" + deletes++;
            items.unknown(deleted);
            DeleteItem delete =
                    DeleteItem.from(name, key(deleted)).token(UUID.randomUUID().toString());
            var _ = retry("deleting an item in " + region, () -> client(region).delete(delete));
            items.absent(region, deleted);
        }
    }

    /// The token keeps a late attempt from undoing a deletion.
    private void put(String region, String key, Item item)
            throws InterruptedException, TimeoutException {
        PutItem put = PutItem.into(name, item).token(UUID.randomUUID().toString());
        var _ = retry("putting an item in " + region, () -> client(region).put(put));
        items.present(region, key);
    }

    /// Lets TTL delete items in one region. TTL is then disabled again, so that the other regions
    /// depend on the replicated deletions.
    void expire(String region) throws InterruptedException, TimeoutException {
        KvasirClient client = client(region);
        EXPIRING.forEach(items::unknown);
        var _ = retry("enabling TTL", () -> client.updateExpiry(name, Optional.of(EXPIRES), true));
        await("expiry in " + region, () -> Collections.disjoint(keys(region), EXPIRING));
        var _ = retry("disabling TTL", () -> client.updateExpiry(name, Optional.empty()));
        await(
                "disabling TTL",
                () -> client.describeExpiry(name).status() == Expiry.Status.DISABLED);
        EXPIRING.forEach(key -> items.absent(region, key));
    }

    /// Returns while the replica may still be CREATING.
    void add(String source, String region) throws InterruptedException, TimeoutException {
        Set<String> sourceKeys = retry("scanning " + source, () -> keys(source));
        change(
                "adding " + region + " in " + source,
                () -> !isLeavingOrGone(source, region),
                () -> client(source).replicas(name).add(region));
        joiners.put(region, sourceKeys);
        replicas.expect(region, ExpectedState.STAYS);
    }

    /// Requests a removal without force, and then races it with writes.
    void remove(String caller, String region) throws InterruptedException, TimeoutException {
        leave(region, ExpectedState.REMOVED, () -> client(caller).replicas(name).remove(region));
        writeUntilRejected(region);
    }

    /// Requests `DeleteTable`, and then races it with writes.
    void delete(String region) throws InterruptedException, TimeoutException {
        leave(region, ExpectedState.DELETED, () -> client(region).deleteTable(name));
        writeUntilRejected(region);
    }

    private void leave(String region, ExpectedState fate, Runnable request)
            throws InterruptedException, TimeoutException {
        joiners.remove(region);
        change("removing " + region, () -> isLeavingOrGone(region, region), request);
        replicas.expect(region, fate);
    }

    private void writeUntilRejected(String region) {
        for (int i = 0; i < WRITES_PER_BATCH; i++) {
            String key = region + "-" + puts++;
            try {
                client(region).put(PutItem.into(name, key(key)));
                items.present(region, key);
            } catch (KvasirException e) {
                recorder.failed("router", e.code(), e.reason());
                if (!e.isOutcomeUnknown()) {
                    items.absent(region, key);
                }
                return;
            }
        }
    }

    void forceOut(String caller, String region) throws InterruptedException, TimeoutException {
        items.forcedOut(region, retry("scanning " + caller, () -> keys(caller)));
        change(
                "removing " + region + " by force in " + caller,
                () -> !view(caller).containsKey(region),
                () -> client(caller).replicas(name).removeLost(region));
        replicas.expect(region, ExpectedState.FORCED_OUT);
    }

    /// Accepts that the addition of a replica may fail.
    void orphaned(String region) {
        replicas.expect(region, ExpectedState.ORPHANED);
    }

    /// Waits until all changes are complete, and all new replicas are checked.
    ///
    /// @return the regions that remain
    List<String> awaitChanges() throws InterruptedException, TimeoutException {
        SequencedMap<String, Map<String, State>> views = new TreeMap<>();
        await(
                () -> "completing " + replicas + " (the regions list " + views + ")",
                () -> {
                    clients.keySet().forEach(region -> views.put(region, view(region)));
                    views.values().removeIf(Map::isEmpty);
                    return replicas.remaining(views)
                            .filter(regions -> Collections.disjoint(regions, joiners.keySet()))
                            .isPresent();
                });
        findings.check(Checker.CHANGES, true, "");
        return replicas.remaining(views).orElseThrow();
    }

    /// Waits until these regions have the expected items, and reports those that they do not get.
    void checkItems(List<String> regions) throws InterruptedException, TimeoutException {
        SequencedMap<String, Set<String>> copies = new TreeMap<>();
        try {
            await(
                    "scanning " + regions,
                    () -> {
                        regions.forEach(region -> copies.put(region, keys(region)));
                        // An ordinary table receives nothing more.
                        return items.checkAtRest(copies).violations().isEmpty()
                                || regions.stream().allMatch(region -> view(region).size() == 1);
                    });
        } catch (TimeoutException e) {
            if (copies.size() < regions.size()) {
                throw e;
            }
        }
        findings.add(items.checkAtRest(copies));
    }

    /// Deletes leftover tables, and adds every region again that is no replica of the source.
    void restore(String source) throws InterruptedException, TimeoutException {
        Set<String> members = retry("listing replicas", () -> view(source)).keySet();
        members.forEach(region -> replicas.expect(region, ExpectedState.STAYS));
        List<String> others =
                clients.keySet().stream().filter(region -> !members.contains(region)).toList();
        drop(others);
        for (String region : others) {
            add(source, region);
        }
        List<String> all = awaitChanges();
        for (String region : others) {
            write(region);
        }
        checkItems(all);
    }

    /// Deletes the table in these regions, and waits until it is gone.
    void drop(List<String> regions) throws InterruptedException, TimeoutException {
        for (String region : regions) {
            leave(region, ExpectedState.DELETED, () -> client(region).deleteTable(name));
        }
        var _ = awaitChanges();
    }

    /// Lets time pass, and checks the replicas that become ACTIVE meanwhile.
    void pause(Duration duration) throws InterruptedException {
        long start = System.nanoTime();
        while (System.nanoTime() - start < duration.toNanos()) {
            checkJoiners();
            Thread.sleep(POLL);
        }
    }

    private void checkJoiners() {
        for (var joiner : new TreeMap<>(joiners).entrySet()) {
            String region = joiner.getKey();
            try {
                if (view(region).get(region) == State.ACTIVE) {
                    findings.add(items.checkCopy(region, joiner.getValue(), keys(region)));
                    joiners.remove(region);
                }
            } catch (KvasirException e) {
                recorder.failed("router", e.code(), e.reason());
            }
        }
    }

    private boolean isLeavingOrGone(String observer, String region) {
        return view(observer).getOrDefault(region, State.DELETING) == State.DELETING;
    }

    /// The replicas that a region lists. An ordinary table counts as one, and no table as none.
    private Map<String, State> view(String region) {
        try {
            Map<String, State> view = new TreeMap<>();
            for (TableReplica replica : client(region).replicas(name).list().getReplicasList()) {
                view.put(replica.getRegion(), replica.getState());
            }
            if (!view.isEmpty()) {
                return view;
            }
            return Map.of(
                    region,
                    switch (client(region).describeTable(name).state()) {
                        case CREATING -> State.CREATING;
                        case ACTIVE, UPDATING -> State.ACTIVE;
                        case DELETING -> State.DELETING;
                    });
        } catch (TableNotFoundException e) {
            return Map.of();
        }
    }

    private Set<String> keys(String region) {
        Set<String> keys = new TreeSet<>();
        for (PageResult page : client(region).pages(Scan.of(name).attributes(KEY).strong())) {
            for (Item item : page.items()) {
                if (item.get(KEY) instanceof AttributeValue.StringValue(String key)) {
                    keys.add(key);
                }
            }
        }
        return keys;
    }

    /// Repeats a request until it is accepted, or until an attempt that failed shows its effect.
    private void change(String what, BooleanSupplier isDone, Runnable request)
            throws InterruptedException, TimeoutException {
        await(
                what,
                () -> {
                    if (!isDone.getAsBoolean()) {
                        request.run();
                    }
                    return true;
                });
    }

    private <T> T retry(String what, Supplier<T> request)
            throws InterruptedException, TimeoutException {
        List<T> result = new ArrayList<>();
        await(what, () -> result.add(request.get()));
        return result.getFirst();
    }

    private void await(String what, BooleanSupplier condition)
            throws InterruptedException, TimeoutException {
        await(() -> what, condition);
    }

    private void await(Supplier<String> what, BooleanSupplier condition)
            throws InterruptedException, TimeoutException {
        long start = System.nanoTime();
        long timeoutNanos =
                Math.min(
                        TIMEOUT_DURING_FAULTS.toNanos(),
                        Math.max(0, faultsEndNanos - start) + TIMEOUT_AFTER_FAULTS.toNanos());
        String error = "";
        while (System.nanoTime() - start < timeoutNanos) {
            try {
                if (condition.getAsBoolean()) {
                    return;
                }
            } catch (KvasirException e) {
                recorder.failed("router", e.code(), e.reason());
                error = "; last error: " + e.getMessage();
            }
            pause(POLL);
        }
        throw new TimeoutException(name + ": " + what.get() + " timed out" + error);
    }

    private KvasirClient client(String region) {
        return Objects.requireNonNull(clients.get(region));
    }

    private static Item key(String key) {
        return Item.of(KEY, AttributeValue.of(key));
    }
}
