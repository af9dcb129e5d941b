package io.kvasir.archive.format;

import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// One listing of the control plane's markers in an archive (decision 62). Each is an object
/// `history-NUMBER-MARKER` beside the cluster's maps, and is written before the copies that it
/// covers.
public final class HistoryMarks {
    private static final Pattern NAME = Pattern.compile("history-([0-9a-f]{16})-([0-9a-f]{16})");

    private record Mark(long history, long marker) {
        String name() {
            return "history-" + BackupStore.hex(history) + "-" + BackupStore.hex(marker);
        }
    }

    private final BackupStore archive;
    private final String directory;

    /// Oldest first.
    private final List<Mark> marks;

    public HistoryMarks(BackupStore archive, long cluster) {
        this.archive = archive;
        this.directory = MapCopies.directory(cluster);
        this.marks = parse(CopyNames.list(archive, directory));
    }

    private static List<Mark> parse(List<String> names) {
        return names.stream()
                .map(NAME::matcher)
                .filter(Matcher::matches)
                .map(name ->
                        new Mark(
                                HexFormat.fromHexDigitsToLong(name.group(1)),
                                HexFormat.fromHexDigitsToLong(name.group(2))))
                .toList();
    }

    /// Whether the listing has a marker, which only a cluster of level 12 or later writes.
    public static boolean existIn(ArchiveMarks.Listing listing) {
        return listing.names().stream().anyMatch(NAME.asMatchPredicate());
    }

    /// Whether another listing has the same markers.
    public boolean agreesWith(ArchiveMarks.Listing listing) {
        return marks.equals(parse(listing.names()));
    }

    /// Whether [#replaceWith] would change nothing.
    public boolean isOnly(long history, long marker) {
        return marks.equals(List.of(new Mark(history, marker)));
    }

    /// The number of the newest history.
    public long history() {
        return marks.isEmpty() ? 0 : marks.getLast().history;
    }

    /// The markers of the newest history.
    public List<Long> markers() {
        return marks.stream().filter(mark -> mark.history == history()).map(Mark::marker).toList();
    }

    /// Stores a marker in place of the listed ones, which the control plane must have checked.
    public void replaceWith(long history, long marker) {
        Mark next = new Mark(history, marker);
        if (!marks.contains(next)) {
            archive.mark(directory + next.name());
        }
        marks.stream()
                .filter(mark -> !mark.equals(next))
                .forEach(mark -> archive.delete(directory + mark.name()));
    }
}
