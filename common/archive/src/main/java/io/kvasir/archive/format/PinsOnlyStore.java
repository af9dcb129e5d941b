package io.kvasir.archive.format;

import io.kvasir.archive.store.ObjectStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.util.List;

/// The archive of another cluster, as a copy of that cluster uses it. It deletes nothing, and
/// writes only the expiring pins that keep the other cluster from deleting what a restore reads.
public record PinsOnlyStore(ObjectStore store) implements ObjectStore {
    public static final String REASON =
            "this cluster is a copy, and only reads its original's archive; run `kvasir backup forget`, and set up backups in another location";

    @Override
    public void put(String key, byte[] content) throws IOException {
        if (!TableArchive.isPin(key)) {
            throw new AccessDeniedException(key, null, REASON);
        }
        store.put(key, content);
    }

    @Override
    public void delete(String key) throws IOException {
        throw new AccessDeniedException(key, null, REASON);
    }

    @Override
    public InputStream open(String key) throws IOException {
        return store.open(key);
    }

    @Override
    public byte[] get(String key, int bytesMax) throws IOException {
        return store.get(key, bytesMax);
    }

    @Override
    public List<Entry> list(String prefix) throws IOException {
        return store.list(prefix);
    }

    @Override
    public List<String> firstKeys(String directory, int limit) throws IOException {
        return store.firstKeys(directory, limit);
    }

    @Override
    public List<String> keysAfter(String directory, String after, int limit) throws IOException {
        return store.keysAfter(directory, after, limit);
    }

    @Override
    public List<String> directories(String prefix) throws IOException {
        return store.directories(prefix);
    }

    @Override
    public String toString() {
        return store.toString();
    }
}
