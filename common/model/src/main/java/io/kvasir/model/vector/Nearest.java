package io.kvasir.model.vector;

import io.kvasir.model.Bytes;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.PriorityQueue;

/// The best matches of a search so far. Equal scores rank by key, so the result does not depend on
/// the order in which matches are added. Not thread-safe.
///
/// @param <T> the form of an item
public final class Nearest<T> {
    /// @param key the global key of the index entry
    public record Match<T>(Bytes key, double score, T item) {}

    private final int topK;
    private final Comparator<Match<T>> bestFirst;
    private final PriorityQueue<Match<T>> worstFirst;

    public Nearest(DistanceFunction distance, int topK) {
        Comparator<Match<T>> byScore = (one, other) -> distance.compare(one.score(), other.score());
        this.topK = topK;
        this.bestFirst = byScore.thenComparing(Match::key);
        this.worstFirst = new PriorityQueue<>(bestFirst.reversed());
    }

    /// Returns the score that a further match must reach; empty while any match would be kept.
    public OptionalDouble threshold() {
        return worstFirst.size() < topK
                ? OptionalDouble.empty()
                : OptionalDouble.of(worstFirst.element().score());
    }

    /// @return the match that dropped out, which may be the new one
    public Optional<Match<T>> add(Match<T> match) {
        worstFirst.add(match);
        return worstFirst.size() > topK ? Optional.of(worstFirst.remove()) : Optional.empty();
    }

    /// Returns the matches, best first.
    public List<Match<T>> matches() {
        return worstFirst.stream().sorted(bestFirst).toList();
    }
}
