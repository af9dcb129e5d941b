package io.kvasir.migrate;

import io.kvasir.cli.terminal.Progress;
import io.kvasir.model.Plural;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The task that moves changed keys from a stream to the journal. It saves a position only after
/// the keys before it are durable.
final class StreamReader {
    /// The property with the time up to which the destination has all changes.
    static final String APPLIED_UP_TO = "applied-up-to";

    private static final String STREAM = "stream";
    private static final String POSITION = "position.";
    private static final String CLOSED_AT = "closed-at";
    private static final Duration POLL = Duration.ofMillis(250);
    private static final Duration PAUSE_MAX = Duration.ofSeconds(5);
    private static final Duration CLOSING_MAX = Duration.ofMinutes(10);

    private final ChangeFeed feed;
    private final String table;
    private final StateDirectory state;
    private final MigrateOptions options;
    private Instant readUpTo = Instant.now();
    private volatile String status = "waiting for the stream";

    StreamReader(ChangeFeed feed, String table, StateDirectory state, MigrateOptions options) {
        this.feed = feed;
        this.table = table;
        this.state = state;
        this.options = options;
    }

    String status() {
        return status;
    }

    /// Fixes a position at the present in the table's enabled stream.
    ///
    /// @return an action that saves it, with further properties
    Runnable startNow(Map<String, ?> properties) {
        return start(enabledStream(), properties);
    }

    /// Checks that the saved position belongs to the enabled stream.
    void resume() {
        String stream = enabledStream();
        if (!stream.equals(state.get(STREAM))) {
            restart(stream, "the stream was disabled and enabled again");
        }
    }

    String enabledStream() {
        return feed.enabledStream()
                .orElseThrow(() ->
                        new MigrationException(
                                table
                                        + " has no enabled stream; use --enable-stream with `migrate run` or `migrate back`"));
    }

    /// A gap is recorded after the new position is fixed, so that a later repair covers all of it.
    private void restart(String stream, String gap) {
        Runnable save = start(stream, Map.of());
        state.recordGap(gap);
        options.warn(
                table + " may have missed changes: " + gap + ". Run `migrate verify --repair`.");
        save.run();
    }

    private Runnable start(String stream, Map<String, ?> properties) {
        Map<String, String> position = feed.start(stream);
        Map<String, Object> saved = new HashMap<>(properties);
        saved.putAll(Map.of(STREAM, stream, CLOSED_AT, "", APPLIED_UP_TO, Instant.now()));
        return () -> state.save(POSITION, position, saved);
    }

    /// Reads until another command takes over.
    void follow() {
        while (!state.isStopRequested()) {
            if (poll().ended()) {
                resume();
            }
        }
    }

    /// Whether [#close] has disabled the stream, in any process.
    boolean isClosed() {
        return !state.get(CLOSED_AT).isEmpty() && feed.enabledStream().isEmpty();
    }

    void close() {
        state.save(Map.of(CLOSED_AT, Instant.now()));
        feed.disable();
    }

    /// Reads a closed stream.
    ///
    /// @return false if it has a gap, or does not end in time
    boolean readToEnd() {
        Instant deadline = Instant.parse(state.get(CLOSED_AT)).plus(CLOSING_MAX);
        try {
            ChangeFeed.Batch batch;
            do {
                batch = read();
            } while (!batch.ended()
                    && (!batch.keys().isEmpty() || Instant.now().isBefore(deadline)));
            return batch.ended();
        } catch (ChangeFeed.GapException gap) {
            return false;
        }
    }

    /// Reads until no table of the command is busy. A table is busy until it takes no more writes,
    /// and its backlog is applied. Counts polls as well as time, because a stream can return empty
    /// pages before more records.
    void awaitQuiet(Set<String> busy) {
        resume();
        Instant start = Instant.now();
        long quietPolls = 0;
        do {
            ChangeFeed.Batch batch = poll();
            if (batch.ended()) {
                resume();
            }
            if (batch.lastWrite().isAfter(start.plus(options.settle()))) {
                throw new MigrationException(
                        table
                                + " still takes writes, at "
                                + batch.lastWrite()
                                + "; stop its writers and repeat the command");
            }
            quietPolls = batch.lastWrite().equals(Instant.EPOCH) ? quietPolls + 1 : 0;
            if (quietPolls < options.quiet().dividedBy(POLL)
                    || Instant.parse(state.get(APPLIED_UP_TO))
                            .isBefore(start.plus(options.quiet()))) {
                busy.add(table);
            } else {
                busy.remove(table);
            }
        } while (!busy.isEmpty());
        resume();
    }

    private ChangeFeed.Batch poll() {
        try {
            return read();
        } catch (ChangeFeed.GapException gap) {
            restart(enabledStream(), String.valueOf(gap.getMessage()));
            return new ChangeFeed.Batch(List.of(), Map.of(), Instant.EPOCH, readUpTo, false);
        }
    }

    private ChangeFeed.Batch read() {
        ChangeFeed.Batch batch = feed.poll(state.get(STREAM), state.section(POSITION));
        state.journal().add(batch.keys(), readUpTo);
        readUpTo = Collections.min(List.of(batch.readUpTo(), Instant.now()));
        Journal.Backlog backlog = state.journal().backlog();
        Instant appliedUpTo = Collections.min(List.of(readUpTo, backlog.oldest()));
        state.save(POSITION, batch.position(), Map.of(APPLIED_UP_TO, appliedUpTo));
        Instant now = Instant.now();
        Duration lag = Duration.between(appliedUpTo, now);
        String gap = state.gaps().isEmpty() ? "" : ", GAP: run `migrate verify --repair`";
        status =
                "%s waiting, lag %s%s"
                        .formatted(Plural.grouped(backlog.keys(), "key"), Progress.clock(lag), gap);
        if (batch.keys().isEmpty() || readUpTo.plus(PAUSE_MAX).isAfter(now)) {
            // Longer pauses keep the journal's files few while a long copy holds them back.
            long millis = Math.clamp(lag.toMillis() / 100, POLL.toMillis(), PAUSE_MAX.toMillis());
            Tasks.sleep(Duration.ofMillis(millis));
        }
        return batch;
    }
}
