package io.kvasir.control.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.table.AutoScaling;
import io.kvasir.model.table.Capacity;
import io.kvasir.model.table.ContributorInsights;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.IndexChange;
import io.kvasir.model.table.IndexProjection;
import io.kvasir.model.table.SettingsHistory;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableChange;
import io.kvasir.model.table.TableName;
import io.kvasir.model.table.TableSettings;
import io.kvasir.model.table.ThroughputChange;
import io.kvasir.model.table.ThroughputSettings;
import io.kvasir.model.table.WarmThroughput;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.TableSettingsCodec;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

class ThroughputChangesTest {
    private static final TableName NAME = new TableName("People");
    private static final Instant CREATED = Instant.parse("2026-03-01T10:00:00Z");
    private static final Capacity FIVE = new Capacity.Provisioned(5, 5);
    private static final ThroughputSettings WARM =
            ThroughputSettings.DEFAULT.with(new WarmThroughput(20, 30));
    private static final AutoScaling SCALING =
            new AutoScaling(
                    5,
                    50,
                    62.5,
                    new AutoScaling.Policy(
                            "p", "role", true, OptionalInt.of(0), OptionalInt.empty()));

    private ClusterState state = ClusterState.EMPTY;
    private Instant now = CREATED;

    private Reply run(Command command) {
        Evaluation evaluation = Evaluator.evaluate(state, command);
        state = evaluation.after(state);
        return evaluation.reply();
    }

    private Reply create(
            Capacity capacity, ThroughputSettings ofTable, ThroughputSettings ofIndex) {
        Index index =
                new Index(
                        "by-mail",
                        Index.Scope.GLOBAL,
                        0,
                        new KeyspaceId(0),
                        List.of(new KeyAttribute("mail", KeyType.S)),
                        List.of(),
                        IndexProjection.ALL,
                        capacity,
                        Index.State.CREATING);
        return run(
                new Command.CreateTable(
                        NAME,
                        KeySchema.of("id", KeyType.S),
                        TableSettings.DEFAULT.withCapacity(capacity).withThroughput(ofTable),
                        List.of(index.with(ofIndex)),
                        Optional.empty(),
                        "id",
                        "",
                        now));
    }

    private void create(Capacity capacity) {
        create(capacity, ThroughputSettings.DEFAULT, ThroughputSettings.DEFAULT);
    }

    /// Applies a change an hour after the last, passing it through the codec.
    private Reply change(TableChange change) {
        now = now.plus(Duration.ofHours(1));
        return run(
                new Command.UpdateTable(
                        NAME,
                        TableSettingsCodec.fromWire(TableSettingsCodec.toWire(NAME, change)),
                        now));
    }

    private Reply change(ThroughputChange change) {
        return change(TableChange.builder().throughput(change).build());
    }

    private void change(Capacity capacity) {
        change(
                TableChange.builder()
                        .capacity(capacity)
                        .build()
                        .with(List.of(new IndexChange.Update("by-mail", capacity))));
    }

    /// Returns the table as routers receive it.
    private Table table() {
        return ClusterCodec.fromWire(ClusterCodec.toWire(state.table(NAME).orElseThrow().table()));
    }

    private Index index() {
        return table().index("by-mail").orElseThrow();
    }

    private static String message(Reply reply) {
        return ((Reply.Refused) reply).failure().message();
    }

    @Test
    void changesOnlyTheNamedSettings() {
        create(FIVE, WARM, WARM);

        change(
                ThroughputChange.ofTable()
                        .withWarm(new WarmThroughput(0, 40))
                        .withReadScaling(SCALING));
        change(ThroughputChange.ofIndex("by-mail").withWriteScaling(SCALING));
        change(
                ThroughputChange.ofIndex("by-mail")
                        .withInsights(ContributorInsights.THROTTLED_KEYS));

        assertThat(table().settings().throughput())
                .isEqualTo(
                        new ThroughputSettings(
                                new WarmThroughput(20, 40),
                                SCALING,
                                AutoScaling.DISABLED,
                                ContributorInsights.DISABLED));
        assertThat(index().throughput())
                .isEqualTo(
                        new ThroughputSettings(
                                WARM.warm(),
                                AutoScaling.DISABLED,
                                SCALING,
                                ContributorInsights.THROTTLED_KEYS));
        assertThat(index().history().insightsAt()).contains(now);
        assertThat(table().history()).isEqualTo(SettingsHistory.NONE);

        change(ThroughputChange.ofTable().withReadScaling(AutoScaling.DISABLED));
        assertThat(table().settings().throughput().hasAutoScaling()).isFalse();
    }

    @Test
    void keepsScaledUnitsOfTheDimensionWhoseScalingEnds() {
        create(FIVE);
        List<ThroughputChange> both =
                List.of(ThroughputChange.ofTable(), ThroughputChange.ofIndex("by-mail"));
        both.forEach(each -> change(each.withReadScaling(SCALING).withWriteScaling(SCALING)));
        Capacity high = new Capacity.Provisioned(300, 500);
        Optional<Table> scaled =
                Optional.of(
                        table().with(table().settings().withCapacity(high))
                                .with(List.of(index().with(high))));

        for (ThroughputChange each : both) {
            TableChange.Builder off =
                    TableChange.builder().throughput(each.withWriteScaling(AutoScaling.DISABLED));
            run(new Command.UpdateTable(NAME, off.build(), now, scaled));
        }
        assertThat(List.of(table().settings().capacity(), index().capacity()))
                .containsOnly(new Capacity.Provisioned(5, 500));

        TableChange explicit =
                TableChange.builder()
                        .throughput(both.getFirst().withReadScaling(AutoScaling.DISABLED))
                        .capacity(FIVE)
                        .build();
        run(new Command.UpdateTable(NAME, explicit, now, scaled));
        assertThat(table().settings().capacity()).isEqualTo(FIVE);
    }

    @Test
    void autoScalingRequiresProvisionedCapacity() {
        create(FIVE);
        change(ThroughputChange.ofTable().withReadScaling(SCALING));
        change(ThroughputChange.ofIndex("by-mail").withReadScaling(SCALING));

        change(Capacity.OnDemand.UNLIMITED);

        assertThat(table().settings().throughput()).isEqualTo(ThroughputSettings.DEFAULT);
        assertThat(index().throughput()).isEqualTo(ThroughputSettings.DEFAULT);
        assertThat(message(change(ThroughputChange.ofTable().withWriteScaling(SCALING))))
                .contains("table People is on demand");
        assertThat(message(change(ThroughputChange.ofIndex("by-mail").withReadScaling(SCALING))))
                .contains("index by-mail is on demand");
    }

    @Test
    void rejectsInvalidSettings() {
        create(FIVE);

        assertThat(message(change(ThroughputChange.ofIndex("none").withReadScaling(SCALING))))
                .contains("the specified index: none");
        assertThatThrownBy(() -> new AutoScaling(9, 8, 70)).hasMessageContaining("from 9 to 8");
        assertThatThrownBy(() -> new AutoScaling(1, 8, Double.NaN))
                .hasMessageContaining("from 20 to 90");
    }

    @Test
    void recordsWhenCapacityChanged() {
        create(Capacity.OnDemand.UNLIMITED);
        change(FIVE);
        assertThat(table().history().onDemandAt()).contains(CREATED);
        assertThat(table().history().increasedAt()).isEmpty();

        change(new Capacity.Provisioned(9, 4));
        Instant increased = now;
        change(new Capacity.Provisioned(8, 4));

        for (SettingsHistory history : List.of(table().history(), index().history())) {
            assertThat(history.increasedAt()).contains(increased);
            assertThat(history.decreasedAt()).contains(now);
            assertThat(history.decreasesOn(now)).isEqualTo(2);
            assertThat(history.decreasesOn(Instant.parse("2026-03-02T00:00:00Z"))).isZero();
        }
        change(Capacity.OnDemand.UNLIMITED);
        assertThat(table().history().onDemandAt()).contains(now);
    }

    @Test
    void recordsThePeakOfWarmThroughput() {
        create(new Capacity.Provisioned(80, 60));
        change(TableChange.builder().capacity(FIVE).build());

        assertThat(table().history().warmPeak()).isEqualTo(new WarmThroughput(80, 60));
        assertThat(table().settings().throughput())
                .as("causes no split")
                .isEqualTo(ThroughputSettings.DEFAULT);
    }
}
