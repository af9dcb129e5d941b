package io.kvasir.chaos.simulation.transaction;

import io.kvasir.archive.store.ObjectStore;
import io.kvasir.node.partition.log.Entry;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.function.BooleanSupplier;

/// An object store whose calls are slow and can fail, before or after they take effect.
record FailingObjectStore(ObjectStore objects, Runnable delay, BooleanSupplier fails)
        implements ObjectStore {
    @Override
    public void put(String key, byte[] content) throws IOException {
        travel();
        objects.put(key, content);
        travel();
    }

    @Override
    public InputStream open(String key) throws IOException {
        travel();
        return objects.open(key);
    }

    @Override
    public List<Entry> list(String prefix) throws IOException {
        travel();
        return objects.list(prefix);
    }

    @Override
    public void delete(String key) throws IOException {
        travel();
        objects.delete(key);
        travel();
    }

    private void travel() throws IOException {
        delay.run();
        if (fails.getAsBoolean()) {
            throw new IOException("the object store failed");
        }
    }
}
