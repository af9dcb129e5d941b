package io.kvasir.chaos.workload;

import io.kvasir.chaos.workload.StreamAccessPath.StreamUnavailable;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.KvasirException;
import io.kvasir.client.Scan;
import io.kvasir.model.item.Item;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;

/// A client that follows, through several access paths at once, the streams of tables that other
/// clients write to. At the end it rereads them from the beginning and compares.
final class StreamClient implements ClientStep {
    /// The time allowed for replicas to catch up and for in-flight transactions to finish.
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static final Duration PAUSE = Duration.ofMillis(200);
    private static final int PAGE_ITEMS = 2_000;
    private static final int STEPS_PER_REST = 200;
    private static final int REST_MILLIS_MAX = 5_000;

    private final List<String> tables;
    private final List<StreamAccessPath> paths;
    private final RandomGenerator random;
    private final Recorder recorder;
    private final List<Follower> followers = new ArrayList<>();
    private final Map<String, Map<String, List<Received>>> finalChanges = new LinkedHashMap<>();

    /// A digest of one change that a reader received.
    record Received(BigInteger sequence, int content) {
        static Received of(StreamedChange change) {
            return new Received(change.sequence(), change.hashCode());
        }
    }

    private record Follower(StreamReader reader, Map<String, List<Received>> received) {
        static Follower of(String table, StreamAccessPath path, RandomGenerator random) {
            Map<String, List<Received>> received = new LinkedHashMap<>();
            return new Follower(
                    new StreamReader(table, path, random, change -> note(received, change)),
                    received);
        }
    }

    /// @param paths the access paths; the first one performs the final full read
    StreamClient(
            List<String> tables,
            List<StreamAccessPath> paths,
            RandomGenerator random,
            Recorder recorder) {
        this.tables = List.copyOf(tables);
        this.paths = List.copyOf(paths);
        this.random = random;
        this.recorder = recorder;
        for (String table : tables) {
            paths.forEach(path -> followers.add(Follower.of(table, path, random)));
        }
        recorder.compared(StreamOrder.CHECKER, 0, List.of());
    }

    private static void note(Map<String, List<Received>> received, StreamedChange change) {
        received.computeIfAbsent(change.name(), absent -> new ArrayList<>())
                .add(Received.of(change));
    }

    @Override
    public void run() throws InterruptedException {
        StreamReader reader = followers.get(random.nextInt(followers.size())).reader();
        long invoked = Recorder.now();
        Recorder.Ending ending = Recorder.Ending.DONE;
        try {
            reader.step();
        } catch (StreamUnavailable e) {
            ending = Recorder.Ending.REJECTED;
            if (e.isWrong()) {
                complain(reader, e);
            }
        }
        recorder.event("stream", "read of a stream", reader.table(), invoked, ending);
        if (random.nextInt(STEPS_PER_REST) == 0) {
            Thread.sleep(random.nextInt(REST_MILLIS_MAX));
        }
    }

    private void complain(StreamReader reader, StreamUnavailable rejected) {
        recorder.compared(
                StreamOrder.CHECKER,
                1,
                List.of(reader.name() + " was refused: " + rejected.getMessage()));
    }

    /// Compares all streams with the recorded writes after writes have stopped.
    ///
    /// @param client owned by the caller
    /// @return whether all reads succeeded
    boolean readAll(KvasirClient client) throws InterruptedException {
        boolean all = true;
        for (String table : tables) {
            all &= read(table, client);
        }
        return all;
    }

    private boolean read(String table, KvasirClient client) throws InterruptedException {
        StreamOrder order = new StreamOrder(table, recorder.operations(), recorder.transactions());
        Map<String, List<Received>> received = new LinkedHashMap<>();
        StreamReader whole =
                new StreamReader(
                        table,
                        paths.getFirst(),
                        random,
                        change -> {
                            order.take(change);
                            note(received, change);
                        });
        long end = Recorder.now() + TIMEOUT.toNanos();
        while (true) {
            boolean isLast = Recorder.now() - end > 0;
            try {
                whole.catchUp();
                List<String> wrong = new ArrayList<>(order.differences(items(table, client)));
                for (Follower follower : followers) {
                    if (follower.reader().table().equals(table)) {
                        follower.reader().catchUp();
                        wrong.addAll(
                                differences(
                                        follower.reader().name(), follower.received(), received));
                    }
                }
                if (wrong.isEmpty() || isLast || !order.wrong().isEmpty()) {
                    recorder.compared(StreamOrder.CHECKER, order.changes(), wrong);
                    finalChanges.put(table, received);
                    return true;
                }
            } catch (StreamUnavailable e) {
                if (e.isWrong()) {
                    complain(whole, e);
                }
                if (isLast || e.isWrong()) {
                    return false;
                }
            } catch (KvasirException e) {
                if (isLast) {
                    return false;
                }
            }
            Thread.sleep(PAUSE);
        }
    }

    /// The changes of each item of a table; empty unless [#readAll] has read its stream.
    Optional<Map<String, List<Received>>> finalChanges(String table) {
        return Optional.ofNullable(finalChanges.get(table));
    }

    static List<Item> items(String table, KvasirClient client) {
        return client.pages(Scan.of(table).strong().limit(PAGE_ITEMS)).items().toList();
    }

    /// The differences between what a reader received during faults and the final stream.
    static List<String> differences(
            String reader,
            Map<String, List<Received>> received,
            Map<String, List<Received>> whole) {
        List<String> wrong = new ArrayList<>();
        whole.forEach((item, changes) -> {
            List<Received> mine = received.getOrDefault(item, List.of());
            if (!mine.equals(changes)) {
                int at = 0;
                while (at < mine.size()
                        && at < changes.size()
                        && mine.get(at).equals(changes.get(at))) {
                    at++;
                }
                wrong.add(
                        "%s received for %s %s instead of %s"
                                .formatted(reader, item, next(mine, at), next(changes, at)));
            }
        });
        received.keySet().stream()
                .filter(item -> !whole.containsKey(item))
                .forEach(item -> wrong.add(reader + " received unexpected changes for " + item));
        return wrong;
    }

    private static String next(List<Received> changes, int at) {
        return at < changes.size()
                ? "change %d, %s".formatted(at, changes.get(at).sequence())
                : "%d changes".formatted(changes.size());
    }
}
