package io.kvasir.chaos.workload;

import io.kvasir.client.Expression;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.SearchVectors;
import io.kvasir.client.TableIndex;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.vector.DistanceFunction;
import io.kvasir.testkit.reference.ReferenceSearch;
import java.util.List;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/// Strong searches of the vector index of an [IndexClient], compared with a reference computation.
record VectorSearches(String table, RandomGenerator random, Recorder recorder) {
    static final String CHECKER = "vector-search";
    static final String ATTRIBUTE = "e";
    private static final int DIMENSIONS = 5;
    private static final int TOP_MAX = 30;
    static final TableIndex INDEX =
            TableIndex.vector("nearest", ATTRIBUTE, DIMENSIONS, DistanceFunction.COSINE)
                    .andPartitionKey("g", KeyType.S)
                    .andFilter("n", KeyType.N);

    float[] vector() {
        float[] vector = new float[DIMENSIONS];
        for (int i = 0; i < DIMENSIONS; i++) {
            vector[i] = random.nextFloat(-1, 1);
        }
        return vector;
    }

    /// Searches one group for items with another `n`.
    ///
    /// @param items the items of the table, or of the group
    /// @param isSure whether an item's state is known
    void compare(
            KvasirClient client,
            AttributeValue group,
            AttributeValue n,
            List<Item> items,
            Predicate<Item> isSure) {
        float[] query = vector();
        int topK = 1 + random.nextInt(TOP_MAX);
        var matches =
                client.search(
                                SearchVectors.of(table, INDEX.name(), query, topK)
                                        .where(Expression.equalTo("g", group))
                                        .where(Expression.compared("n", "<>", n))
                                        .strong())
                        .matches();
        List<ReferenceSearch.Match> sure =
                matches.stream()
                        .filter(match -> isSure.test(match.item()))
                        .map(match -> new ReferenceSearch.Match(match.item(), match.score()))
                        .toList();
        List<Item> eligible =
                items.stream()
                        .filter(item ->
                                group.equals(item.get("g"))
                                        && !n.equals(item.get("n"))
                                        && isSure.test(item))
                        .toList();
        // In a full result, the other matches have taken ranks.
        int ranks = matches.size() == topK ? sure.size() : topK;
        recorder.compared(
                CHECKER,
                1,
                new ReferenceSearch(INDEX.vector().orElseThrow(), query)
                        .differences(eligible, ranks, sure));
    }
}
