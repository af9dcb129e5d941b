package io.kvasir.jobs.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import com.google.protobuf.Message;
import io.kvasir.jobs.Job;
import io.kvasir.jobs.Jobs;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/// The jobs of all exports, all imports or all bulk operations. A job's id starts with the hash of
/// its client token, so concurrent retries create one job.
public final class TransferRecords {
    private static final Duration TOKEN_LIFETIME = Duration.ofHours(8);
    private static final Duration RETENTION = Duration.ofDays(90);
    private static final Duration RETENTION_MIN = Duration.ofMinutes(10);
    private static final int RUNNING_MAX = 50;
    private static final int DELETIONS_MAX = 10;

    private final Jobs jobs;
    private final String kind;
    private final List<String> kinds;
    private final int keptMax;

    public record New(String kind, Message state) {}

    /// @param kinds the first names them all in messages
    TransferRecords(Jobs jobs, List<String> kinds) {
        this(jobs, kinds, Integer.MAX_VALUE);
    }

    /// @param keptMax the number of jobs beyond which the oldest are deleted early
    public TransferRecords(Jobs jobs, List<String> kinds, int keptMax) {
        this.keptMax = keptMax;
        this.jobs = jobs;
        this.kind = kinds.getFirst();
        this.kinds = kinds;
    }

    private List<Job> list(String idPrefix) {
        return kinds.stream().flatMap(each -> jobs.list(each, idPrefix).stream()).toList();
    }

    /// The id in ARNs and object keys, in DynamoDB's form. It sorts by start time.
    public static String publicId(Job job) {
        return String.format(Locale.ROOT, "%014d-%.8s", job.created().toEpochMilli(), job.id());
    }

    public static boolean isPublicId(String text) {
        return text.matches("[0-9]{14}-[0-9a-f]{8}");
    }

    public Optional<Job> find(String publicId) {
        return isPublicId(publicId)
                ? list(publicId.substring(publicId.indexOf('-') + 1)).stream()
                        .filter(job -> publicId(job).equals(publicId))
                        .findFirst()
                : Optional.empty();
    }

    public List<Job> newestFirst() {
        return list("").stream()
                .sorted(Comparator.comparing(TransferRecords::publicId).reversed())
                .toList();
    }

    /// Returns the job of a token, and creates it if the token is new or has expired.
    ///
    /// @param isSame whether a job has the caller's parameters
    /// @param state the initial state, given the job's id
    public Job start(String token, Predicate<Job> isSame, Function<String, New> state) {
        String prefix = Hashing.sha256().hashString(token, UTF_8).toString().substring(0, 24) + "-";
        Optional<Job> last = list(prefix).stream().max(Comparator.comparing(Job::created));
        Job job =
                last.filter(old -> !hasEnded(old, TOKEN_LIFETIME))
                        .orElseGet(() ->
                                create(
                                        prefix
                                                + last.map(old -> old.created().getEpochSecond())
                                                        .orElse(0L),
                                        state));
        if (!isSame.test(job)) {
            throw new RequestFailedException(
                    ErrorCode.TOKEN_MISMATCH,
                    "The ClientToken was used with other parameters, for "
                            + kind
                            + " "
                            + publicId(job));
        }
        return job;
    }

    private Job create(String id, Function<String, New> state) {
        List<Job> all = list("");
        if (all.stream().filter(job -> job.status() == Job.Status.RUNNING).count() >= RUNNING_MAX) {
            throw new RequestFailedException(
                    ErrorCode.LIMIT_EXCEEDED,
                    RUNNING_MAX + " " + kind + "s are in progress, which is the limit");
        }
        all.stream()
                .filter(job -> hasEnded(job, all.size() < keptMax ? RETENTION : RETENTION_MIN))
                .sorted(Comparator.comparing(Job::updated))
                .limit(DELETIONS_MAX)
                .forEach(job -> jobs.delete(job.kind(), job.id()));
        New created = state.apply(id);
        jobs.create(created.kind(), id, created.state());
        try {
            return jobs.get(created.kind(), id).orElseThrow();
        } catch (RequestFailedException e) {
            throw new RequestFailedException(
                    ErrorCode.OUTCOME_UNKNOWN,
                    "the "
                            + kind
                            + " has started, but cannot be described; retry with the same ClientToken");
        }
    }

    private boolean hasEnded(Job job, Duration ago) {
        return job.status() != Job.Status.RUNNING && job.updated().plus(ago).isBefore(jobs.now());
    }
}
