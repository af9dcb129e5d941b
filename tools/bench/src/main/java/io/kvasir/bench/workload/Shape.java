package io.kvasir.bench.workload;

/// The form of the items in a document workload. Each item has a counter, and either a list of
/// small maps or a binary of the same size.
public enum Shape {
    TINY(0, false),
    SMALL_DOCUMENT(100, true),
    SMALL_FLAT(100, false),
    LARGE_DOCUMENT(3000, true),
    LARGE_FLAT(3000, false);

    private static final int MAP_BYTES = 50;
    private static final int TABLE_BYTES_MAX = 5_000_000;

    private final int maps;
    private final boolean isNested;

    Shape(int maps, boolean isNested) {
        this.maps = maps;
        this.isNested = isNested;
    }

    public int maps() {
        return maps;
    }

    public int bytes() {
        return maps * MAP_BYTES;
    }

    public boolean isNested() {
        return isNested;
    }

    public long items(Dataset data) {
        return Math.min(data.items(), TABLE_BYTES_MAX / Math.max(1, bytes()));
    }
}
