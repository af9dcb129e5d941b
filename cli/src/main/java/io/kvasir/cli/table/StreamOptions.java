package io.kvasir.cli.table;

import io.kvasir.client.TableDescription;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.table.ChangeStream;
import io.kvasir.model.table.StreamChange;
import io.kvasir.model.table.StreamSettings;
import io.kvasir.model.table.StreamView;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Parsing and formatting of a table's stream settings.
final class StreamOptions {
    private StreamOptions() {}

    /// @throws InvalidArgumentException if the retention is out of range, or given without a view
    ///   type
    static Optional<StreamSettings> settings(@Nullable StreamView view, @Nullable Integer hours) {
        if (view == null) {
            if (hours != null) {
                throw new InvalidArgumentException(
                        "stream retention requires a stream view type: KEYS_ONLY,"
                                + " NEW_IMAGE, OLD_IMAGE or NEW_AND_OLD_IMAGES");
            }
            return Optional.empty();
        }
        return Optional.of(
                new StreamSettings(
                        view, hours == null ? ChangeStream.RETENTION_HOURS_DEFAULT : hours));
    }

    /// The change from the table's current stream to the requested one.
    static StreamChange change(
            TableDescription table, @Nullable StreamView view, @Nullable Integer hours) {
        Optional<StreamSettings> wanted = settings(view, hours);
        if (wanted.isEmpty()) {
            return new StreamChange.Disable();
        }
        Optional<ChangeStream> same =
                table.streams().stream()
                        .filter(stream -> stream.state().isOn() && stream.view() == view)
                        .findFirst();
        return same.<StreamChange>map(stream ->
                        new StreamChange.Retain(hours == null ? stream.retentionHours() : hours))
                .orElseGet(() -> new StreamChange.Enable(wanted.get()));
    }

    static String shown(ChangeStream stream) {
        return stream.view()
                + " ("
                + stream.state().name().toLowerCase(Locale.ROOT)
                + ", "
                + stream.goneAt()
                        .map(end -> "readable until " + end)
                        .orElse("kept for " + stream.retentionHours() + " h")
                + ")";
    }
}
