package io.kvasir.jobs.backup;

import io.kvasir.archive.store.MemoryObjectStore;
import io.kvasir.archive.store.ObjectStore;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// A store in memory that counts the requests that S3 would need. For one thread.
final class CountedBucket implements ObjectStore {
    private static final int NAMES_PER_REQUEST = 1000;

    final Map<String, Integer> writesByKey = new HashMap<>();
    int requests;

    private final MemoryObjectStore objects = new MemoryObjectStore();

    void resetCounts() {
        requests = 0;
        writesByKey.clear();
    }

    @Override
    public void put(String key, byte[] content) {
        requests++;
        writesByKey.merge(key, 1, Integer::sum);
        objects.put(key, content);
    }

    @Override
    public InputStream open(String key) throws IOException {
        requests++;
        return objects.open(key);
    }

    @Override
    public List<Entry> list(String prefix) {
        return listed(objects.list(prefix));
    }

    @Override
    public List<String> keysAfter(String directory, String after, int limit) throws IOException {
        return listed(objects.keysAfter(directory, after, limit));
    }

    @Override
    public void delete(String key) {
        requests++;
        objects.delete(key);
    }

    private <T> List<T> listed(List<T> names) {
        requests += Math.max(1, Math.ceilDiv(names.size(), NAMES_PER_REQUEST));
        return names;
    }
}
