package io.kvasir.router.dynamodb.operation.stream;

import io.kvasir.router.dynamodb.operation.Call;
import io.kvasir.router.dynamodb.operation.Core;
import io.kvasir.streams.Shard;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// An LRU cache of shards. An iterator carries only the shard id, and a shard's key range never
/// changes, so the cache saves one of two calls per page of records.
final class ShardCache {
    private static final int SHARDS_MAX = 10_000;

    private record Id(String table, int stream, String shard) {}

    private final Map<Id, Shard> shards =
            new LinkedHashMap<>(16, 0.75F, true) {
                private static final long serialVersionUID = 1L;

                @Override
                protected boolean removeEldestEntry(Map.Entry<Id, Shard> eldest) {
                    return size() > SHARDS_MAX;
                }
            };

    /// Fetches the shard on a cache miss. Returns empty if the stream has no such shard.
    Optional<Shard> find(Core core, Call call, NamedStream stream, String shard) {
        Id id = new Id(stream.table().id(), stream.stream().number(), shard);
        synchronized (shards) {
            Optional<Shard> known = Optional.ofNullable(shards.get(id));
            if (known.isPresent()) {
                return known;
            }
        }
        Optional<Shard> found =
                all(core, call, stream).stream()
                        .filter(each -> each.id().equals(shard))
                        .findFirst();
        synchronized (shards) {
            found.ifPresent(each -> shards.put(id, each));
        }
        return found;
    }

    static List<Shard> all(Core core, Call call, NamedStream stream) {
        return core.await(call, by -> core.streams().shards(stream.table(), stream.stream(), by));
    }
}
