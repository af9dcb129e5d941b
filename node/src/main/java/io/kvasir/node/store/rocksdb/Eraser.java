package io.kvasir.node.store.rocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kvasir.files.DurableFiles;
import io.kvasir.model.partition.PartitionId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The schedule that removes deleted and overwritten records from RocksDB's files. Blocks on disk
/// I/O; single-threaded.
///
/// RocksDB drops a record only when a compaction merges it with its successor, and an idle store
/// has no compactions. Its own time limits do not close that gap: `ttl` never compacts a store's
/// last non-empty level, which is level 0 in a small one, and `periodic_compaction_seconds` also
/// rewrites files in which nothing has changed.
///
/// So once per period, a *round* erases each store in turn. Whatever was deleted before a round
/// began is gone when it ends. A store without writes since the last round costs no I/O.
///
/// A file records when the round began, and the lowest partition that it has not erased, so that
/// restarts neither postpone a round nor repeat it. The order of ids also covers splits: a child
/// shares its parent's files, and has the higher id.
public final class Eraser {
    private static final Logger LOG = LoggerFactory.getLogger(Eraser.class);
    private static final long FINISHED = Long.MAX_VALUE;

    /// @param next the lowest partition that may still need erasing
    private record Round(Instant begun, long next) {}

    private final Path file;
    private final Duration period;
    private final Supplier<List<PartitionId>> partitions;
    private final Predicate<PartitionId> erase;

    /// The partitions above `round.next` that this round has erased.
    private final Set<PartitionId> erased = new HashSet<>();

    private Round round;

    /// @param firstRound when the first round begins, if there has been none; within a period
    /// @param partitions lists the stores in ascending order
    /// @param erase returns false if the store must be tried again later
    public Eraser(
            Path file,
            Duration period,
            Instant firstRound,
            Supplier<List<PartitionId>> partitions,
            Predicate<PartitionId> erase) {
        this.file = file;
        this.period = period;
        this.partitions = partitions;
        this.erase = erase;
        Optional<Round> stored = read(file);
        round = stored.orElse(new Round(firstRound.minus(period), FINISHED));
        if (stored.isEmpty()) {
            save(round);
        }
    }

    /// Begins a round if one is due, and tries each store that the round has not erased.
    public void run(Instant now) {
        // A round in the future means that the clock has gone back.
        if (now.isBefore(round.begun) || !now.isBefore(round.begun.plus(period))) {
            if (round.next != FINISHED) {
                LOG.warn(
                        "deleted data is overdue for erasure, from partition {} on; check the free disk space",
                        round.next);
            }
            erased.clear();
            save(new Round(now, 0));
        }
        long firstFailed = FINISHED;
        for (var next = pending(round.next);
                next.isPresent();
                next = pending(next.get().value() + 1)) {
            PartitionId partition = next.get();
            if (erase.test(partition)) {
                erased.add(partition);
            } else {
                firstFailed = Math.min(firstFailed, partition.value());
            }
            advance(Math.min(firstFailed, partition.value() + 1));
        }
        advance(firstFailed);
    }

    private Optional<PartitionId> pending(long from) {
        return from == FINISHED
                ? Optional.empty()
                : partitions.get().stream()
                        .filter(each -> each.value() >= from && !erased.contains(each))
                        .findFirst();
    }

    private void advance(long next) {
        if (next != round.next) {
            save(new Round(round.begun, next));
        }
    }

    private void save(Round changed) {
        round = changed;
        try {
            DurableFiles.replace(
                    file,
                    ByteBuffer.wrap(
                            (changed.begun.toEpochMilli() + " " + changed.next + "\n")
                                    .getBytes(UTF_8)));
        } catch (IOException e) {
            LOG.warn("cannot write {}; a restart may repeat some compactions", file, e);
        }
    }

    /// An unreadable record makes a round due.
    private static Optional<Round> read(Path file) {
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        try {
            String[] fields = Files.readString(file).strip().split(" ", -1);
            return Optional.of(
                    new Round(
                            Instant.ofEpochMilli(Long.parseLong(fields[0])),
                            Long.parseLong(fields[fields.length - 1])));
        } catch (IOException | NumberFormatException e) {
            LOG.warn("cannot read {}", file, e);
            return Optional.of(new Round(Instant.EPOCH, FINISHED));
        }
    }
}
