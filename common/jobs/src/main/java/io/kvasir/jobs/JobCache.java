package io.kvasir.jobs;

import com.google.protobuf.ByteString;
import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyHashes;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.proto.v1.ListChangedResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// A router's copy of the upcoming jobs. Like the caches of items, it polls for the hashes of
/// changed keys, so a job is read again only after it was written. Thread-safe.
final class JobCache {
    /// Later jobs are left out, which keeps the results of finished work out of memory.
    private static final Duration HORIZON = Duration.ofHours(3);

    private static final Duration RELOAD_PERIOD = Duration.ofHours(1);

    /// Reading one job by its key costs about as much as scanning so many.
    private static final int SCANNED_PER_GET = 20;

    /// The strongly consistent reads of the job table.
    interface Source {
        ListChangedResponse changedSince(ByteString position);

        List<Job> dueBy(Instant time);

        Optional<Job> get(String kind, String id);
    }

    private final Source source;
    private final Map<Long, Job.Key> keysByHash = new ConcurrentHashMap<>();
    private final Set<Long> kindHashes = ConcurrentHashMap.newKeySet();
    private volatile KeyspaceId keyspace = KeyspaceId.ofCounter(1);
    private Map<Job.Key, Job> jobs = Map.of();
    private ByteString position = ByteString.EMPTY;
    private Instant loaded = Instant.EPOCH;

    JobCache(Source source) {
        this.source = source;
    }

    /// Remembers the hash of a job's key. A poll reports only hashes, so the change of a job whose
    /// hash is unknown can be found only by scanning the whole table.
    void expect(Job.Key key) {
        Bytes global = GlobalKey.of(keyspace, Bytes.utf8(key.kind()), Bytes.utf8(key.id()));
        keysByHash.put(KeyHashes.item(global, 0), key);
        kindHashes.add(KeyHashes.collection(global, 0));
    }

    /// See [JobStore#upcoming].
    synchronized Map<Job.Key, Job> refreshed(Instant now) {
        ListChangedResponse changes = source.changedSince(position);
        Set<Long> changed = new LinkedHashSet<>(changes.getHashesList());
        changed.removeAll(kindHashes);
        if (changes.hasReset()) {
            keyspace = new KeyspaceId(changes.getReset().getKeyspace());
        }
        if (changes.hasReset()
                || !keysByHash.keySet().containsAll(changed)
                || changed.size() > 2 + jobs.size() / SCANNED_PER_GET
                || Duration.between(loaded, now).abs().compareTo(RELOAD_PERIOD) > 0) {
            load(now);
        } else if (!changed.isEmpty()) {
            reread(changed, now);
        }
        position = changes.getPosition();
        return jobs;
    }

    private void load(Instant now) {
        Map<Job.Key, Job> all = new LinkedHashMap<>();
        // Notes are never due, but change often.
        List<Job.Key> notes =
                keysByHash.values().stream()
                        .filter(key -> key.kind().equals(Jobs.NOTE_KIND))
                        .toList();
        keysByHash.clear();
        notes.forEach(this::expect);
        source.dueBy(now.plus(HORIZON)).forEach(job -> all.put(job.key(), job));
        all.keySet().forEach(this::expect);
        jobs = Collections.unmodifiableMap(all);
        loaded = now;
    }

    private void reread(Set<Long> hashes, Instant now) {
        Map<Job.Key, Job> all = new LinkedHashMap<>(jobs);
        for (long hash : hashes) {
            Job.Key key = Objects.requireNonNull(keysByHash.get(hash));
            source.get(key.kind(), key.id())
                    .filter(job -> job.isDueAt(now.plus(HORIZON)))
                    .ifPresentOrElse(job -> all.put(key, job), () -> all.remove(key));
        }
        jobs = Collections.unmodifiableMap(all);
    }
}
