package io.kvasir.jobs.region;

import com.google.protobuf.TextFormat;
import io.kvasir.control.state.ClusterState;
import io.kvasir.control.state.Command;
import io.kvasir.control.state.Evaluation;
import io.kvasir.control.state.Evaluator;
import io.kvasir.control.state.Reply;
import io.kvasir.control.state.TableEntry;
import io.kvasir.jobs.Jobs;
import io.kvasir.jobs.MemoryJobStore;
import io.kvasir.model.cluster.ClusterId;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.model.table.TableSettings;
import io.kvasir.model.table.managed.ManagedState;
import io.kvasir.model.table.managed.Replication;
import io.kvasir.proto.ManagedCodec;
import io.kvasir.proto.TableSettingsCodec;
import io.kvasir.proto.internal.v1.ManagedChange;
import io.kvasir.proto.internal.v1.MemberState;
import io.kvasir.proto.internal.v1.ReplicaGroup;
import io.kvasir.proto.v1.CreateTableRequest;
import io.kvasir.proto.v1.UpdateTableRequest;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

/// An active replica without items, on the control plane's real state machine.
final class SettingsRegion implements ReplicaTables {
    private static final TableName TABLE = new TableName("global");
    private static final String ID = "id";

    final String name;
    final Region region;

    private final InstantSource clock;
    private ClusterState state = ClusterState.EMPTY;

    /// @param group its members' ids are the names of their regions
    SettingsRegion(String name, ReplicaGroup group, InstantSource clock) {
        this.name = name;
        this.clock = clock;
        this.region =
                new Region(
                        name,
                        this,
                        null,
                        new Jobs(new MemoryJobStore(), clock),
                        null,
                        Duration.ZERO);
        run(new Command.RaiseLevel(Level.OF_BUILD, new ClusterId(1)));
        run(
                new Command.CreateTable(
                        TABLE,
                        KeySchema.of("key", KeyType.S),
                        TableSettings.DEFAULT,
                        List.of(),
                        Optional.empty(),
                        ID,
                        "",
                        clock.instant(),
                        ManagedState.NONE));
        region.change(
                TABLE,
                stored -> stored.with(MemberState.newBuilder().setSelf(name).setGroup(group)));
        region.change(TABLE, same -> same);
    }

    /// Changes the table as a user does, and completes the change in its partitions.
    ///
    /// @param update an `UpdateTableRequest` in text format
    void change(String update) {
        try {
            var request = TextFormat.parse(update, UpdateTableRequest.class);
            run(
                    new Command.UpdateTable(
                            TABLE, TableSettingsCodec.fromWire(request), clock.instant()));
        } catch (TextFormat.ParseException e) {
            throw new IllegalArgumentException(update, e);
        }
        settle();
    }

    /// Completes backfills, deletions of indexes, and changes of TTL and streams.
    void settle() {
        for (int i = 0; i < 2; i++) {
            run(new Command.SettleRules(TABLE, ID, entry().rulesVersion()));
        }
        entry().dropped().forEach(index -> run(new Command.ForgetIndex(TABLE, ID, index)));
        run(new Command.ForgetStreams(TABLE, ID, clock.instant()));
    }

    /// Gossips one way.
    void learnFrom(SettingsRegion other) {
        ReplicaGroup view = other.region.change(TABLE, same -> same).group();
        region.change(TABLE, stored -> stored.informed(other.name, view));
    }

    void reconcile() {
        new SettingsReconciler(region).step(replica());
    }

    LocalReplica replica() {
        return LocalReplica.of(table());
    }

    Table table() {
        return entry().table();
    }

    private TableEntry entry() {
        return state.table(TABLE).orElseThrow();
    }

    private void run(Command command) {
        Evaluation evaluation = Evaluator.evaluate(state, command);
        if (evaluation.reply() instanceof Reply.Refused(var failure)) {
            throw new RequestFailedException(failure);
        }
        state = evaluation.after(state);
    }

    @Override
    public Optional<Table> describe(TableName wanted) {
        return Optional.of(table());
    }

    @Override
    public Optional<Table> cached(TableName wanted) {
        return describe(wanted);
    }

    @Override
    public Table update(Table table, UpdateTableRequest settings, Replication replication) {
        run(
                new Command.ChangeManaged(
                        new Command.UpdateTable(
                                TABLE, TableSettingsCodec.fromWire(settings), clock.instant()),
                        ManagedChange.newBuilder()
                                .setTableId(ID)
                                .setReplication(ManagedCodec.toWire(replication))
                                .build()));
        return table();
    }

    @Override
    public Table create(CreateTableRequest definition, Replication replication) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void open(Table table) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void delete(Table table) {
        throw new UnsupportedOperationException();
    }
}
