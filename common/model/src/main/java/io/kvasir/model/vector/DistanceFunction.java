package io.kvasir.model.vector;

/// The measure by which a vector index ranks items.
public enum DistanceFunction {
    /// 1 minus the cosine of the angle: from 0 to 2, lowest first. A zero vector scores 1.
    COSINE,
    /// The straight-line distance, lowest first.
    EUCLIDEAN,
    /// The sum of the components' products, highest first.
    DOT_PRODUCT;

    /// Compares two scores; negative if the first is the better one.
    public int compare(double score, double other) {
        return this == DOT_PRODUCT ? Double.compare(other, score) : Double.compare(score, other);
    }
}
