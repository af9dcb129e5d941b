package io.kvasir.jobs;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.internal.v1.StoredJob;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/// A snapshot of a resumable unit of background work, identified by its kind and id.
public record Job(StoredJob stored) {
    /// Leaves space for the other fields in one item.
    public static final int STATE_BYTES_MAX = 350 * 1024;

    private static final String CODE_END = ": ";

    /// The identity of a job.
    public record Key(String kind, String id) {}

    public enum Status {
        RUNNING,
        SUCCEEDED,
        FAILED
    }

    public Job {
        if (stored.getState().size() > STATE_BYTES_MAX) {
            throw new InvalidArgumentException(
                    "the state of job %s %s has %d bytes; the limit is %d"
                            .formatted(
                                    stored.getKind(),
                                    stored.getId(),
                                    stored.getState().size(),
                                    STATE_BYTES_MAX));
        }
    }

    static Job revised(StoredJob.Builder job) {
        return new Job(job.setRevision(UUID.randomUUID().toString()).build());
    }

    public String kind() {
        return stored.getKind();
    }

    public String id() {
        return stored.getId();
    }

    public Key key() {
        return new Key(kind(), id());
    }

    /// Whether its handler waits under a [SharedLease].
    public boolean isIdle() {
        return !stored.getSharedLease().isEmpty();
    }

    public Status status() {
        if (stored.hasDueMillis()) {
            return Status.RUNNING;
        }
        return stored.getFailed() ? Status.FAILED : Status.SUCCEEDED;
    }

    public <S> S state(Parser<S> parser) {
        try {
            return parser.parseFrom(stored.getState());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("the state of job " + this + " is corrupt", e);
        }
    }

    public Instant created() {
        return Instant.ofEpochMilli(stored.getCreatedMillis());
    }

    /// The time of the last checkpoint, or of the job's end.
    public Instant updated() {
        return Instant.ofEpochMilli(stored.getUpdatedMillis());
    }

    /// The reason why the job or its last attempt failed; otherwise empty.
    public String error() {
        return stored.getError();
    }

    /// The code of [#error], for the kinds of jobs that store theirs as `CODE: MESSAGE`.
    public String errorCode() {
        return error().split(CODE_END, 2)[0];
    }

    /// The rest of an error that has an [#errorCode].
    public String errorMessage() {
        return List.of(error().split(CODE_END, 2)).getLast();
    }

    public long done() {
        return stored.getDone();
    }

    /// The expected final value of [#done]; 0 if it is unknown.
    public long total() {
        return stored.getTotal();
    }

    /// An estimate from the rate of the latest attempt; empty unless the job is making progress.
    public Optional<Duration> timeLeft() {
        if (status() != Status.RUNNING
                || !error().isEmpty()
                || total() == 0
                || stored.getDonePerSecond() <= 0) {
            return Optional.empty();
        }
        return Optional.of(
                Duration.ofSeconds(
                        (long)
                                Math.ceil(
                                        Math.max(0, total() - done())
                                                / stored.getDonePerSecond())));
    }

    public boolean isDueAt(Instant now) {
        return stored.hasDueMillis() && stored.getDueMillis() <= now.toEpochMilli();
    }

    @Override
    public String toString() {
        return kind() + " " + id();
    }
}
