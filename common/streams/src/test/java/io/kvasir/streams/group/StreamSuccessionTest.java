package io.kvasir.streams.group;

import static io.kvasir.model.table.StreamView.KEYS_ONLY;
import static io.kvasir.model.table.StreamView.NEW_IMAGE;
import static io.kvasir.testkit.cluster.FakeCluster.TABLE;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Deadline;
import io.kvasir.model.item.AttributeValue.NumberValue;
import io.kvasir.model.table.ChangeStream.State;
import io.kvasir.routing.Caller;
import io.kvasir.routing.DataPlane;
import io.kvasir.streams.group.Groups.Settling;
import io.kvasir.streams.group.TakeChanges.Start;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class StreamSuccessionTest {
    private static final GroupName GROUP = new GroupName(TABLE.name(), "search");

    private final MemoryTable table = new MemoryTable();
    private final MemoryGroupStates states = new MemoryGroupStates();
    private Instant now = Instant.parse("2030-01-01T00:00:00Z");
    private final Groups groups = new Groups(states, table, table, Runnable::run, () -> now);
    private final MemoryStream first = table.enable(KEYS_ONLY);

    private static Caller caller() {
        return Caller.anonymous("test", Deadline.after(1, TimeUnit.HOURS));
    }

    private TakenChanges take(Start start) {
        TakeChanges request = new TakeChanges(GROUP, start, 1, Duration.ZERO, Optional.empty());
        return DataPlane.await(groups.take(request, caller()));
    }

    private void acknowledge(TakenChanges taken) {
        assertThat(
                        DataPlane.await(
                                groups.settle(
                                        GROUP, taken.receipt(), Settling.PROCESSED, caller())))
                .isTrue();
    }

    /// Processes all changes, and returns each as `stream:item`, with `gap` before one after a gap.
    private List<String> drain(Start start) {
        List<String> seen = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            now = now.plusSeconds(1);
            TakenChanges taken = take(start);
            if (taken.isGap()) {
                seen.add("gap");
            }
            for (var change : taken.changes()) {
                var item = (NumberValue) change.key().item().get("pk");
                seen.add(taken.stream() + ":" + item.value().value().intValue());
                acknowledge(taken);
            }
        }
        return seen;
    }

    @ParameterizedTest
    @EnumSource(Start.class)
    void finishesOlderStreamsFirst(Start start) {
        assertThat(drain(start)).isEmpty();
        first.change(1);
        first.split(5);
        first.change(7);
        table.enable(KEYS_ONLY);
        table.enable(NEW_IMAGE).change(2);
        table.enable(KEYS_ONLY).change(3);
        assertThat(drain(start)).containsExactly("1:1", "1:7", "3:2", "4:3");
    }

    @Test
    void waitsForTheLastBatchOfTheOlderStream() {
        first.change(1);
        TakenChanges inFlight = take(Start.BEGINNING);
        table.enable(KEYS_ONLY).change(1);
        assertThat(take(Start.BEGINNING).changes()).isEmpty();
        acknowledge(inFlight);
        assertThat(drain(Start.BEGINNING)).containsExactly("2:1");
    }

    @Test
    void readsTheOlderStreamWhileTheNextIsBeingEnabled() {
        drain(Start.BEGINNING);
        first.change(1);
        table.enable(KEYS_ONLY).change(2);
        table.setState(1, State.DISABLING);
        table.setState(2, State.ENABLING);
        assertThat(drain(Start.BEGINNING)).containsExactly("1:1");
        table.setState(1, State.DISABLED);
        table.setState(2, State.ENABLED);
        assertThat(drain(Start.BEGINNING)).containsExactly("2:2");
    }

    @Test
    void neverReturnsToAStreamThatAnOlderRouterSkipped() {
        drain(Start.BEGINNING);
        first.change(1);
        table.enable(KEYS_ONLY).change(2);
        states.begin(new GroupStates.Reader(GROUP, TABLE.id(), 2), new LinkedHashMap<>(), caller());
        table.enable(KEYS_ONLY).change(3);
        assertThat(drain(Start.BEGINNING)).containsExactly("2:2", "3:3");
    }

    @Test
    void reportsAGapOnceIfAStreamExpiredUnread() {
        drain(Start.NOW);
        first.change(1);
        MemoryStream second = table.enable(KEYS_ONLY);
        second.change(2);
        second.change(3);
        table.expire(1);
        assertThat(drain(Start.NOW)).containsExactly("gap", "2:2", "2:3");
    }

    @Test
    void reportsAGapIfAStreamInBetweenExpired() {
        drain(Start.BEGINNING);
        table.enable(KEYS_ONLY).change(2);
        table.enable(KEYS_ONLY).change(3);
        table.expire(2);
        assertThat(drain(Start.BEGINNING)).containsExactly("gap", "3:3");
    }

    @Test
    void reportsNoGapIfTheExpiredStreamWasFinished() {
        first.change(1);
        first.close();
        assertThat(drain(Start.BEGINNING)).containsExactly("1:1");
        table.enable(KEYS_ONLY).change(2);
        table.expire(1);
        assertThat(drain(Start.BEGINNING)).containsExactly("2:2");
    }

    @Test
    void newGroupStartsWithTheOldestChangeOfTheCurrentViewType() {
        first.change(1);
        table.enable(NEW_IMAGE).change(2);
        table.enable(NEW_IMAGE).change(3);
        assertThat(drain(Start.BEGINNING)).containsExactly("2:2", "3:3");
    }

    @Test
    void newGroupThatStartsNowSkipsOlderStreams() {
        first.change(1);
        MemoryStream second = table.enable(KEYS_ONLY);
        second.change(2);
        assertThat(drain(Start.NOW)).isEmpty();
        second.change(3);
        assertThat(drain(Start.NOW)).containsExactly("2:3");
    }
}
