package io.kvasir.archive.format;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The restorable versions of a table, derived from the names of its manifests. A manifest is valid
/// regardless of which others exist, so segments may overlap and may come from any worker.
public final class Timeline {
    /// A range of restorable versions. Both ends are inclusive.
    public record Window(long from, long to) {}

    private final List<Span> bases = new ArrayList<>();

    /// Ascending in both `from` and `to`.
    private final List<Span> segments = new ArrayList<>();

    private final List<Span> superseded = new ArrayList<>();

    /// The record of the latest garbage collection, which it stores before it deletes manifests.
    ///
    /// @param neededFrom all that ends before this version has expired
    /// @param isFinal whether that is all that the table had
    record Expiry(long neededFrom, boolean isFinal) {
        static final Expiry NONE = new Expiry(0, false);

        boolean covers(Span span) {
            return (span.kind() == Span.Kind.BASE ? span.from() : span.to()) < neededFrom;
        }
    }

    private final Expiry expiry;

    Timeline(List<Span> spans, Expiry expiry) {
        this.expiry = expiry;
        Comparator<Span> longestFirst =
                Comparator.comparingLong(Span::from).thenComparingLong(span -> -span.to());
        for (Span span : spans.stream().sorted(longestFirst).toList()) {
            if (span.kind() == Span.Kind.BASE) {
                bases.add(span);
            } else if (segments.isEmpty() || span.to() > segments.getLast().to()) {
                segments.add(span);
            } else {
                superseded.add(span);
            }
        }
    }

    Expiry expiry() {
        return expiry;
    }

    /// Returns the timeline that remains when garbage collection has ended.
    Timeline unexpired() {
        return new Timeline(
                Stream.concat(bases.stream(), segments.stream())
                        .filter(span -> !expiry.covers(span))
                        .toList(),
                expiry);
    }

    /// Returns the version before which no object is needed.
    long start() {
        return bases.isEmpty() ? Long.MAX_VALUE : bases.getFirst().from();
    }

    List<Span> bases() {
        return bases;
    }

    List<Span> segments() {
        return segments;
    }

    /// Returns the segments that another one contains.
    List<Span> superseded() {
        return superseded;
    }

    /// Returns the segments to read in order to detect a lost manifest. A segment refers to its
    /// base and to the previous segment. If a loss has shortened the windows, one of these refers
    /// to the lost manifest: the first segment, the first after each gap in the log, or the last of
    /// each run that is not restorable.
    List<Span> edges() {
        List<Window> windows = windows();
        Predicate<Span> isRestorable =
                span -> windows.stream().anyMatch(in -> in.from <= span.to() && span.to() <= in.to);
        List<Span> edges = new ArrayList<>();
        for (int i = 0; i < segments.size(); i++) {
            Span segment = segments.get(i);
            boolean endsRun = i == segments.size() - 1 || isRestorable.test(segments.get(i + 1));
            if (i == 0
                    || segments.get(i - 1).to() < segment.from()
                    || (endsRun && !isRestorable.test(segment))) {
                edges.add(segment);
            }
        }
        return edges;
    }

    public Optional<Span> lastSegment() {
        return segments.isEmpty() ? Optional.empty() : Optional.of(segments.getLast());
    }

    public Optional<Span> lastSegmentBefore(long version) {
        return segments.reversed().stream().filter(segment -> segment.to() < version).findFirst();
    }

    /// Returns the highest archived version, or 0.
    public long end() {
        return lastSegment().map(Span::to).orElse(0L);
    }

    /// Returns the highest restorable version, or 0.
    public long restorableEnd() {
        return windows().stream().mapToLong(Window::to).max().orElse(0);
    }

    public Optional<Span> newestBase() {
        return bases.reversed().stream().findFirst();
    }

    /// Returns the version up to which the log after `from` has no gap.
    public long reach(long from) {
        long reached = from;
        for (Span segment : segments) {
            if (segment.from() <= reached) {
                reached = Math.max(reached, segment.to());
            }
        }
        return reached;
    }

    /// Returns the newest base from which a version can be restored.
    public Optional<Span> baseFor(long version) {
        return basesFor(version).stream().findFirst();
    }

    /// Whether a version is later than a base, but the log from that base ends before it.
    boolean isInGap(long version) {
        return baseFor(version).isEmpty() && bases.stream().anyMatch(base -> base.to() <= version);
    }

    /// Returns all bases from which a version can be restored, newest first.
    List<Span> basesFor(long version) {
        return bases.reversed().stream()
                .filter(base -> base.to() <= version && reach(base.from()) >= version)
                .toList();
    }

    List<Span> segmentsBetween(long after, long until) {
        return segments.stream()
                .filter(segment -> segment.to() > after && segment.from() < until)
                .toList();
    }

    /// Returns the windows, oldest first, with a gap between any two.
    public List<Window> windows() {
        TreeMap<Long, Long> startByEnd = new TreeMap<>();
        for (Span base : bases) {
            long end = reach(base.from());
            if (end >= base.to()) {
                startByEnd.merge(end, base.to(), Math::min);
            }
        }
        return startByEnd.entrySet().stream()
                .map(each -> new Window(each.getValue(), each.getKey()))
                .toList();
    }

    /// Returns a horizon below which a garbage collection deletes no manifest, also after the last
    /// segment has grown.
    public long firstExpiry() {
        if (bases.isEmpty() || segments.isEmpty()) {
            return 0;
        }
        long first = bases.stream().skip(1).mapToLong(Span::to).min().orElse(Long.MAX_VALUE);
        if (reach(start()) < end()) {
            first = Math.min(first, reach(start()));
        }
        long oldest = segments.getFirst().to();
        return oldest < start() ? Math.min(first, oldest) : first;
    }

    /// Returns the lowest version whose objects are needed to restore `horizon` or anything later.
    long neededFrom(long horizon) {
        long needed = baseFor(horizon).map(Span::from).orElse(horizon);
        return bases.stream()
                .filter(base -> base.to() > horizon)
                .mapToLong(Span::from)
                .reduce(needed, Math::min);
    }
}
