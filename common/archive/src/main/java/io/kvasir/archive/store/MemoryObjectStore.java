package io.kvasir.archive.store;

import io.kvasir.model.Bytes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;

/// An object store in memory, for simulations.
public final class MemoryObjectStore implements ObjectStore {
    private record Stored(Entry entry, Bytes content) {}

    private final SortedMap<String, Stored> objects = new ConcurrentSkipListMap<>();
    private final InstantSource clock;

    public MemoryObjectStore() {
        this(InstantSource.fixed(Instant.EPOCH));
    }

    public MemoryObjectStore(InstantSource clock) {
        this.clock = clock;
    }

    @Override
    public void put(String key, byte[] content) {
        objects.put(
                ObjectKeys.check(key),
                new Stored(new Entry(key, content.length, clock.instant()), Bytes.copyOf(content)));
    }

    @Override
    public InputStream open(String key) throws IOException {
        Stored stored = objects.get(ObjectKeys.check(key));
        if (stored == null) {
            throw ObjectKeys.missing(key);
        }
        return new ByteArrayInputStream(stored.content.array());
    }

    @Override
    public List<Entry> list(String prefix) {
        return objects.tailMap(ObjectKeys.checkPrefix(prefix)).values().stream()
                .map(Stored::entry)
                .takeWhile(entry -> entry.key().startsWith(prefix))
                .toList();
    }

    @Override
    public void delete(String key) {
        objects.remove(ObjectKeys.check(key));
    }
}
