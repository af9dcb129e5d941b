package io.kvasir.streams.group;

import static io.kvasir.routing.SystemTables.isApplied;
import static io.kvasir.routing.SystemTables.items;
import static io.kvasir.routing.SystemTables.onceIf;

import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.AttributeValue.BoolValue;
import io.kvasir.model.item.AttributeValue.MapValue;
import io.kvasir.model.item.AttributeValue.NumberValue;
import io.kvasir.model.item.AttributeValue.StringValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.table.SystemTableNames;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.routing.Caller;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.SystemTables;
import io.kvasir.routing.TableAdmin;
import io.kvasir.routing.request.DeleteItem;
import io.kvasir.routing.request.EncodedItem;
import io.kvasir.routing.request.PageOptions;
import io.kvasir.routing.request.PutItem;
import io.kvasir.routing.request.Query;
import io.kvasir.routing.request.ReadOptions;
import io.kvasir.routing.request.Scan;
import io.kvasir.routing.request.Substitutions;
import io.kvasir.routing.request.UpdateItem;
import io.kvasir.routing.request.WriteOptions;
import io.kvasir.streams.Position;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// A group state store in the ordinary table `kvasir.groups`, which is created when the first group
/// begins. Its methods block, so call them from virtual threads.
final class StoredGroupStates implements GroupStates {
    static final TableName TABLE = SystemTableNames.GROUPS;

    private static final String GROUP = "group";
    private static final String ENTRY = "entry";
    private static final KeySchema KEYS = KeySchema.of(GROUP, KeyType.S, ENTRY, KeyType.S);

    private static final String START = "start";
    private static final String SHARD = "shard/";

    private static final String POSITIONS = "positions";
    private static final String VERSION = "version";
    private static final String RANK = "rank";
    private static final String ENDED = "ended";
    private static final String LEASE = "lease";
    private static final String LEASED_UNTIL = "leasedUntil";

    private final DataPlane data;
    private final TableAdmin tables;

    StoredGroupStates(DataPlane data, TableAdmin tables) {
        this.data = data;
        this.tables = tables;
    }

    @Override
    public Optional<GroupState> read(Reader reader, Caller caller) {
        Optional<SequencedMap<String, Position>> start = Optional.empty();
        SequencedMap<String, Progress> shards = new LinkedHashMap<>();
        for (Item item : entries(reader.group(), prefix(reader), caller)) {
            String entry = text(item, ENTRY).substring(prefix(reader).length());
            if (entry.equals(START)) {
                start = Optional.of(start(item));
            } else {
                shards.put(entry.substring(SHARD.length()), progress(item));
            }
        }
        return start.map(positions -> new GroupState(positions, complete(positions, shards)));
    }

    @Override
    public OptionalInt newestStream(GroupName group, String table, Caller caller) {
        String prefix = table + "/";
        return entries(group, prefix, caller).stream()
                .map(item -> text(item, ENTRY).substring(prefix.length()).split("/", 2))
                .filter(streamAndEntry -> streamAndEntry[1].equals(START))
                .mapToInt(streamAndEntry -> Integer.parseInt(streamAndEntry[0]))
                .max();
    }

    /// Scans, because each group is an item collection of its own.
    @Override
    public SortedMap<String, Integer> newestStreams(Table table, Caller caller) {
        String groupPrefix = table.name() + "/";
        String entryPrefix = table.id() + "/";
        PageOptions starts =
                new PageOptions(
                        "begins_with(#group, :group) AND begins_with(#entry, :entry) AND attribute_exists(#positions)",
                        "#group, #entry",
                        new Substitutions(
                                Map.of("#group", GROUP, "#entry", ENTRY, "#positions", POSITIONS),
                                Map.of(
                                        ":group",
                                        AttributeValue.of(groupPrefix),
                                        ":entry",
                                        AttributeValue.of(entryPrefix))),
                        0,
                        Optional.empty(),
                        false,
                        ReadOptions.STRONG);
        SortedMap<String, Integer> newest = new TreeMap<>();
        for (Item item :
                items(after -> data.scan(new Scan(TABLE, starts.startingAfter(after)), caller))) {
            String stream = text(item, ENTRY).substring(entryPrefix.length()).split("/", 2)[0];
            newest.merge(
                    text(item, GROUP).substring(groupPrefix.length()),
                    Integer.parseInt(stream),
                    Math::max);
        }
        return newest;
    }

    private List<Item> entries(GroupName group, String prefix, Caller caller) {
        return items(after -> data.query(query(group, prefix, after), caller));
    }

    private static Query query(GroupName group, String prefix, Optional<Item> after) {
        Substitutions names =
                new Substitutions(
                        Map.of("#group", GROUP, "#entry", ENTRY),
                        Map.of(
                                ":group",
                                AttributeValue.of(group.key()),
                                ":prefix",
                                AttributeValue.of(prefix)));
        return new Query(
                TABLE,
                "#group = :group AND begins_with(#entry, :prefix)",
                false,
                PageOptions.DEFAULT
                        .withSubstitutions(names)
                        .startingAfter(after)
                        .withRead(ReadOptions.STRONG));
    }

    /// Gives shards that were leased but have no position yet the group's start position.
    private static SequencedMap<String, Progress> complete(
            SequencedMap<String, Position> start, SequencedMap<String, Progress> shards) {
        shards.replaceAll((id, progress) -> {
            Position began = start.get(id);
            return began != null && progress.position().equals(Position.BEGINNING)
                    ? new Progress(
                            began, progress.isEnded(), progress.lease(), progress.leasedUntil())
                    : progress;
        });
        return shards;
    }

    @Override
    public void begin(Reader reader, SequencedMap<String, Position> start, Caller caller) {
        SystemTables.create(tables, TABLE, KEYS, caller);
        LinkedHashMap<String, AttributeValue> positions = new LinkedHashMap<>();
        start.forEach(
                (shard, position) -> positions.put(shard, AttributeValue.of(position.version())));
        Item item = key(reader, START).with(POSITIONS, new MapValue(positions));
        isApplied(
                data.put(
                        new PutItem(
                                TABLE,
                                EncodedItem.of(item),
                                onceIf(
                                        "attribute_not_exists(#entry)",
                                        Map.of("#entry", ENTRY),
                                        Map.of())),
                        caller));
    }

    @Override
    public boolean lease(
            Reader reader, String shard, String seen, String lease, Instant until, Caller caller) {
        return update(
                reader,
                shard,
                seen,
                Map.of(
                        LEASE,
                        AttributeValue.of(lease),
                        LEASED_UNTIL,
                        AttributeValue.of(until.toEpochMilli())),
                caller);
    }

    @Override
    public boolean move(
            Reader reader,
            String shard,
            String seen,
            Position position,
            boolean isEnded,
            Caller caller) {
        return update(
                reader,
                shard,
                seen,
                Map.of(
                        VERSION,
                        AttributeValue.of(position.version()),
                        RANK,
                        AttributeValue.of(position.rank()),
                        ENDED,
                        new BoolValue(isEnded),
                        LEASE,
                        AttributeValue.of(UUID.randomUUID().toString()),
                        LEASED_UNTIL,
                        AttributeValue.of(0)),
                caller);
    }

    @Override
    public void remove(Reader reader, Collection<String> shards, Caller caller) {
        List<CompletableFuture<?>> removals = new ArrayList<>();
        for (String shard : shards) {
            removals.add(
                    data.delete(
                            new DeleteItem(TABLE, key(reader, SHARD + shard), WriteOptions.DEFAULT),
                            caller));
        }
        removals.forEach(DataPlane::await);
    }

    private boolean update(
            Reader reader,
            String shard,
            String seen,
            Map<String, AttributeValue> changed,
            Caller caller) {
        Map<String, String> names = new LinkedHashMap<>(Map.of("#lease", LEASE));
        Map<String, AttributeValue> values = new LinkedHashMap<>();
        StringBuilder update = new StringBuilder();
        changed.forEach((name, value) -> {
            names.put("#" + name, name);
            values.put(":" + name, value);
            update.append(update.isEmpty() ? "SET " : ", ").append("#" + name + " = :" + name);
        });
        String condition = "attribute_not_exists(#lease)";
        if (!seen.isEmpty()) {
            condition = "#lease = :seen";
            values.put(":seen", AttributeValue.of(seen));
        }
        return isApplied(
                data.update(
                        new UpdateItem(
                                TABLE,
                                key(reader, SHARD + shard),
                                update.toString(),
                                onceIf(condition, names, values)),
                        caller));
    }

    private static Item key(Reader reader, String entry) {
        return Item.of(GROUP, AttributeValue.of(reader.group().key()))
                .with(ENTRY, AttributeValue.of(prefix(reader) + entry));
    }

    private static String prefix(Reader reader) {
        return reader.table() + "/" + reader.stream() + "/";
    }

    private static SequencedMap<String, Position> start(Item item) {
        SequencedMap<String, Position> start = new LinkedHashMap<>();
        if (item.get(POSITIONS) instanceof MapValue positions) {
            positions
                    .entries()
                    .forEach((shard, version) -> start.put(shard, new Position(whole(version), 0)));
        }
        return start;
    }

    private static Progress progress(Item item) {
        return new Progress(
                new Position(whole(item.get(VERSION)), (int) whole(item.get(RANK))),
                item.get(ENDED) instanceof BoolValue ended && ended.value(),
                text(item, LEASE),
                Instant.ofEpochMilli(whole(item.get(LEASED_UNTIL))));
    }

    private static String text(Item item, String name) {
        return item.get(name) instanceof StringValue text ? text.value() : "";
    }

    private static long whole(@Nullable AttributeValue value) {
        return value instanceof NumberValue number ? number.value().value().longValue() : 0;
    }
}
