package io.kvasir.control.service;

import io.grpc.BindableService;
import io.grpc.stub.StreamObserver;
import io.kvasir.control.capacity.Enforcement;
import io.kvasir.control.log.CommandLog;
import io.kvasir.control.reconcile.LiveCluster;
import io.kvasir.control.state.ClusterState;
import io.kvasir.control.state.Command;
import io.kvasir.control.state.Reply;
import io.kvasir.control.state.TableEntry;
import io.kvasir.model.Limits;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.item.ItemSize;
import io.kvasir.model.table.CacheBound;
import io.kvasir.model.table.JobTable;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableChange;
import io.kvasir.model.table.TableName;
import io.kvasir.model.table.managed.ManagedState;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.IndexCodec;
import io.kvasir.proto.StreamCodec;
import io.kvasir.proto.TableSettingsCodec;
import io.kvasir.proto.v1.CreateTableRequest;
import io.kvasir.proto.v1.DeleteTableRequest;
import io.kvasir.proto.v1.DescribeTableRequest;
import io.kvasir.proto.v1.ListHotKeysRequest;
import io.kvasir.proto.v1.ListHotKeysResponse;
import io.kvasir.proto.v1.ListTablesRequest;
import io.kvasir.proto.v1.ListTablesResponse;
import io.kvasir.proto.v1.TableResponse;
import io.kvasir.proto.v1.TablesGrpc;
import io.kvasir.proto.v1.UpdateTableRequest;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/// The kvasir.v1.Tables service. It is linearizable: writes are committed, and reads pass a read
/// barrier (ReadIndex).
public final class TablesService extends TablesGrpc.TablesImplBase {
    private static final int LIST_MAX = 100;

    private final CommandLog commands;
    private final LeaderGate gate;
    private final Supplier<ClusterState> state;
    private final TableWaits waits;
    private final TableSizes sizes;
    private final StrongRegions regions;
    private final UnaryOperator<Table> scaled;
    private final BiFunction<Table, String, ListHotKeysResponse> hotKeys;

    private final InstantSource clock;

    /// @param scaled applies auto scaling to the provisioned units of a table in a response
    /// @param hotKeys lists the hot keys of a table, or of its index with the given name
    public TablesService(
            CommandLog commands,
            LeaderGate gate,
            Supplier<ClusterState> state,
            TableWaits waits,
            TableSizes sizes,
            StrongRegions regions,
            UnaryOperator<Table> scaled,
            BiFunction<Table, String, ListHotKeysResponse> hotKeys,
            InstantSource clock) {
        this.commands = commands;
        this.gate = gate;
        this.state = state;
        this.waits = waits;
        this.sizes = sizes;
        this.regions = regions;
        this.scaled = scaled;
        this.hotKeys = hotKeys;

        this.clock = clock;
    }

    /// The internal service for the managed state of the same tables.
    public BindableService managed(LiveCluster cluster) {
        return new ManagedTablesService(
                this, commands, sizes, regions, gate, state, waits, clock, cluster);
    }

    @Override
    public void createTable(CreateTableRequest request, StreamObserver<TableResponse> reply) {
        Calls.respond(
                reply,
                () -> {
                    String token = request.getClientRequestToken();
                    int tokenBytes = ItemSize.utf8Length(token);
                    if (tokenBytes > Limits.CLIENT_REQUEST_TOKEN_BYTES_MAX) {
                        throw new InvalidArgumentException(
                                "client_request_token has "
                                        + tokenBytes
                                        + " bytes; the limit is "
                                        + Limits.CLIENT_REQUEST_TOKEN_BYTES_MAX);
                    }
                    Table made = create(request, token, ManagedState.NONE);
                    return response(waits.awaitTimeToLive(waits.awaitCreated(made)));
                });
    }

    Table create(CreateTableRequest request, String token, ManagedState managed)
            throws InterruptedException {
        TableName name = new TableName(request.getTable());
        request.getIndexesList().forEach(TablesService::requireProjectedOnce);
        requireValidTags(TableSettingsCodec.fromWire(request.getSettings()).tags());
        gate.requireLeading();
        waits.awaitLevel();
        waits.awaitFree(name);
        return run(
                new Command.CreateTable(
                        name,
                        ClusterCodec.fromWire(request.getKeySchema()),
                        TableSettingsCodec.fromWire(request.getSettings()),
                        request.getIndexesList().stream().map(IndexCodec::fromWire).toList(),
                        request.hasStream()
                                ? Optional.of(StreamCodec.fromWire(request.getStream()))
                                : Optional.empty(),
                        UUID.randomUUID().toString(),
                        token,
                        clock.instant(),
                        managed));
    }

    @Override
    public void updateTable(UpdateTableRequest request, StreamObserver<TableResponse> reply) {
        Calls.respond(
                reply,
                () -> {
                    request.getIndexChangesList()
                            .forEach(change -> requireProjectedOnce(change.getCreate()));

                    TableName name = JobTable.requireOther(new TableName(request.getTable()));
                    TableChange change = TableSettingsCodec.fromWire(request);
                    requireValidTags(change.tagsPut());
                    Optional<Table> now =
                            state.get().table(name).map(TableEntry::table).map(scaled);
                    Table updated =
                            run(new Command.UpdateTable(name, change, clock.instant(), now));
                    if (change.stream().isPresent()) {
                        updated = waits.awaitStream(updated);
                    }
                    if (change.timeToLiveAttribute().isPresent()) {
                        updated = waits.awaitTimeToLive(sizes.of(updated));
                    }
                    return response(updated);
                });
    }

    /// Checked here, not in the state machine, which must still replay what earlier versions
    /// accepted.
    private static void requireValidTags(Map<String, String> tags) {
        Enforcement.requireValidTag(tags);
        CacheBound.requireValid(tags);
    }

    private static void requireProjectedOnce(io.kvasir.proto.v1.Index index) {
        Set<String> seen = new HashSet<>();
        for (String name : index.getProjection().getInclude().getNamesList()) {
            if (!seen.add(name)) {
                throw new InvalidArgumentException(
                        "index '" + index.getName() + "' includes attribute '" + name + "' twice");
            }
        }
    }

    @Override
    public void deleteTable(DeleteTableRequest request, StreamObserver<TableResponse> reply) {
        Calls.respond(
                reply,
                () -> {
                    TableName name = JobTable.requireOther(new TableName(request.getTable()));
                    TableResponse deleted =
                            response(run(new Command.DeleteTable(name, clock.instant())));
                    waits.awaitArchived(name);
                    return deleted;
                });
    }

    Table run(Command command) throws InterruptedException {
        return switch (Calls.run(commands, gate, command)) {
            case Reply.OfTable(Table table) -> table;
            case Reply.Done _,
                    Reply.OfSplit _,
                    Reply.OfMerge _,
                    Reply.OfConfig _,
                    Reply.Refused _ ->
                    throw new IllegalStateException(command + " returned no table");
        };
    }

    @Override
    public void describeTable(DescribeTableRequest request, StreamObserver<TableResponse> reply) {
        Calls.respond(
                reply,
                () -> {
                    Table table = present(new TableName(request.getTable()));
                    return sized(request.getWithSize() ? sizes.awaited(table) : sizes.of(table));
                });
    }

    @Override
    public void listHotKeys(ListHotKeysRequest request, StreamObserver<ListHotKeysResponse> reply) {
        Calls.respond(
                reply,
                () ->
                        hotKeys.apply(
                                present(new TableName(request.getTable())), request.getIndex()));
    }

    private Table present(TableName name) throws InterruptedException {
        gate.passReadBarrier();
        return state.get()
                .presentTable(name)
                .orElseThrow(() ->
                        new RequestFailedException(
                                ErrorCode.TABLE_NOT_FOUND, "Table not found: " + name))
                .table();
    }

    @Override
    public void listTables(ListTablesRequest request, StreamObserver<ListTablesResponse> reply) {
        Calls.respond(
                reply,
                () -> {
                    int limit = request.getLimit() == 0 ? LIST_MAX : request.getLimit();
                    if (limit < 1 || limit > LIST_MAX) {
                        throw new InvalidArgumentException(
                                "limit is "
                                        + Integer.toUnsignedString(limit)
                                        + "; it must be from 1 to "
                                        + LIST_MAX);
                    }
                    gate.passReadBarrier();
                    return page(state.get().tables(), request.getExclusiveStartTable(), limit);
                });
    }

    private static ListTablesResponse page(
            NavigableMap<TableName, TableEntry> all, String after, int limit) {
        NavigableMap<TableName, TableEntry> rest =
                after.isEmpty() ? all : all.tailMap(new TableName(after), false);
        ListTablesResponse.Builder page = ListTablesResponse.newBuilder();
        for (TableEntry entry : rest.values()) {
            if (entry.isDeleted() || entry.table().name().equals(JobTable.NAME)) {
                continue;
            }
            if (page.getTablesCount() == limit) {
                return page.setLastEvaluatedTable(page.getTables(limit - 1)).build();
            }
            page.addTables(entry.table().name().value());
        }
        return page.build();
    }

    private TableResponse response(Table table) {
        return sized(sizes.of(table));
    }

    private TableResponse sized(Table table) {
        return TableResponse.newBuilder()
                .setTable(ClusterCodec.toWire(regions.withStatus(scaled.apply(table))))
                .build();
    }
}
