package io.kvasir.archive.store;

import io.kvasir.model.Bytes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;

/// An object store in memory, for simulations.
public final class MemoryObjectStore implements ObjectStore {
    private final SortedMap<String, Bytes> objects = new ConcurrentSkipListMap<>();

    @Override
    public void put(String key, byte[] content) {
        objects.put(ObjectKeys.check(key), Bytes.copyOf(content));
    }

    @Override
    public InputStream open(String key) throws IOException {
        Bytes stored = objects.get(ObjectKeys.check(key));
        if (stored == null) {
            throw ObjectKeys.missing(key);
        }
        return new ByteArrayInputStream(stored.array());
    }

    @Override
    public List<Entry> list(String prefix) {
        return objects.tailMap(ObjectKeys.checkPrefix(prefix)).entrySet().stream()
                .map(object ->
                        new Entry(
                                object.getKey(),
                                object.getValue().length(),
                                Integer.toHexString(object.getValue().hashCode())))
                .takeWhile(entry -> entry.key().startsWith(prefix))
                .toList();
    }

    @Override
    public void delete(String key) {
        objects.remove(ObjectKeys.check(key));
    }
}
