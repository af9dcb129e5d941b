package io.kvasir.jobs;

import com.google.common.collect.Maps;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// A job store in memory, for simulations.
public final class MemoryJobStore implements JobStore {
    private final SortedMap<String, Job> jobs = new TreeMap<>();

    @Override
    public synchronized Optional<Job> get(String kind, String id) {
        return Optional.ofNullable(jobs.get(key(kind, id)));
    }

    @Override
    public synchronized List<Job> list(String kind, String idPrefix) {
        return jobs.values().stream()
                .filter(job -> job.kind().equals(kind) && job.id().startsWith(idPrefix))
                .toList();
    }

    @Override
    public synchronized Map<Job.Key, Job> upcoming(Instant now) {
        return Maps.uniqueIndex(running(), Job::key);
    }

    @Override
    public synchronized List<Job> running() {
        return jobs.values().stream().filter(job -> job.status() == Job.Status.RUNNING).toList();
    }

    @Override
    public synchronized boolean put(Job job, String revision) {
        String current =
                get(job.kind(), job.id()).map(old -> old.stored().getRevision()).orElse("");
        if (!current.equals(revision)) {
            return false;
        }
        jobs.put(key(job.kind(), job.id()), job);
        return true;
    }

    @Override
    public synchronized boolean delete(Job job) {
        return jobs.remove(key(job.kind(), job.id()), job);
    }

    private static String key(String kind, String id) {
        return kind + " " + id;
    }
}
