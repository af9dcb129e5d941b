package io.kvasir.control.state;

import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.table.ChangeStream;
import io.kvasir.model.table.StreamChange;
import io.kvasir.model.table.StreamSettings;
import io.kvasir.model.table.StreamTagChange;
import io.kvasir.model.table.Table;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The evaluation of stream changes. A change produces new table rules, and the stream stays
/// ENABLING or DISABLING until all partitions have them.
final class StreamChanges {
    private StreamChanges() {}

    /// Adds the stream of a new table, which becomes active once all partitions have applied its
    /// rules, so that no change is missed.
    static TableEntry made(TableEntry entry, Optional<StreamSettings> wanted, Instant at) {
        return wanted.map(settings ->
                        withNewStream(
                                entry.with(entry.table().in(Table.State.CREATING)), settings, at))
                .orElse(entry);
    }

    /// @throws InvalidArgumentException if the table's streams do not allow the change
    /// @throws RequestFailedException if too many ended streams are still readable
    static TableEntry applied(TableEntry entry, Optional<StreamChange> change, Instant at) {
        if (change.isEmpty()
                || entry.table().stream()
                        .filter(last -> last.isCompleting(change.get()))
                        .isPresent()) {
            return entry;
        }

        Optional<ChangeStream> present =
                entry.table().stream().filter(stream -> stream.state().isOn());
        return switch (change.get()) {
            case StreamChange.Enable(StreamSettings settings) -> {
                if (present.isPresent()) {
                    throw new InvalidArgumentException(
                            "Table already has an enabled stream: TableName: "
                                    + entry.table().name());
                }
                yield withNewStream(entry, settings, at);
            }
            case StreamChange.Disable _ -> {
                ChangeStream stream = required(entry, present, "Table has no stream to disable");
                yield replaced(entry, stream.ended(at.truncatedTo(ChronoUnit.MILLIS)))
                        .withNewRules();
            }
            case StreamChange.Retain(int hours) -> {
                ChangeStream stream =
                        required(entry, present, "retention_hours requires an enabled stream");
                yield stream.retentionHours() == hours
                        ? entry
                        : replaced(entry, stream.retaining(hours)).withNewRules();
            }
        };
    }

    /// Tags stay in the control plane, so they need no new table rules.
    ///
    /// @throws InvalidArgumentException if the change is not allowed
    static TableEntry tagged(TableEntry entry, Optional<StreamTagChange> change) {
        if (change.isEmpty()) {
            return entry;
        }

        return entry.with(change.get().appliedTo(entry.table()));
    }

    private static TableEntry withNewStream(TableEntry entry, StreamSettings settings, Instant at) {
        List<ChangeStream> streams = new ArrayList<>(entry.table().streams());
        if (streams.size() >= ChangeStream.STREAMS_MAX) {
            throw new RequestFailedException(
                    ErrorCode.LIMIT_EXCEEDED,
                    "Table "
                            + entry.table().name()
                            + " has "
                            + streams.size()
                            + " streams that can still be read; the limit is "
                            + ChangeStream.STREAMS_MAX
                            + ", and the oldest expires at "
                            + streams.getFirst().goneAt().orElse(at));
        }
        int number = entry.streamsMade() + 1;
        streams.add(
                new ChangeStream(
                        number,
                        uniqueCreationTime(streams, at.truncatedTo(ChronoUnit.MILLIS)),
                        settings.view(),
                        ChangeStream.State.ENABLING,
                        settings.retentionHours(),
                        Optional.empty()));
        return entry.withStreams(streams, number).withNewRules();
    }

    /// A unique creation time, since DynamoDB names streams by their creation millisecond.
    private static Instant uniqueCreationTime(List<ChangeStream> others, Instant at) {
        return others.isEmpty() || others.getLast().createdAt().isBefore(at)
                ? at
                : others.getLast().createdAt().plusMillis(1);
    }

    private static ChangeStream required(
            TableEntry entry, Optional<ChangeStream> present, String fault) {
        return present.orElseThrow(
                () -> new InvalidArgumentException(fault + ": TableName: " + entry.table().name()));
    }

    private static TableEntry replaced(TableEntry entry, ChangeStream stream) {
        return entry.withStreams(
                entry.table().streams().stream()
                        .map(each -> each.number() == stream.number() ? stream : each)
                        .toList(),
                entry.streamsMade());
    }

    /// Completes pending stream changes once all partitions have the rules.
    static TableEntry settled(TableEntry entry) {
        return entry.withStreams(
                entry.table().streams().stream()
                        .map(stream ->
                                stream.in(
                                        stream.state().isOn()
                                                ? ChangeStream.State.ENABLED
                                                : ChangeStream.State.DISABLED))
                        .toList(),
                entry.streamsMade());
    }

    /// Removes the streams whose retention has expired.
    static TableEntry without(TableEntry entry, Instant now) {
        List<ChangeStream> left =
                entry.table().streams().stream()
                        .filter(stream -> stream.goneAt().filter(now::isAfter).isEmpty())
                        .toList();
        return left.size() == entry.table().streams().size()
                ? entry
                : entry.withStreams(left, entry.streamsMade()).withNewRules();
    }
}
