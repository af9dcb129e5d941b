package io.kvasir.streams;

import com.google.protobuf.ByteString;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.ReadChangesRequest;
import io.kvasir.proto.internal.v1.ReadChangesResponse;
import io.kvasir.routing.request.EncodedItem;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/// A merge of one page of a shard's changes from the partitions that hold its keys. Responses are
/// merged by version and key, up to the point to which all are complete. The order, and so each
/// change's rank, is thus independent of partitioning. Pure.
public final class ChangeMerge {
    private static final ChangePage END = new ChangePage(List.of(), Optional.empty());

    private static final int PART_BYTES_MIN = 64 * 1024;

    private final Position after;
    private final long opened;
    private final int limit;
    private final int bytesMax;
    private final List<Change> changes = new ArrayList<>();
    private long bytes;
    private long closed;

    /// The last change seen, which may precede the page. Reading resumes after it.
    private long version;

    private ByteString key = ByteString.EMPTY;
    private int rank;

    private @Nullable ChangePage finished;

    public ChangeMerge(ReadChanges request) {
        after = request.after();
        opened = request.shard().opened();
        limit = request.limit();
        bytesMax = request.bytesMax();
        closed = request.shard().closed();
        version = after.version();
        if (isPastEnd()) {
            finished = END;
        }
    }

    /// The page; empty if more must be read.
    public Optional<ChangePage> finished() {
        return Optional.ofNullable(finished);
    }

    /// The next request for all partitions.
    ///
    /// @param partitions their number; their responses share the byte limit
    public ReadChangesRequest.Builder next(int partitions) {
        // A position has no key, only a rank: the number of changes of its version that were
        // already read. Those are read again and skipped, so request that many more.
        int before = rank == 0 ? after.rank() : 0;
        return ReadChangesRequest.newBuilder()
                .setFrom(version)
                .setAfterKey(key)
                .setLimit(limit + before)
                .setBytesMax(Math.max(bytesMax / partitions, Math.min(bytesMax, PART_BYTES_MIN)));
    }

    /// Adds the responses to `next` from all partitions that hold the shard's keys.
    ///
    /// @throws RequestFailedException TRIMMED, if the next changes may be gone
    public void take(List<ReadChangesResponse> responses) {
        long trimmedTo = 0;
        for (ReadChangesResponse response : responses) {
            closed = later(closed, response.getShard().getClosed());
            trimmedTo = later(trimmedTo, response.getTrimmedTo());
        }
        if (isPastEnd()) {
            finished = END;
            return;
        }
        if (responses.size() > 1 || !hasReadAllTrimmed(responses.getFirst())) {
            rejectTrimmed(trimmedTo);
        }
        Place complete = responses.stream().map(Place::complete).min(Place.ORDER).orElseThrow();
        if (merge(responses, trimmedTo, complete)) {
            finished = new ChangePage(changes, Optional.of(changes.getLast().position()));
        } else if (complete.key() == null) {
            finished = new ChangePage(changes, behind(complete.version()));
        } else if (!changes.isEmpty()) {
            finished = new ChangePage(changes, Optional.of(changes.getLast().position()));
        }
    }

    private boolean isPastEnd() {
        return closed != 0 && Long.compareUnsigned(after.version(), closed) > 0;
    }

    /// The checkpoint of an idle shard is its last change, and stays valid when that is trimmed.
    private boolean hasReadAllTrimmed(ReadChangesResponse response) {
        return after.version() == response.getTrimmedTo() - 1
                && response.getLastTrimmedChanges() > 0
                && after.rank() >= response.getLastTrimmedChanges();
    }

    private void rejectTrimmed(long trimmedTo) {
        // A shard has no changes from before it was opened.
        long first = later(after.version(), opened + 1);
        if (!after.equals(Position.BEGINNING) && Long.compareUnsigned(first, trimmedTo) < 0) {
            throw new RequestFailedException(
                    ErrorCode.TRIMMED,
                    "The position is older than the stream's retention: changes after it may"
                            + " be gone");
        }
    }

    /// Merges changes up to `complete`.
    ///
    /// @return whether the page is full
    private boolean merge(List<ReadChangesResponse> responses, long trimmedTo, Place complete) {
        PriorityQueue<Cursor> cursors = new PriorityQueue<>(Cursor.ORDER);
        responses.forEach(response -> Cursor.add(cursors, response, 0));
        for (Cursor next = cursors.poll(); next != null; next = cursors.poll()) {
            Place place = next.place();
            if (Place.ORDER.compare(place, complete) > 0) {
                return false;
            }
            // A partition that was split or merged meanwhile may have responded twice.
            boolean repeated = rank > 0 && place.equals(new Place(version, key(key)));
            if (!repeated && take(next.change(), trimmedTo)) {
                return true;
            }
            Cursor.add(cursors, next.response(), next.index() + 1);
        }
        return false;
    }

    /// @return whether the page is full
    private boolean take(io.kvasir.proto.internal.v1.Change change, long trimmedTo) {
        rank = change.getVersion() == version ? rank + 1 : 1;
        version = change.getVersion();
        key = change.getKey();
        Position position = new Position(version, rank);
        // If one partition has trimmed a version, hide what the others still have of it.
        boolean trimmed = Long.compareUnsigned(version, trimmedTo) < 0;
        if (trimmed || position.compareTo(after) <= 0) {
            return false;
        }
        Change met = of(change, position);
        changes.add(met);
        bytes += met.sizeBytes();
        return changes.size() >= limit || bytes >= bytesMax;
    }

    private Optional<Position> behind(long complete) {
        if (closed != 0 && Long.compareUnsigned(complete, closed) >= 0) {
            return Optional.empty();
        }
        Position reached = changes.isEmpty() ? after : changes.getLast().position();
        Position next = Position.behind(complete);
        // Never move the position back: this replica may lag behind the one that served the
        // previous page.
        return Optional.of(next.compareTo(reached) > 0 ? next : reached);
    }

    private static Change of(io.kvasir.proto.internal.v1.Change wire, Position position) {
        return new Change(
                position,
                switch (wire.getKind()) {
                    case INSERT -> Change.Kind.INSERT;
                    case MODIFY -> Change.Kind.MODIFY;
                    case REMOVE -> Change.Kind.REMOVE;
                    case CHANGE_KIND_UNSPECIFIED, UNRECOGNIZED ->
                            throw new RequestFailedException(
                                    ErrorCode.UNSUPPORTED,
                                    "a node sent a change of an unknown kind");
                },
                wire.getExpired(),
                EncodedItem.of(wire.getKeyAttributes()),
                wire.hasOldImage()
                        ? Optional.of(EncodedItem.of(wire.getOldImage()))
                        : Optional.empty(),
                wire.hasNewImage()
                        ? Optional.of(EncodedItem.of(wire.getNewImage()))
                        : Optional.empty());
    }

    private static long later(long one, long other) {
        return Long.compareUnsigned(one, other) >= 0 ? one : other;
    }

    private static Bytes key(ByteString key) {
        return ItemCodec.fromWire(key);
    }

    /// A position in the merge order.
    ///
    /// @param key null for the position after all changes of the version
    private record Place(long version, @Nullable Bytes key) {
        static final Comparator<Place> ORDER =
                ((Comparator<Place>)
                                (one, other) -> Long.compareUnsigned(one.version, other.version))
                        .thenComparing(Place::key, Comparator.nullsLast(Comparator.naturalOrder()));

        /// The position up to which a response is complete.
        static Place complete(ReadChangesResponse response) {
            return response.getMore()
                    ? of(response.getChanges(response.getChangesCount() - 1))
                    : new Place(response.getCompleteTo(), null);
        }

        static Place of(io.kvasir.proto.internal.v1.Change change) {
            return new Place(change.getVersion(), ChangeMerge.key(change.getKey()));
        }
    }

    /// The next change of a response.
    private record Cursor(ReadChangesResponse response, int index, Place place) {
        static final Comparator<Cursor> ORDER = Comparator.comparing(Cursor::place, Place.ORDER);

        static void add(PriorityQueue<Cursor> cursors, ReadChangesResponse response, int index) {
            if (index < response.getChangesCount()) {
                cursors.add(new Cursor(response, index, Place.of(response.getChanges(index))));
            }
        }

        io.kvasir.proto.internal.v1.Change change() {
            return response.getChanges(index);
        }
    }
}
