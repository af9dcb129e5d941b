package io.kvasir.cli.backup;

import com.google.common.collect.Lists;
import io.kvasir.archive.json.JsonFormat;
import io.kvasir.archive.json.JsonItems;
import io.kvasir.cli.item.TextInput;
import io.kvasir.cli.option.Connection;
import io.kvasir.cli.option.KeyText;
import io.kvasir.cli.option.Output;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.Backups;
import io.kvasir.client.KvasirClient;
import io.kvasir.model.Plural;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.v1.ItemDifference;
import io.kvasir.proto.v1.ItemDifference.Outcome;
import io.kvasir.proto.v1.RestoreItemsRequest;
import io.kvasir.proto.v1.RestoreItemsResponse;
import io.kvasir.proto.v1.RestoreSource;
import io.kvasir.runtime.json.Json;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The `restore items` command, which compares items with an earlier state and writes it back.
@Command(
        name = "items",
        description = {
            "Show how items differ from an earlier state, and with --apply write that back.",
            "An item that did not exist then is deleted. One that changes meanwhile is left"
                    + " alone, and the exit status is 3."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  kvasir restore items --table Users --at 15m id=ada",
            "  kvasir restore items --table Users --at 14:05 --keys keys.jsonl --apply"
        },
        mixinStandardHelpOptions = true)
public final class RestoreItemsCommand implements Callable<Integer> {
    private static final int KEYS_PER_REQUEST = 100;

    private final Screen screen;

    @Mixin private Connection connection;
    @Mixin private Output output;

    @Option(
            names = "--table",
            required = true,
            paramLabel = "TABLE",
            description = "The live table.")
    private String table;

    @Option(
            names = "--at",
            paramLabel = "TIME",
            description = "The earlier time: " + TimeText.FORMS + ".")
    private @Nullable String at;

    @Option(
            names = "--backup",
            paramLabel = "BACKUP",
            description = "Compare with a backup instead. " + BackupNames.FORMS)
    private @Nullable String backup;

    @Parameters(
            paramLabel = "KEY",
            description =
                    "One key as for `item get`, or several as JSON objects. A partition key alone"
                            + " selects all its items.")
    private List<String> words = new ArrayList<>();

    @Option(
            names = "--keys",
            paramLabel = "FILE",
            description = "A file with one key or item per line, as JSON; - for standard input.")
    private @Nullable String file;

    @Option(names = "--apply", description = "Write the earlier state back.")
    private boolean apply;

    private final Map<Outcome, Integer> outcomes = new EnumMap<>(Outcome.class);

    public RestoreItemsCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() throws IOException {
        if ((at == null) == (backup == null)) {
            throw new InvalidArgumentException("pass either --at or --backup");
        }
        RestoreSource.Builder source = RestoreSource.newBuilder();
        TimeText.parse(at).ifPresent(source::setTimeMs);
        try (KvasirClient client = connection.open()) {
            List<Item> keys = keys(client.describeTable(table).keySchema());
            if (backup != null) {
                source.setBackupId(BackupNames.id(client.backups(), backup, table));
            }
            compare(client.backups(), source.build(), keys);
        }
        if (outcomes.containsKey(Outcome.UNKNOWN)) {
            return 4;
        }
        if (outcomes.containsKey(Outcome.REJECTED)) {
            return 1;
        }
        return outcomes.containsKey(Outcome.CONFLICT) ? 3 : 0;
    }

    private List<Item> keys(KeySchema schema) throws IOException {
        KeyText text = new KeyText(schema, screen);
        List<Item> keys = new ArrayList<>();
        if (words.stream().allMatch(word -> word.stripLeading().startsWith("{"))) {
            words.forEach(word -> keys.add(key(schema, word, word)));
        } else if (words.size() == 1 || schema.sortKey().isEmpty()) {
            words.forEach(word ->
                    keys.add(Item.of(schema.partitionKey().name(), text.partitionKey(word))));
        } else {
            keys.add(text.key(words));
        }
        List<String> lines =
                file == null
                        ? List.of()
                        : TextInput.read(file).replaceFirst("^\uFEFF", "").lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            if (!lines.get(i).isBlank()) {
                keys.add(key(schema, lines.get(i), "line " + (i + 1) + " of " + file));
            }
        }
        if (keys.isEmpty()) {
            throw new InvalidArgumentException("pass a key, or a file of keys with --keys");
        }
        return keys.stream().distinct().toList();
    }

    /// A misspelled sort key must not select the whole item collection.
    private static Item key(KeySchema schema, String json, String origin) {
        try {
            Item item = JsonItems.read(json, JsonFormat.AUTO);
            LinkedHashMap<String, AttributeValue> key = new LinkedHashMap<>();
            for (KeyAttribute attribute :
                    Stream.concat(Stream.of(schema.partitionKey()), schema.sortKey().stream())
                            .toList()) {
                AttributeValue value = item.get(attribute.name());
                if (value != null) {
                    key.put(attribute.name(), value);
                } else if (key.isEmpty() || item.attributes().size() > 1) {
                    throw new InvalidArgumentException(
                            "the key attribute " + attribute.name() + " is missing");
                }
            }
            return new Item(key);
        } catch (InvalidArgumentException e) {
            throw new InvalidArgumentException(origin + ": " + e.getMessage());
        }
    }

    private void compare(Backups backups, RestoreSource source, List<Item> keys) {
        long unchanged = 0;
        long timeMs = 0;
        RestoreItemsRequest.Builder request =
                RestoreItemsRequest.newBuilder()
                        .setTable(table)
                        .setSource(source)
                        .setApply(apply)
                        .setPaged(true);
        for (List<Item> some : Lists.partition(keys, KEYS_PER_REQUEST)) {
            request.clearKeys().clearExclusiveStartKey();
            some.forEach(key -> request.addKeys(ItemCodec.toWire(key)));
            RestoreItemsResponse response;
            do {
                response = backups.restoreItems(request.build());
                response.getDifferencesList().forEach(this::report);
                unchanged += response.getUnchanged();
                timeMs = response.getTimeMs();
                request.setExclusiveStartKey(response.getLastEvaluatedKey());
                if (at != null) {
                    // All requests must compare with the same time, also for `latest`.
                    request.getSourceBuilder().setTimeMs(timeMs);
                }
            } while (response.hasLastEvaluatedKey());
        }
        long differing = outcomes.values().stream().mapToLong(count -> count).sum();
        if (unchanged + differing == 0) {
            screen.warn("no item has these keys, neither then nor now");
        }
        String time = TimeText.shown(timeMs);
        String next =
                apply
                        ? "; " + outcomes.getOrDefault(Outcome.APPLIED, 0) + " restored"
                        : "; restore them with "
                                + (at == null ? "" : "--at " + time + " ")
                                + "--apply";
        screen.err()
                .println(
                        "compared with "
                                + time
                                + ": "
                                + Plural.of(unchanged, "item")
                                + " unchanged, "
                                + differing
                                + " different"
                                + (differing == 0 ? "" : next));
    }

    private void report(ItemDifference difference) {
        outcomes.merge(difference.getOutcome(), 1, Integer::sum);
        if (output.isJson()) {
            screen.out().println(json(difference).text());
        } else {
            print(difference);
        }
    }

    private void print(ItemDifference difference) {
        PrintStream out = screen.escapingControls().out();
        Item key = ItemCodec.fromWire(difference.getKey());
        Item then = ItemCodec.fromWire(difference.getArchived());
        Item now = ItemCodec.fromWire(difference.getLive());
        String change =
                !difference.hasLive()
                        ? "deleted"
                        : difference.hasArchived() ? "changed" : "created";
        String outcome =
                switch (difference.getOutcome()) {
                    case NOT_APPLIED -> "";
                    case APPLIED -> difference.hasArchived() ? ": restored" : ": deleted";
                    case CONFLICT -> ": left alone, because it has just changed again";
                    case REJECTED -> ": rejected: " + difference.getError();
                    case UNKNOWN, UNRECOGNIZED ->
                            ": may have been restored: " + difference.getError();
                };
        out.println(JsonItems.write(key, JsonFormat.PLAIN) + " was " + change + " since" + outcome);
        Set<String> names = new TreeSet<>(then.attributes().keySet());
        names.addAll(now.attributes().keySet());
        for (String name : names) {
            if (key.get(name) == null && !Objects.equals(then.get(name), now.get(name))) {
                out.println(
                        "  "
                                + name
                                + ": then "
                                + shown(then.get(name))
                                + ", now "
                                + shown(now.get(name)));
            }
        }
    }

    private static String shown(@Nullable AttributeValue value) {
        return value == null
                ? "absent"
                : JsonItems.written(json -> JsonItems.writeValue(json, value, JsonFormat.PLAIN));
    }

    private Json json(ItemDifference difference) {
        return Json.object()
                .put("key", output.json(difference.getKey()))
                .putIf(difference.hasArchived(), "archived", output.json(difference.getArchived()))
                .putIf(difference.hasLive(), "live", output.json(difference.getLive()))
                .put("outcome", difference.getOutcome())
                .putUnlessEmpty("error", difference.getError());
    }
}
