package io.kvasir.router.dynamodb.operation;

import io.kvasir.partiql.SelectReply;
import io.kvasir.routing.request.BatchGetReply;
import io.kvasir.routing.request.GetReply;
import io.kvasir.routing.request.Page;
import io.kvasir.routing.request.ReplyInfo;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// The staleness of the cached results in one response, which a header reports.
public final class CacheAge {
    public static final String HEADER = "x-kvasir-staleness-ms";

    private volatile @Nullable ReplyInfo info;

    /// Records a result of the routing core. Only those of cacheable reads count.
    public synchronized void record(@Nullable Object result) {
        ReplyInfo added =
                switch (result) {
                    case GetReply reply -> reply.info();
                    case Page page -> page.info();
                    case BatchGetReply reply -> reply.info();
                    case SelectReply reply -> reply.info();
                    case null, default -> null;
                };
        if (added != null) {
            info = info == null ? added : info.and(added);
        }
    }

    /// Empty if no result came from the cache.
    public OptionalLong millis() {
        ReplyInfo all = info;
        return all != null && all.cached()
                ? OptionalLong.of(all.stalenessMillis())
                : OptionalLong.empty();
    }
}
