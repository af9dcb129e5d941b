package io.kvasir.jobs.region;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.proto.internal.v1.ItemRecord;
import io.kvasir.proto.internal.v1.LogRecord;
import io.kvasir.routing.bulk.LogPage;
import io.kvasir.routing.bulk.LogRead;
import io.kvasir.routing.bulk.ScanPage;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class JoinedPagesTest {
    private static final KeyRange LEFT = new KeyRange(Bytes.EMPTY, Bytes.utf8("m"));
    private static final long END = 10;

    private long splitAt = Long.MAX_VALUE;
    private int itemBytes = 1 << 20;

    /// Reads a log whose pages have one version each.
    private LogPage readLog(long after, int pages) {
        return JoinedPages.readLog(
                new LogRead(KeyRange.ALL, after, Long.MAX_VALUE),
                pages,
                read -> {
                    long next = read.after() + 1;
                    LogRecord.Builder record = LogRecord.newBuilder().setCommit(next);
                    record.getStateBuilder().setItem(ByteString.copyFrom(new byte[itemBytes]));
                    return new LogPage(
                            next >= splitAt ? LEFT : read.range(),
                            List.of(record.build()),
                            next,
                            next < END);
                });
    }

    @Test
    void joinsTheRequestedPagesOfALogUpToTheLimit() {
        assertThat(readLog(0, 0).position()).isOne();
        assertThat(readLog(0, 2).position()).isEqualTo(2);
        LogPage page = readLog(0, 1000);
        assertThat(page.records()).map(LogRecord::getCommit).containsExactly(1L, 2L, 3L, 4L);
        assertThat(page.more()).isTrue();
    }

    @Test
    void stopsAtTheEndOfTheLog() {
        LogPage page = readLog(END - 2, 4);
        assertThat(page.position()).isEqualTo(END);
        assertThat(page.more()).isFalse();
    }

    @Test
    void countsALargePageAsSeveral() {
        itemBytes = 3 << 20;
        assertThat(readLog(0, 4).records()).hasSize(2);
    }

    @Test
    void stopsBeforeASplitSoThatNoKeySkipsItsChanges() {
        splitAt = 3;
        LogPage page = readLog(0, 4);
        assertThat(page.range()).isEqualTo(KeyRange.ALL);
        assertThat(page.records()).hasSize(2);
        assertThat(page.position()).isEqualTo(2);
        assertThat(page.more()).isTrue();
    }

    @Test
    void continuesAScanWhereEachPageEnds() {
        ScanPage page =
                JoinedPages.scan(
                        KeyRange.ALL,
                        3,
                        range ->
                                new ScanPage(
                                        List.of(
                                                ItemRecord.newBuilder()
                                                        .setVersion(range.start().length())
                                                        .build()),
                                        Optional.of(
                                                new KeyRange(range.start().successor(), null))));
        assertThat(page.records()).map(ItemRecord::getVersion).containsExactly(0L, 1L, 2L);
        assertThat(page.rest().orElseThrow().start().length()).isEqualTo(3);
    }
}
