package io.kvasir.archive.format;

import com.google.common.hash.Hashing;
import io.kvasir.proto.internal.v1.IdleSpanList;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;

/// The version ranges in which tables had no change. One object holds them for all idle tables of a
/// cluster, in place of an empty log segment for each. A span states a fact that does not depend on
/// any other object, so spans from any writer can be combined.
public final class IdleSpans {
    static final String ROOT = "recovery/idle/";

    /// The writer, a sequence number and a random number.
    private static final Pattern NAME = Pattern.compile("[0-9a-f]{16}-[0-9a-f]{16}-[0-9a-f]{16}");

    private static final int HEX_DIGITS = 16;

    private final Map<Long, Span> byTable = new LinkedHashMap<>();

    /// The objects that were read, oldest first for each writer.
    private final List<String> objects = new ArrayList<>();

    public static IdleSpans fromWire(IdleSpanList list) {
        IdleSpans spans = new IdleSpans();
        spans.addAll(list);
        return spans;
    }

    /// Reads the spans of all clusters. Read them before a table's timeline, because a span is
    /// dropped once a segment covers it.
    public static IdleSpans read(BackupStore archive) {
        Map<String, IdleSpanList> cache = archive.idleSpans().asMap();
        return read(
                archive,
                "",
                _ -> {},
                name -> {
                    Optional<IdleSpanList> list =
                            Optional.ofNullable(cache.get(name)).or(() -> find(archive, name));
                    list.ifPresent(found -> cache.put(name, found));
                    return list;
                });
    }

    public static IdleSpans read(BackupStore archive, long writer) {
        return read(archive, BackupStore.hex(writer), _ -> {});
    }

    /// Reads the objects whose names start with a prefix. A corrupt one is skipped. That is safe:
    /// its tables then only appear to be archived up to an earlier version.
    static IdleSpans read(
            BackupStore archive, String prefix, Consumer<CorruptArchiveException> onCorruption) {
        return read(archive, prefix, onCorruption, name -> find(archive, name));
    }

    private static Optional<IdleSpanList> find(BackupStore archive, String name) {
        return archive.find(ROOT + name, IdleSpanList.parser());
    }

    private static IdleSpans read(
            BackupStore archive,
            String prefix,
            Consumer<CorruptArchiveException> onCorruption,
            Function<String, Optional<IdleSpanList>> reader) {
        IdleSpans spans = new IdleSpans();
        for (String name : archive.list(ROOT)) {
            if (name.startsWith(prefix) && NAME.matcher(name).matches()) {
                spans.objects.add(name);
                try {
                    reader.apply(name).ifPresent(spans::addAll);
                } catch (CorruptArchiveException e) {
                    onCorruption.accept(e);
                }
            }
        }
        return spans;
    }

    /// Returns the number of the object that follows those of one writer.
    public long nextSequence() {
        return objects.isEmpty()
                ? 0
                : HexFormat.fromHexDigitsToLong(
                                objects.getLast(), HEX_DIGITS + 1, 2 * HEX_DIGITS + 1)
                        + 1;
    }

    /// Stores the successor of a writer's spans. The previous object stays for concurrent readers.
    public void replaceWith(
            IdleSpans next, BackupStore archive, long writer, RandomGenerator random) {
        archive.put(
                ROOT
                        + String.join(
                                "-",
                                BackupStore.hex(writer),
                                BackupStore.hex(nextSequence()),
                                BackupStore.hex(random.nextLong())),
                next.toWire());
        objects.reversed().stream().skip(1).forEach(name -> archive.delete(ROOT + name));
    }

    /// Deletes the objects that were read.
    public void delete(BackupStore archive) {
        objects.forEach(name -> archive.delete(ROOT + name));
    }

    public boolean isEmpty() {
        return byTable.isEmpty();
    }

    public Optional<Span> of(String tableId) {
        return Optional.ofNullable(byTable.get(hash(tableId)));
    }

    /// Returns the highest version at which a table is known to be as it was at `version`.
    public long reach(String tableId, long version) {
        return of(tableId)
                .filter(span -> span.from() <= version && version < span.to())
                .map(Span::to)
                .orElse(version);
    }

    /// Of a table's spans, the one that ends last is kept.
    public void add(String tableId, long after, long to) {
        add(hash(tableId), after, to);
    }

    private void add(long table, long after, long to) {
        byTable.merge(
                table,
                new Span(Span.Kind.LOG, after, to),
                BinaryOperator.maxBy(Comparator.comparingLong(Span::to)));
    }

    private void addAll(IdleSpanList list) {
        for (int i = 0; i < list.getTablesCount(); i++) {
            add(list.getTables(i), list.getAfter(i), list.getTo(i));
        }
    }

    public IdleSpanList toWire() {
        IdleSpanList.Builder list = IdleSpanList.newBuilder();
        byTable.forEach(
                (table, span) -> list.addTables(table).addAfter(span.from()).addTo(span.to()));
        return list.build();
    }

    private static long hash(String tableId) {
        return Hashing.sha256().hashString(tableId, StandardCharsets.UTF_8).asLong();
    }
}
