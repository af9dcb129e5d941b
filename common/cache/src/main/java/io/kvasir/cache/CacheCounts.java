package io.kvasir.cache;

/// The statistics of a cache since it was created. A batch counts once per key.
///
/// @param misses reads that were sent to fill the cache
/// @param bypasses cacheable reads that could not use the cache, mostly for lack of a recent poll
/// @param hitAgeMillis the sum of the ages that hits stated
/// @param bytes the approximate memory of the stored results
public record CacheCounts(long hits, long misses, long bypasses, long hitAgeMillis, long bytes) {}
