package io.kvasir.testkit.reference;

import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.vector.DistanceFunction;
import io.kvasir.model.vector.VectorDefinition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The reference for vector searches: it scores every item by the textbook formula, and sorts.
public final class ReferenceSearch {
    /// Covers another order of summation.
    private static final double TOLERANCE = 1e-9;

    /// @param item without its vector
    public record Match(Item item, double score) {}

    private final VectorDefinition index;
    private final List<Float> query;

    public ReferenceSearch(VectorDefinition index, float[] query) {
        this.index = index;
        this.query = IntStream.range(0, query.length).mapToObj(i -> query[i]).toList();
    }

    /// Returns the differences between a result and the expected one. Ties may rank in any order.
    ///
    /// @param items the whole items that satisfy the search's condition
    /// @param found from an index that projects all attributes
    public List<String> differences(List<Item> items, int topK, List<Match> found) {
        Map<Item, Double> scores = new LinkedHashMap<>();
        items.forEach(item ->
                score(item).ifPresent(score -> scores.put(item.without(index.attribute()), score)));
        Comparator<Double> bestFirst =
                index.distance() == DistanceFunction.DOT_PRODUCT
                        ? Comparator.reverseOrder()
                        : Comparator.naturalOrder();
        List<Double> best = scores.values().stream().sorted(bestFirst).limit(topK).toList();
        if (found.size() != best.size()) {
            return List.of(
                    "a search for %s found %s instead of the scores %s"
                            .formatted(query, found, best));
        }
        List<String> wrong = new ArrayList<>();
        for (int rank = 0; rank < best.size(); rank++) {
            Match match = found.get(rank);
            @Nullable Double score = scores.remove(match.item());
            if (score == null
                    || !isClose(score, match.score())
                    || !isClose(score, best.get(rank))) {
                wrong.add(
                        "a search for %s found %s at rank %d, where the score must be %s; the item's is %s"
                                .formatted(query, match, rank, best.get(rank), score));
            }
        }
        return wrong;
    }

    private static boolean isClose(double one, double other) {
        return Math.abs(one - other) <= TOLERANCE * Math.max(1, Math.abs(one));
    }

    private OptionalDouble score(Item item) {
        if (!(item.get(index.attribute())
                        instanceof AttributeValue.ListValue(List<AttributeValue> vector))
                || vector.size() != query.size()) {
            return OptionalDouble.empty();
        }
        double product = 0;
        double distance = 0;
        double itemSquares = 0;
        double querySquares = 0;
        for (int i = 0; i < query.size(); i++) {
            if (!(vector.get(i) instanceof AttributeValue.NumberValue number)) {
                return OptionalDouble.empty();
            }
            double a = Float.parseFloat(number.value().toString());
            double b = query.get(i);
            product += a * b;
            distance += (a - b) * (a - b);
            itemSquares += a * a;
            querySquares += b * b;
        }
        double norms = Math.sqrt(itemSquares * querySquares);
        return OptionalDouble.of(
                switch (index.distance()) {
                    case COSINE -> norms == 0 ? 1 : 1 - product / norms;
                    case EUCLIDEAN -> Math.sqrt(distance);
                    case DOT_PRODUCT -> product;
                });
    }
}
