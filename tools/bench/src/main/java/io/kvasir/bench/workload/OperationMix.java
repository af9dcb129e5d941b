package io.kvasir.bench.workload;

import io.kvasir.bench.workload.StoreOperation.Freshness;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;

/// A generator of one workload's operations, shared by callers that each pass their own source of
/// randomness.
public final class OperationMix {
    private static final int NEWEST = 20;
    private static final int RANGE_MAX = 100;
    private static final long NEW_PLACES_END = 100_000_000_000L;
    private static final int TRANSACTION_ITEMS = 4;
    private static final int CONTENDED_ACCOUNTS = 20;
    private static final long HOT_COUNTER = 0;
    private static final double HALF = 0.5;
    private static final double MOSTLY = 0.95;

    /// The share of writes that are read back: too few to set the p99.
    private static final double READ_BACK = 0.005;

    private final Workload workload;
    private final Dataset data;
    private final Freshness freshness;
    private final Values values;

    /// The distribution over collections for YCSB E, and over items otherwise.
    private final Zipf ranks;

    /// The current number of items. YCSB D and the lag workloads append new ones.
    private final AtomicLong count;

    /// The sort key of the next item that YCSB E adds to a collection, or that an index must
    /// return. It starts at a random position after the loaded items, because earlier rounds have
    /// added items too.
    private final AtomicLong newPlace;

    /// @param freshness the read consistency for workloads that do not specify one
    public OperationMix(
            Workload workload, Dataset data, Freshness freshness, RandomGenerator random) {
        this.workload = workload;
        this.data = data;
        this.freshness = freshness;
        this.values = new Values(data.valueBytes(), random);
        this.ranks = new Zipf(workload == Workload.YCSB_E ? data.collections() : data.items());
        this.count = new AtomicLong(data.items());
        this.newPlace = new AtomicLong(random.nextLong(data.placesEach(), NEW_PLACES_END));
    }

    public StoreOperation next(RandomGenerator random) {
        return switch (workload) {
            case WRITE -> new StoreOperation.Put(uniform(random), values.next(random));
            case READ_STRONG -> new StoreOperation.Get(uniform(random), Freshness.STRONG);
            case READ_EVENTUAL -> new StoreOperation.Get(uniform(random), Freshness.EVENTUAL);
            case YCSB_A -> random.nextDouble() < HALF ? get(random) : put(random);
            case YCSB_B -> random.nextDouble() < MOSTLY ? get(random) : put(random);
            case YCSB_C -> get(random);
            case YCSB_D -> random.nextDouble() < MOSTLY ? getLatest(random) : putNew(random);
            case YCSB_E ->
                    random.nextDouble() < MOSTLY ? range(random) : putNewInCollection(random);
            case YCSB_F ->
                    random.nextDouble() < HALF
                            ? get(random)
                            : new StoreOperation.ReadThenPut(
                                    skewed(random), values.next(random), freshness);
            case QUERY_NEWEST_20 ->
                    new StoreOperation.Newest(random.nextLong(data.collections()), NEWEST);
            case COUNTER -> new StoreOperation.Count(HOT_COUNTER);
            case TRANSACT_4 -> new StoreOperation.PutAll(distinct(random), values.next(random));
            case TRANSFER -> transfer(Math.min(CONTENDED_ACCOUNTS, data.items()), random);
            case TRANSFER_UNCONTENDED -> transfer(data.items(), random);
            case WRITE_GLOBAL_INDEX,
                    WRITE_TWO_GLOBAL_INDEXES,
                    WRITE_LOCAL_INDEX,
                    WRITE_STREAM_OF_KEYS,
                    WRITE_STREAM_OF_IMAGES ->
                    new StoreOperation.PutWith(
                            workload.feature(),
                            uniform(random),
                            newPlace.getAndIncrement(),
                            values.next(random));
            case UPDATE, UPDATE_KEYS_ONLY_INDEX ->
                    new StoreOperation.UpdateWith(
                            workload.feature(), uniform(random), values.next(random));
            case INDEX_LAG -> putUntilShown(random);
            case STREAM_LAG -> putUntilRead(random);
            case SESSION -> new StoreOperation.RenewSession(uniform(random));
            case CART -> changeCart(random);
            case FEED -> new StoreOperation.Post(random.nextLong(data.collections()));
            case ORDER -> placeOrder(random);
            case PUT_SMALL_DOCUMENT, PUT_SMALL_FLAT, PUT_LARGE_DOCUMENT, PUT_LARGE_FLAT ->
                    new StoreOperation.PutShaped(
                            workload.shape(), shaped(random), random.nextInt());
            case ADD, ADD_SMALL_DOCUMENT, ADD_SMALL_FLAT, ADD_LARGE_DOCUMENT, ADD_LARGE_FLAT ->
                    new StoreOperation.Add(workload.shape(), shaped(random));
            case ADD_TWO_PARTITIONS -> new StoreOperation.AddToBoth(even(random), even(random) + 1);
        };
    }

    private StoreOperation putUntilShown(RandomGenerator random) {
        return new StoreOperation.PutUntilShown(
                count.getAndIncrement(), newPlace.getAndIncrement(), values.next(random));
    }

    private StoreOperation putUntilRead(RandomGenerator random) {
        return new StoreOperation.PutUntilRead(
                count.getAndIncrement(), newPlace.getAndIncrement(), values.next(random));
    }

    private StoreOperation changeCart(RandomGenerator random) {
        return new StoreOperation.ChangeCart(
                random.nextLong(data.carts()),
                random.nextInt(StoreOperation.ChangeCart.LINES),
                random.nextDouble() < READ_BACK);
    }

    private StoreOperation placeOrder(RandomGenerator random) {
        return new StoreOperation.PlaceOrder(
                uniform(random),
                random.nextLong(data.collections()),
                random.nextDouble() < READ_BACK);
    }

    private long shaped(RandomGenerator random) {
        return random.nextLong(workload.shape().items(data));
    }

    private long even(RandomGenerator random) {
        return 2 * random.nextLong(workload.shape().items(data) / 2);
    }

    private StoreOperation get(RandomGenerator random) {
        return new StoreOperation.Get(skewed(random), freshness);
    }

    private StoreOperation put(RandomGenerator random) {
        return new StoreOperation.Put(skewed(random), values.next(random));
    }

    private StoreOperation getLatest(RandomGenerator random) {
        return new StoreOperation.Get(count.get() - 1 - ranks.next(random), freshness);
    }

    private StoreOperation putNew(RandomGenerator random) {
        return new StoreOperation.Put(count.getAndIncrement(), values.next(random));
    }

    /// Returns a range within the loaded items, so that results do not grow with the collections.
    private StoreOperation range(RandomGenerator random) {
        int count = 1 + random.nextInt(Math.min(RANGE_MAX, data.placesEach()));
        int place = random.nextInt(data.placesEach() - count + 1);
        return new StoreOperation.ItemsFrom(ranks.next(random), place, count);
    }

    private StoreOperation putNewInCollection(RandomGenerator random) {
        return new StoreOperation.PutIn(
                random.nextLong(data.collections()),
                newPlace.getAndIncrement(),
                values.next(random));
    }

    private static StoreOperation transfer(long accounts, RandomGenerator random) {
        long from = random.nextLong(accounts);
        return new StoreOperation.Transfer(from, (from + random.nextLong(1, accounts)) % accounts);
    }

    private long uniform(RandomGenerator random) {
        return random.nextLong(data.items());
    }

    /// Returns a zipfian key; the frequent ranks are scattered over the key space.
    private long skewed(RandomGenerator random) {
        long mixed = ranks.next(random) * 0x9E37_79B9_7F4A_7C15L;
        return Math.floorMod(mixed ^ (mixed >>> 32), data.items());
    }

    private List<Long> distinct(RandomGenerator random) {
        List<Long> keys = new ArrayList<>(TRANSACTION_ITEMS);
        while (keys.size() < TRANSACTION_ITEMS) {
            long key = uniform(random);
            if (!keys.contains(key)) {
                keys.add(key);
            }
        }
        return keys;
    }
}
