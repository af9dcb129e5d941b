package io.kvasir.model.vector;

/// A calculator of the scores of stored vectors against one search vector. It computes in double
/// precision, in which floats cannot overflow, and in a fixed order, so that all replicas agree to
/// the last bit. Not thread-safe.
///
/// The JIT compiles the loops that fill `terms` to SIMD instructions. It does not do so for a
/// running sum, whose order it must keep, nor for a longer loop body.
public final class Scorer {
    /// The two halves of a vector times the four partial sums.
    private static final int PADDING = 8;

    private final DistanceFunction distance;
    private final int dimensions;
    private final double queryNorm;
    private final float[] query;
    private final float[] stored;
    private final double[] terms;

    public Scorer(DistanceFunction distance, PackedVector search) {
        this.distance = distance;
        this.dimensions = search.dimensions();
        this.query = new float[Math.ceilDiv(dimensions, PADDING) * PADDING];
        this.stored = new float[query.length];
        this.terms = new double[query.length / 2];
        this.queryNorm = PackedVector.unpack(search.bytes().array(), 0, query, dimensions);
    }

    public int dimensions() {
        return dimensions;
    }

    /// @param source has a [PackedVector] of the search vector's dimensions at `offset`
    public double score(byte[] source, int offset) {
        double norms = queryNorm * PackedVector.unpack(source, offset, stored, dimensions);
        return switch (distance) {
            case COSINE ->
                    norms == 0
                            ? 1
                            : Math.clamp(1 - sum(products(query, stored, terms)) / norms, 0, 2);
            case EUCLIDEAN -> Math.sqrt(sum(squaredDifferences(query, stored, terms)));
            case DOT_PRODUCT -> sum(products(query, stored, terms));
        };
    }

    private static double[] products(float[] a, float[] b, double[] terms) {
        int half = terms.length;
        for (int i = 0; i < half; i++) {
            terms[i] = (double) a[i] * b[i] + (double) a[i + half] * b[i + half];
        }
        return terms;
    }

    private static double[] squaredDifferences(float[] a, float[] b, double[] terms) {
        int half = terms.length;
        for (int i = 0; i < half; i++) {
            double low = (double) a[i] - b[i];
            terms[i] = low * low;
        }
        for (int i = 0; i < half; i++) {
            double high = (double) a[i + half] - b[i + half];
            terms[i] += high * high;
        }
        return terms;
    }

    private static double sum(double[] terms) {
        double a = 0;
        double b = 0;
        double c = 0;
        double d = 0;
        for (int i = 0; i < terms.length; i += 4) {
            a += terms[i];
            b += terms[i + 1];
            c += terms[i + 2];
            d += terms[i + 3];
        }
        return (a + b) + (c + d);
    }
}
