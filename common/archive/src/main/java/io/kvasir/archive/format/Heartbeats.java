package io.kvasir.archive.format;

import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/// The marks by which a running cluster shows itself in its archive (decision 58). A rebuild or a
/// take-over watches them, so that it creates no second cluster beside one that it cannot reach.
///
/// A heartbeat is an empty object named `beat-TIME-led-WRITER`, or `beat-TIME-alone-WRITER` if its
/// router could not reach the control plane's leader. Each has a new name, because stores limit the
/// versions of one object. Routers find them in the listing of the [ArchiveMarks], which they check
/// every 30 seconds anyway, or learn of the newest from the router that wrote it.
///
/// - Routers with a leader take turns: each writes only if none of them has within [#PAUSE_MIN]. So
///   the number of writes is bounded, however many routers there are.
/// - A router without a leader always writes, and no other yields to it. It may be cut off from the
///   others, and neither side must hide the other.
/// - While any router runs, at most 50 seconds pass between two heartbeats.
/// - A router deletes its own earlier heartbeats. Only one with a leader deletes those of others,
///   after [#KEPT_MIN], so an outdated survivor erases no evidence against itself.
///
/// Readers look for names that they have not seen before, and so trust no clock.
public record Heartbeats(ArchiveMarks marks) {
    public static final Duration PAUSE_MIN = Duration.ofSeconds(20);
    private static final Duration KEPT_MIN = Duration.ofMinutes(5);
    private static final int REPLACED_MAX = 100;
    private static final int WRITER_CHARS_MAX = 100;
    private static final Pattern NAME =
            Pattern.compile("^beat-([0-7][0-9a-f]{15})-(led|alone)-([\\w.-]+)$");

    /// @param writer the id of a router, which under `kvasir start` is that of its machine
    /// @param hasLeader whether that router reached the control plane's leader
    public record Beat(String writer, long atMs, boolean hasLeader) {
        /// Replaces the characters that do not fit into a name.
        public Beat {
            writer = writer.isEmpty() ? "_" : writer.replaceAll("[^\\w.-]", "_");
            writer = writer.substring(0, Math.min(writer.length(), WRITER_CHARS_MAX));
        }

        private static Beat of(MatchResult name) {
            return new Beat(
                    name.group(3),
                    HexFormat.fromHexDigitsToLong(name.group(1)),
                    name.group(2).equals("led"));
        }

        private String name() {
            return "beat-" + BackupStore.hex(atMs) + (hasLeader ? "-led-" : "-alone-") + writer;
        }

        private boolean yieldsTo(Beat other) {
            long ageMs = atMs - other.atMs;
            return hasLeader && other.hasLeader && ageMs >= 0 && ageMs < PAUSE_MIN.toMillis();
        }

        private boolean replaces(Beat other) {
            return !equals(other)
                    && (writer.equals(other.writer)
                            || (hasLeader && Math.abs(atMs - other.atMs) > KEPT_MIN.toMillis()));
        }
    }

    /// Oldest first.
    public static List<Beat> in(ArchiveMarks.Listing listing) {
        return listing.names().stream()
                .flatMap(name -> NAME.matcher(name).results())
                .map(Beat::of)
                .toList();
    }

    /// Returns the names that change only with the cluster's state.
    public static List<String> otherMarks(ArchiveMarks.Listing listing) {
        return listing.names().stream().filter(NAME.asMatchPredicate().negate()).toList();
    }

    /// Returns the time of the newest heartbeat to which others yield, once this one is written if
    /// it is due; 0 if there is none.
    public static long coveredAtMs(ArchiveMarks.Listing listing, Beat beat) {
        return in(listing).stream()
                .filter(beat::yieldsTo)
                .mapToLong(Beat::atMs)
                .max()
                .orElse(beat.hasLeader ? beat.atMs : 0);
    }

    public static boolean isDue(ArchiveMarks.Listing listing, Beat beat) {
        return in(listing).stream().noneMatch(beat::yieldsTo);
    }

    /// Writes a heartbeat, and then deletes those that it replaces.
    public void write(ArchiveMarks.Listing listing, Beat beat) {
        List<String> replaced =
                in(listing).stream()
                        .filter(beat::replaces)
                        .map(each -> marks.directory() + each.name())
                        .toList();
        // A store that rejects deletions must not fill the listing, which the maps share.
        int surplus = Math.max(0, replaced.size() - REPLACED_MAX);
        replaced.subList(0, surplus).forEach(marks.archive()::delete);
        marks.archive().mark(marks.directory() + beat.name());
        replaced.subList(surplus, replaced.size()).forEach(marks.archive()::delete);
    }
}
