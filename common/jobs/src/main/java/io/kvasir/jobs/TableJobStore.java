package io.kvasir.jobs;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Deadline;
import io.kvasir.model.Bytes;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.AttributeValue.BinaryValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.table.SystemTableNames;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.internal.v1.StoredJob;
import io.kvasir.proto.v1.ListChangedRequest;
import io.kvasir.proto.v1.ListChangedResponse;
import io.kvasir.routing.Caller;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.SystemTables;
import io.kvasir.routing.TableAdmin;
import io.kvasir.routing.request.DeleteItem;
import io.kvasir.routing.request.EncodedItem;
import io.kvasir.routing.request.Page;
import io.kvasir.routing.request.PageOptions;
import io.kvasir.routing.request.PutItem;
import io.kvasir.routing.request.Query;
import io.kvasir.routing.request.ReadOptions;
import io.kvasir.routing.request.Scan;
import io.kvasir.routing.request.Substitutions;
import io.kvasir.routing.request.WriteOptions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;

/// The job store in the table `kvasir.jobs`, which is created with the first job.
public final class TableJobStore implements JobStore, JobCache.Source {
    private static final TableName TABLE = SystemTableNames.JOBS;

    private static final KeySchema KEYS = KeySchema.of("kind", KeyType.S, "id", KeyType.S);
    private static final long TIMEOUT_SECONDS = 10;

    private final DataPlane data;
    private final TableAdmin tables;

    private final BiFunction<ListChangedRequest, Deadline, CompletableFuture<ListChangedResponse>>
            changes;
    private final JobCache cache = new JobCache(this);

    /// @param changes serves `kvasir.v1.Cache/ListChanged`
    public TableJobStore(
            DataPlane data,
            TableAdmin tables,
            BiFunction<ListChangedRequest, Deadline, CompletableFuture<ListChangedResponse>>
                    changes) {
        this.changes = changes;
        this.data = data;
        this.tables = tables;
    }

    @Override
    public Optional<Job> get(String kind, String id) {
        if (kind.equals(Jobs.NOTE_KIND)) {
            cache.expect(new Job.Key(kind, id));
        }
        return id.isEmpty()
                ? Optional.empty()
                : query("kind = :kind AND id = :id", kind, id).stream().findFirst();
    }

    @Override
    public List<Job> list(String kind, String idPrefix) {
        return query(
                idPrefix.isEmpty() ? "kind = :kind" : "kind = :kind AND begins_with(id, :id)",
                kind,
                idPrefix);
    }

    private List<Job> query(String condition, String kind, String id) {
        Map<String, AttributeValue> values =
                id.isEmpty()
                        ? Map.of(":kind", AttributeValue.of(kind))
                        : Map.of(":kind", AttributeValue.of(kind), ":id", AttributeValue.of(id));
        PageOptions options =
                PageOptions.DEFAULT
                        .withSubstitutions(new Substitutions(Map.of(), values))
                        .withRead(ReadOptions.STRONG);
        return jobs(after ->
                data.query(
                        new Query(TABLE, condition, false, options.startingAfter(after)),
                        caller()));
    }

    @Override
    public Map<Job.Key, Job> upcoming(Instant now) {
        return exists() ? cache.refreshed(now) : Map.of();
    }

    @Override
    public List<Job> running() {
        return exists() ? dueBy(Instant.ofEpochMilli(Long.MAX_VALUE)) : List.of();
    }

    private boolean exists() {
        return tables.cached(TABLE)
                .filter(table -> table.state() != Table.State.CREATING)
                .isPresent();
    }

    @Override
    public ListChangedResponse changedSince(ByteString position) {
        var request = ListChangedRequest.newBuilder().setTable(TABLE.value()).setPosition(position);
        return DataPlane.await(changes.apply(request.build(), caller().deadline()));
    }

    @Override
    public List<Job> dueBy(Instant latest) {
        Substitutions time =
                new Substitutions(
                        Map.of(), Map.of(":latest", AttributeValue.of(latest.toEpochMilli())));
        return jobs(after ->
                data.scan(
                        new Scan(
                                TABLE,
                                new PageOptions(
                                        "due <= :latest",
                                        "",
                                        time,
                                        0,
                                        after,
                                        false,
                                        ReadOptions.STRONG)),
                        caller()));
    }

    @Override
    public boolean put(Job job, String revision) {
        if (revision.isEmpty()) {
            SystemTables.create(tables, TABLE, KEYS, caller());
        }
        cache.expect(job.key());
        Item item =
                key(job).with("revision", AttributeValue.of(job.stored().getRevision()))
                        .with("job", AttributeValue.of(Bytes.ofOwned(job.stored().toByteArray())));
        if (job.stored().hasDueMillis()) {
            item = item.with("due", AttributeValue.of(job.stored().getDueMillis()));
        }
        return SystemTables.isApplied(
                data.put(new PutItem(TABLE, EncodedItem.of(item), ifRevision(revision)), caller()));
    }

    @Override
    public boolean delete(Job job) {
        return SystemTables.isApplied(
                data.delete(
                        new DeleteItem(TABLE, key(job), ifRevision(job.stored().getRevision())),
                        caller()));
    }

    private static WriteOptions ifRevision(String revision) {
        return revision.isEmpty()
                ? SystemTables.onceIf("attribute_not_exists(id)", Map.of(), Map.of())
                : SystemTables.onceIf(
                        "revision = :seen", Map.of(), Map.of(":seen", AttributeValue.of(revision)));
    }

    private static List<Job> jobs(Function<Optional<Item>, CompletableFuture<Page>> pages) {
        List<Job> jobs = new ArrayList<>();
        for (Item item : SystemTables.items(pages)) {
            if (item.get("job") instanceof BinaryValue(Bytes bytes)) {
                try {
                    jobs.add(new Job(StoredJob.parseFrom(bytes.array())));
                } catch (InvalidProtocolBufferException e) {
                    throw new IllegalStateException(
                            "item " + item.get("id") + " of " + TABLE + " is corrupt", e);
                }
            }
        }
        return jobs;
    }

    private static Item key(Job job) {
        return Item.of("kind", AttributeValue.of(job.kind()))
                .with("id", AttributeValue.of(job.id()));
    }

    private static Caller caller() {
        return Caller.anonymous("Jobs", Deadline.after(TIMEOUT_SECONDS, TimeUnit.SECONDS));
    }
}
