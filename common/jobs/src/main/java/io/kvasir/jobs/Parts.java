package io.kvasir.jobs;

import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/// The jobs among which a parent job divides its work. Each part has its own lease and checkpoints,
/// so any router can run it. The parent polls them, and deletes them once it has their results.
///
/// A part's id is its parent's kind and id, a round and its number. Ids contain no other spaces.
///
/// @param <S> the state of a part
public record Parts<S extends Message>(Jobs jobs, String kind, Parser<S> parser) {
    /// Bounds what a parent reads in each poll.
    public static final int COUNT_MAX = 64;

    private static final long POLL_MILLIS_MIN = 50;
    private static final long POLL_MILLIS_MAX = 3_000;

    /// The parts of one round, in order.
    ///
    /// @param failure the reason of a part that has failed for good; otherwise empty
    /// @param error the reason why a part is being retried; otherwise empty
    public record Status<S>(
            List<S> states, boolean isComplete, String failure, String error, Duration poll) {
        /// The parent's result while it waits. A part's error becomes a failed attempt of the
        /// parent, which therefore shows it.
        public JobResult again() {
            if (!error.isEmpty()) {
                throw new RequestFailedException(ErrorCode.UNAVAILABLE, error);
            }
            return JobResult.again(poll);
        }

        public long sum(ToLongFunction<S> figure) {
            return states.stream().mapToLong(figure).sum();
        }
    }

    /// Creates the parts that are missing, and deletes those of other rounds.
    ///
    /// @param round names the work. Parts of the same round must be interchangeable, because a
    ///   parent that has lost its lease can still create them.
    /// @param initial the first state of each part
    public Status<S> advance(Lease parent, String round, List<S> initial) {
        Map<String, Job> others = new TreeMap<>();
        jobs.list(kind, prefix(parent.job())).forEach(job -> others.put(job.id(), job));
        List<S> states = new ArrayList<>();
        List<Job> found = new ArrayList<>();
        for (S first : initial) {
            String id = prefix(parent.job()) + round + " " + states.size() + "/" + initial.size();
            Job part = others.remove(id);
            if (part == null) {
                parent.check();
                jobs.create(kind, id, first);
            } else {
                found.add(part);
            }
            states.add(part == null ? first : part.state(parser));
        }
        others.keySet()
                .forEach(id -> {
                    parent.check();
                    jobs.delete(kind, id);
                });
        long ageMs =
                found.isEmpty()
                        ? 0
                        : Duration.between(found.getFirst().created(), jobs.now()).toMillis();
        return new Status<>(
                states,
                found.stream().filter(job -> job.status() == Job.Status.SUCCEEDED).count()
                        == initial.size(),
                firstError(found, Job.Status.FAILED),
                firstError(found, Job.Status.RUNNING),
                Duration.ofMillis(Math.clamp(ageMs / 8, POLL_MILLIS_MIN, POLL_MILLIS_MAX)));
    }

    private static String firstError(List<Job> parts, Job.Status status) {
        return parts.stream()
                .filter(job -> job.status() == status)
                .map(Job::error)
                .filter(error -> !error.isEmpty())
                .findFirst()
                .orElse("");
    }

    /// Deletes a parent's parts, and returns whether a router was running one. That router stops
    /// within [Lease#DURATION].
    public boolean delete(Lease parent) {
        List<Job> parts = jobs.list(kind, prefix(parent.job()));
        for (Job part : parts) {
            parent.check();
            jobs.delete(kind, part.id());
        }
        return parts.stream().anyMatch(part -> !part.stored().getLease().isEmpty());
    }

    /// Deletes the parts whose parents have ended without doing so. The kinds of parts end in
    /// `-part`.
    public static void deleteOrphans(Jobs jobs, Collection<String> kinds) {
        for (Job part :
                kinds.stream()
                        .filter(kind -> kind.endsWith("-part"))
                        .flatMap(kind -> jobs.list(kind, "").stream())
                        .toList()) {
            String[] parent = part.id().split(" ", 3);
            if (jobs.get(parent[0], parent[1])
                    .filter(job -> job.status() == Job.Status.RUNNING)
                    .isEmpty()) {
                jobs.delete(part.kind(), part.id());
            }
        }
    }

    private static String prefix(Job parent) {
        return parent.kind() + " " + parent.id() + " ";
    }
}
