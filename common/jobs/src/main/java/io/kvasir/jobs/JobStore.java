package io.kvasir.jobs;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Linearizable storage for jobs. Methods block, and throw `RequestFailedException` if the store is
/// unavailable; a write may then still take effect.
public interface JobStore {
    Optional<Job> get(String kind, String id);

    /// The jobs of a kind whose ids start with a prefix, ordered by id.
    List<Job> list(String kind, String idPrefix);

    /// The running jobs that are leased or due within two hours, and possibly later ones. Each is
    /// at least as recent as the call, but they are not of one moment.
    Map<Job.Key, Job> upcoming(Instant now);

    /// All running jobs, whenever they are due. It reads the whole store.
    List<Job> running();

    /// @param revision the expected revision of the stored job; empty if it must not exist
    /// @return false if the revision differs
    boolean put(Job job, String revision);

    /// @return false if the stored job is absent or has another revision
    boolean delete(Job job);
}
