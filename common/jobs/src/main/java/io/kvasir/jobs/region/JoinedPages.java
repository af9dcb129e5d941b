package io.kvasir.jobs.region;

import com.google.protobuf.MessageLite;
import io.kvasir.model.key.KeyRange;
import io.kvasir.proto.internal.v1.ItemRecord;
import io.kvasir.proto.internal.v1.LogRecord;
import io.kvasir.routing.bulk.LogPage;
import io.kvasir.routing.bulk.LogRead;
import io.kvasir.routing.bulk.ScanPage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/// A reader of consecutive pages for one response to another region. The result means the same as a
/// single, longer page.
final class JoinedPages {
    static final int PAGES_MAX = 4;

    /// The usual size of a page. One with large writes has more, and then counts as several.
    private static final int PAGE_BYTES = 1 << 20;

    private JoinedPages() {}

    /// @param pages the number that the caller has requested, which may be anything
    static ScanPage scan(KeyRange range, int pages, Function<KeyRange, ScanPage> storage) {
        ScanPage last = storage.apply(range);
        List<ItemRecord> records = new ArrayList<>(last.records());
        for (int read = 1; last.rest().isPresent() && fitsAnother(records, read, pages); read++) {
            last = storage.apply(last.rest().get());
            records.addAll(last.records());
        }
        return new ScanPage(records, last.rest());
    }

    static LogPage readLog(LogRead first, int pages, Function<LogRead, LogPage> storage) {
        LogPage last = storage.apply(first);
        List<LogRecord> records = new ArrayList<>(last.records());
        for (int read = 1; last.more() && fitsAnother(records, read, pages); read++) {
            LogPage next =
                    storage.apply(
                            new LogRead(
                                    last.range(),
                                    last.position(),
                                    first.until(),
                                    first.localOnly(),
                                    Duration.ZERO));
            if (!next.range().equals(last.range())) {
                // The partition has split, and a response has one position for all its keys.
                break;
            }
            last = next;
            records.addAll(last.records());
        }
        return new LogPage(last.range(), records, last.position(), last.more());
    }

    private static boolean fitsAnother(List<? extends MessageLite> records, int read, int pages) {
        int limit = Math.min(pages, PAGES_MAX);
        return read < limit
                && records.stream().mapToLong(MessageLite::getSerializedSize).sum()
                        < (long) limit * PAGE_BYTES;
    }
}
