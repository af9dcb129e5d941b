package io.kvasir.archive.store;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;

/// The test of `kvasir backup setup`, which tries each behaviour of a store that archives rely on.
/// One router writes the *probe*, an object that all must see. Then each works with one of its own.
///
/// @param directory such as `maps/CLUSTER/`, whose readers ignore other names than theirs
/// @param revision that of the setup which is tested
public record StoreProbe(ObjectStore store, String directory, String revision) {
    /// The size of the largest data objects. A proxy before the store may allow less.
    private static final int PROBE_BYTES = 4608 << 10;

    /// Some stores accept only one write per second to a key.
    private static final Duration REWRITE_PAUSE = Duration.ofMillis(1100);

    private static final int PAGE_KEYS = 1000;
    private static final byte[] FIRST = {1};
    private static final byte[] SECOND = {2, 2};

    private String key() {
        return directory + "probe-" + revision;
    }

    public void write() throws IOException {
        try {
            store.put(key(), new byte[PROBE_BYTES]);
        } catch (IOException e) {
            // If this fails too, the size is not the cause.
            store.put(key(), FIRST);
            delete();
            throw new IOException(
                    store + " accepted a small object, but none of 4.5 MB: " + e.getMessage(), e);
        }
    }

    public void delete() throws IOException {
        store.delete(key());
    }

    /// @return false if the store lacks the probe; nothing was written to it then
    /// @throws IOException if the store fails, or behaves otherwise than archives need
    public boolean test() throws IOException {
        if (!isListed(key())) {
            return false;
        }
        String own = key() + "-" + UUID.randomUUID();
        require(isMissing(own), "returns an object that was never written");
        store.put(own, FIRST);
        try {
            testReads(own);
        } finally {
            store.delete(own);
        }
        require(isMissing(own) && !isListed(own), "still has an object after its deletion");
        // A job that is retried repeats its deletions.
        store.delete(own);
        return true;
    }

    private void testReads(String own) throws IOException {
        require(holds(own, FIRST), "does not return an object as it was just written");
        require(isListed(own), "does not list an object that was just written");
        rewrite(own, SECOND);
        require(holds(own, SECOND), "does not return the new content of a replaced object");
        // With the probe there are two objects, so this listing has a second page.
        require(store.firstKeys(directory, 1).size() == 1, "does not list a directory in pages");
        List<String> later = store.keysAfter(directory, key(), PAGE_KEYS);
        require(
                later.contains(own) && later.equals(later.stream().sorted().toList()),
                "does not list the keys after a given one, in their order");
        int start = directory.lastIndexOf('/', directory.length() - 2) + 1;
        require(
                store.directories(directory.substring(0, start))
                        .contains(directory.substring(start, directory.length() - 1)),
                "does not list directories, as with the delimiter /");
    }

    private void rewrite(String key, byte[] content) throws IOException {
        try {
            store.put(key, content);
        } catch (IOException e) {
            try {
                Thread.sleep(REWRITE_PAUSE);
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException(e.getMessage());
            }
            store.put(key, content);
        }
    }

    private boolean holds(String key, byte[] content) throws IOException {
        try {
            return Arrays.equals(store.get(key, PROBE_BYTES), content);
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    private boolean isMissing(String key) throws IOException {
        try {
            store.open(key).close();
            return false;
        } catch (NoSuchFileException e) {
            return true;
        }
    }

    private boolean isListed(String key) throws IOException {
        List<String> keys = store.list(directory).stream().map(ObjectStore.Entry::key).toList();
        require(
                keys.stream().allMatch(each -> each.startsWith(directory)),
                "ignores the prefix of a listing");
        return keys.contains(key);
    }

    private void require(boolean holds, String fault) throws IOException {
        if (!holds) {
            throw new IOException(store + " " + fault);
        }
    }
}
