package io.kvasir.kafka;

import io.kvasir.client.Changes;
import io.kvasir.client.ItemChange;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.KvasirException;
import io.kvasir.client.PageResult;
import io.kvasir.client.Scan;
import io.kvasir.client.TableDescription;
import io.kvasir.client.Watch;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.routing.retry.RetryRules;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A blocking reader of one table. It notes the stream's position, scans the table with strong
/// reads, and then follows the stream from that position, which corrects whatever changed during
/// the scan. For one thread.
final class TableReader implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TableReader.class);

    private static final int SCAN_PAGE_ITEMS_MAX = 1000;
    private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(10);
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);

    private final KvasirClient client;
    private final ConnectorSettings settings;
    private final String table;
    private final InstantSource clock;

    /// The offset after the last page; null until the first one of a new topic.
    private @Nullable Offset offset;

    private @Nullable TableRecords records;
    private @Nullable Changes changes;

    TableReader(
            KvasirClient client,
            ConnectorSettings settings,
            String table,
            Optional<Offset> stored,
            InstantSource clock) {
        this.client = client;
        this.settings = settings;
        this.table = table;
        this.offset = stored.orElse(null);
        this.clock = clock;
    }

    /// @throws ConnectException unless the table has an enabled stream with new images
    static void requireNewImages(TableDescription table) {
        if (table.streams().stream()
                .noneMatch(stream -> stream.state().isOn() && stream.view().hasNewImage())) {
            String views = "NEW_IMAGE or NEW_AND_OLD_IMAGES";
            throw new ConnectException("table " + table.name() + " needs a stream with " + views);
        }
    }

    /// Returns the records of the next page. If the table is idle, that is only a heartbeat.
    ///
    /// @throws ConnectException if changes may be lost, or the retries have timed out
    List<SourceRecord> nextPage() throws InterruptedException {
        Duration timeout = settings.retryTimeout();
        Instant deadline = clock.instant().plus(timeout);
        while (true) {
            try {
                return readPage();
            } catch (KvasirException e) {
                close();
                failUnlessTransient(e);
                if (!clock.instant().isBefore(deadline)) {
                    String limit =
                            ConnectorSettings.RETRY_TIMEOUT + " (" + timeout.toMillis() + ")";
                    throw new ConnectException(
                            "unreadable for " + limit + ": " + e.getMessage(), e);
                }
                LOG.warn("Retrying to read table {}: {}", table, e.getMessage());
                Thread.sleep(RETRY_PAUSE);
            }
        }
    }

    private void failUnlessTransient(KvasirException e) {
        if (offset != null
                && (e.code() == ErrorCode.TRIMMED || e.code() == ErrorCode.TABLE_NOT_FOUND)) {
            throw gap(e.code() + ": " + e.reason());
        }
        if (!RetryRules.mayRetry(
                RequestFailure.of(e.code(), e.reason()), RetryRules.Idempotency.SAFE)) {
            throw e;
        }
    }

    private List<SourceRecord> readPage() {
        if (offset == null) {
            offset = begin();
        }
        Offset from = offset;
        if (records == null) {
            records = new TableRecords(settings, table, describeResumable(from).keySchema());
        }
        return from.inSnapshot() ? scan(from, records) : follow(from, records);
    }

    private Offset begin() {
        TableDescription described = client.describeTable(table);
        requireNewImages(described);
        Instant now = clock.instant();
        try (Changes future = client.changes(table)) {
            LOG.info("Starting the snapshot of table {}", table);
            return new Offset(described.id(), future.position(), now, true, Optional.empty());
        }
    }

    private TableDescription describeResumable(Offset from) {
        TableDescription described = client.describeTable(table);
        if (!described.id().equals(from.tableId())) {
            throw gap("the table was deleted and created again");
        }
        return described;
    }

    private List<SourceRecord> scan(Offset from, TableRecords records) {
        Scan scan = Scan.of(table).strong().limit(SCAN_PAGE_ITEMS_MAX);
        PageResult page = client.scan(from.cursor().map(scan::startingAt).orElse(scan));
        Offset next = from.scannedTo(page.next());
        offset = next;
        if (!next.inSnapshot()) {
            LOG.info("Finished the snapshot of table {}", table);
            // The table may have been replaced, or the position trimmed, during the scan.
            close();
        }
        return records.ofItems(page.items(), from, next, clock.instant());
    }

    private List<SourceRecord> follow(Offset from, TableRecords records) {
        if (changes == null) {
            changes = client.changes(Watch.of(table).after(from.position()));
        }
        List<ItemChange> page = changes.next(HEARTBEAT_INTERVAL);
        if (page.isEmpty() && changes.isOver()) {
            throw gap("the stream was disabled, or the table deleted");
        }
        Instant now = clock.instant();
        Instant time =
                page.stream().map(ItemChange::time).min(Comparator.naturalOrder()).orElse(now);
        Offset next = from.followedTo(changes.position(), time);
        offset = next;
        return records.ofChanges(page, from, next, now);
    }

    private ConnectException gap(String reason) {
        return new ConnectException(
                reason
                        + ". Changes may be missing from topic "
                        + settings.topic(table)
                        + ", and a new snapshot alone would leave deleted items in it. To rebuild"
                        + " it, stop the connector, delete the topic, reset its offset and resume");
    }

    /// Closes the watch. A further page would describe the table again and reopen it.
    @Override
    public void close() {
        records = null;
        if (changes != null) {
            changes.close();
            changes = null;
        }
    }
}
