package io.kvasir.streams.watch;

import io.kvasir.streams.ChangePage;
import io.kvasir.streams.Position;
import io.kvasir.streams.Shard;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The state of a shard that a watch is reading, or that waits for its parent.
final class WatchedShard {
    private Shard shard;

    /// Where reading resumes. All changes before it were sent.
    private Position next;

    /// The position after the last change sent, or where the watch began.
    private Position sent;

    /// A page that was read but not sent yet.
    private @Nullable ChangePage page;

    private boolean started;
    private boolean isFull;
    private boolean ended;

    WatchedShard(Shard shard, Position from) {
        this.shard = shard;
        this.next = from;
        this.sent = from;
    }

    Shard shard() {
        return shard;
    }

    /// Updates the shard from a new listing.
    void seen(Shard now) {
        shard = now;
    }

    Position next() {
        return next;
    }

    Position sent() {
        return sent;
    }

    boolean isStarted() {
        return started;
    }

    void start() {
        started = true;
    }

    /// Whether the whole shard was sent.
    boolean isEnded() {
        return ended;
    }

    /// Buffers a page until the client requests it.
    void keep(ChangePage read) {
        page = read;
    }

    /// Takes the buffered page and marks it as sent.
    ChangePage send() {
        ChangePage read = Objects.requireNonNull(page);
        page = null;
        sent = read.changes().getLast().position();
        pass(read);
        return read;
    }

    /// Advances past a page that has nothing left to send.
    void pass(ChangePage read) {
        Position reached = read.changes().isEmpty() ? next : read.changes().getLast().position();
        isFull = !read.changes().isEmpty() && read.next().filter(reached::equals).isPresent();
        ended = read.next().isEmpty();
        next = read.next().orElse(reached);
    }

    /// Whether the last page was full, so that more may be available immediately.
    boolean isFull() {
        return isFull;
    }

    /// The version up to which all changes were sent.
    long completeTo() {
        return Math.max(0, next.version() - 1);
    }
}
