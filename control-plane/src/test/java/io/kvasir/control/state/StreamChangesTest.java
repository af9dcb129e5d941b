package io.kvasir.control.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.cluster.ClusterId;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.table.ChangeStream;
import io.kvasir.model.table.StreamChange;
import io.kvasir.model.table.StreamSettings;
import io.kvasir.model.table.StreamTagChange;
import io.kvasir.model.table.StreamView;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableChange;
import io.kvasir.model.table.TableName;
import io.kvasir.model.table.TableSettings;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.TableSettingsCodec;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StreamChangesTest {
    private static final TableName NAME = new TableName("orders");
    private static final Instant NOW = Instant.ofEpochSecond(1_800_000_000);
    private static final StreamSettings IMAGES = new StreamSettings(StreamView.NEW_IMAGE, 2);

    private ClusterState state =
            ClusterState.EMPTY.replay(
                    List.of(
                            new StateRecord.ClusterPut(
                                    new ClusterMark(Level.OF_BUILD, new ClusterId(7)))));

    private Reply run(Command command) {
        Evaluation evaluation = Evaluator.evaluate(state, command);
        state = evaluation.after(state);
        return evaluation.reply();
    }

    private Reply create(Optional<StreamSettings> stream) {
        return run(
                new Command.CreateTable(
                        NAME,
                        KeySchema.of("id", KeyType.S),
                        TableSettings.DEFAULT,
                        List.of(),
                        stream,
                        "id",
                        "",
                        NOW));
    }

    private Reply change(StreamChange change, Instant at) {
        return run(new Command.UpdateTable(NAME, TableChange.NONE.with(change), at));
    }

    private TableEntry entry() {
        return state.table(NAME).orElseThrow();
    }

    private ChangeStream latest() {
        return entry().table().stream().orElseThrow();
    }

    private void settle() {
        run(new Command.SettleStreams(NAME, "id", entry().rulesVersion()));
        run(new Command.SettleRules(NAME, "id", entry().rulesVersion()));
    }

    private static String message(Reply reply) {
        return ((Reply.Refused) reply).failure().message();
    }

    @Test
    void aTableWithAStreamServesOnceAllPartitionsRecordItsChanges() {
        create(Optional.of(IMAGES));
        assertThat(entry().table().state()).isEqualTo(Table.State.CREATING);
        assertThat(latest().state()).isEqualTo(ChangeStream.State.ENABLING);
        assertThat(state.changingTables()).containsExactly(entry());
        settle();
        assertThat(entry().table().state()).isEqualTo(Table.State.ACTIVE);
        assertThat(latest())
                .isEqualTo(
                        new ChangeStream(
                                1,
                                NOW,
                                StreamView.NEW_IMAGE,
                                ChangeStream.State.ENABLED,
                                2,
                                Optional.empty()));
    }

    /// Partitions record changes even while an index backfill takes hours.
    @Test
    void streamIsEnabledWithoutWaitingForOtherRuleWork() {
        create(Optional.empty());
        change(new StreamChange.Enable(IMAGES), NOW);
        run(new Command.SettleStreams(NAME, "id", entry().rulesVersion() - 1));
        assertThat(latest().state()).isEqualTo(ChangeStream.State.ENABLING);
        run(new Command.SettleStreams(NAME, "id", entry().rulesVersion()));
        assertThat(latest().state()).isEqualTo(ChangeStream.State.ENABLED);
        assertThat(state.changingTables()).containsExactly(entry());
    }

    @Test
    void endedStreamIsRetainedAndItsNumberIsNotReused() {
        create(Optional.of(IMAGES));
        settle();
        Instant end = NOW.plusSeconds(60);
        change(new StreamChange.Disable(), end);
        assertThat(latest().state()).isEqualTo(ChangeStream.State.DISABLING);
        settle();
        assertThat(latest().state()).isEqualTo(ChangeStream.State.DISABLED);
        assertThat(state.catalog().expiredAt(Instant.MAX)).containsExactly(entry());

        TableEntry before = entry();
        run(new Command.ForgetStreams(NAME, "id", end.plus(Duration.ofHours(2))));
        assertThat(entry()).isEqualTo(before);
        run(new Command.ForgetStreams(NAME, "id", end.plus(Duration.ofHours(2)).plusMillis(1)));
        assertThat(entry().table().streams()).isEmpty();
        assertThat(entry().rulesVersion()).isGreaterThan(before.rulesVersion());
        assertThat(state.catalog().expiredAt(Instant.MAX)).isEmpty();

        change(new StreamChange.Enable(IMAGES), end);
        assertThat(latest().number()).isEqualTo(2);
    }

    @Test
    void twoStreamsOfOneMillisecondHaveDifferentTimes() {
        create(Optional.of(IMAGES));
        change(new StreamChange.Disable(), NOW);
        change(new StreamChange.Enable(IMAGES), NOW);
        assertThat(entry().table().streams())
                .extracting(ChangeStream::createdAt)
                .containsExactly(NOW, NOW.plusMillis(1));
    }

    @Test
    void rejectsEnablingEnabledOrDisablingDisabledStream() {
        create(Optional.empty());
        assertThat(message(change(new StreamChange.Disable(), NOW)))
                .isEqualTo("Table has no stream to disable: TableName: orders");
        assertThat(message(change(new StreamChange.Retain(3), NOW)))
                .isEqualTo("retention_hours requires an enabled stream: TableName: orders");
        change(new StreamChange.Enable(IMAGES), NOW);
        settle();
        assertThat(message(change(new StreamChange.Enable(IMAGES), NOW)))
                .isEqualTo("Table already has an enabled stream: TableName: orders");
    }

    @Test
    void retryOfAChangeInProgressIsAcceptedAndChangesNothing() {
        create(Optional.empty());
        Reply enabled = change(new StreamChange.Enable(IMAGES), NOW);
        assertThat(change(new StreamChange.Enable(IMAGES), NOW.plusSeconds(9))).isEqualTo(enabled);
        StreamChange otherView = new StreamChange.Enable(new StreamSettings(StreamView.KEYS_ONLY));
        assertThat(message(change(otherView, NOW))).contains("already has an enabled stream");
        settle();
        Reply disabled = change(new StreamChange.Disable(), NOW);
        assertThat(change(new StreamChange.Disable(), NOW.plusSeconds(9))).isEqualTo(disabled);
    }

    @Test
    void retentionChangeProducesNewRules() {
        create(Optional.of(IMAGES));
        settle();
        long before = entry().rulesVersion();
        change(new StreamChange.Retain(2), NOW);
        assertThat(entry().rulesVersion()).isEqualTo(before);
        change(new StreamChange.Retain(720), NOW);
        assertThat(entry().rulesVersion()).isEqualTo(before + 1);
        assertThat(latest().state()).isEqualTo(ChangeStream.State.ENABLED);
        assertThat(latest().retentionHours()).isEqualTo(720);
    }

    @Test
    void limitsStreamsPerTable() {
        create(Optional.of(IMAGES));
        for (int i = 1; i < ChangeStream.STREAMS_MAX; i++) {
            change(new StreamChange.Disable(), NOW);
            change(new StreamChange.Enable(IMAGES), NOW);
        }
        change(new StreamChange.Disable(), NOW);
        assertThat(message(change(new StreamChange.Enable(IMAGES), NOW)))
                .contains("has 20 streams that can still be read; the limit is 20");
    }

    @Test
    void snapshotsKeepStreams() {
        create(Optional.of(IMAGES));
        change(new StreamChange.Disable(), NOW.plusSeconds(9));
        ClusterState read = StateCodec.snapshot(StateCodec.snapshot(state));
        assertThat(read.table(NAME)).contains(entry());
        assertThat(read.catalog().expiredAt(Instant.MAX)).containsExactly(entry());
    }

    private Reply tag(int stream, int count) {
        SequencedMap<String, String> tags = new LinkedHashMap<>();
        IntStream.range(0, count).forEach(i -> tags.put("key" + i, "value"));
        TableChange change =
                TableChange.builder()
                        .streamTags(new StreamTagChange(stream, tags, List.of()))
                        .build();
        return run(
                new Command.UpdateTable(
                        NAME,
                        TableSettingsCodec.fromWire(TableSettingsCodec.toWire(NAME, change)),
                        NOW));
    }

    @Test
    void tagsBelongToOneStream() {
        create(Optional.of(IMAGES));

        tag(1, 1);
        change(new StreamChange.Disable(), NOW);
        change(new StreamChange.Enable(IMAGES), NOW);

        assertThat(message(tag(3, 1))).contains("no stream with number 3");
        assertThat(message(tag(2, 51))).contains("51 tags; the limit is 50");
        assertThat(
                        ClusterCodec.fromWire(
                                        ClusterCodec.toWire(
                                                state.table(NAME).orElseThrow().table()))
                                .streams())
                .extracting(stream -> stream.tags().size())
                .containsExactly(1, 0);
    }
}
