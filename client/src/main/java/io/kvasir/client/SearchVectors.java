package io.kvasir.client;

import java.util.List;
import java.util.stream.IntStream;

/// A request for the items of a vector index that are nearest to a vector. The search is exact.
///
/// ```java
/// SearchVectors search =
///         SearchVectors.of("Songs", "similar", embedding, 10)
///                 .where(Expression.equalTo("Genre", AttributeValue.of("jazz")));
/// client.search(search).matches().forEach(System.out::println);
/// ```
///
/// @param topK the number of items to return: 1 to 100
/// @param projection empty for all projected attributes except the vector
public record SearchVectors(
        String table,
        String index,
        List<Float> vector,
        int topK,
        Expression condition,
        Expression projection,
        ReadSettings read)
        implements ReadRequest<SearchVectors> {
    public SearchVectors {
        vector = List.copyOf(vector);
    }

    public static SearchVectors of(String table, String index, float[] vector, int topK) {
        List<Float> components =
                IntStream.range(0, vector.length).mapToObj(i -> vector[i]).toList();
        return new SearchVectors(
                table,
                index,
                components,
                topK,
                Expression.NONE,
                Expression.NONE,
                ReadSettings.DEFAULT);
    }

    /// Searches only the items that match; repeated calls are combined with AND. A condition may
    /// use the index's filter attributes, and must have an equality on its partition key, if any.
    public SearchVectors where(Expression more) {
        return new SearchVectors(table, index, vector, topK, condition.and(more), projection, read);
    }

    /// Returns only these attributes, which may include the vector.
    public SearchVectors attributes(String... names) {
        return new SearchVectors(
                table, index, vector, topK, condition, Expression.attributes(List.of(names)), read);
    }

    @Override
    public SearchVectors withRead(ReadSettings settings) {
        return new SearchVectors(table, index, vector, topK, condition, projection, settings);
    }
}
