package io.kvasir.jobs.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Deadline;
import io.kvasir.proto.internal.v1.ItemRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PacedFillTest {
    private final List<Integer> steps = new ArrayList<>();
    private final List<ItemRecord> written = new ArrayList<>();
    private int deadlines;
    private int scale = 1;

    /// @param hasClients the response to each step, by its number
    private PacedFill fill(IntPredicate hasClients) {
        return new PacedFill(
                (records, _) -> {
                    steps.add(records.size());
                    written.addAll(records);
                    return hasClients.test(steps.size()) ? scale : 0;
                },
                () -> Deadline.after(++deadlines, TimeUnit.SECONDS));
    }

    private static List<ItemRecord> batch(int records, int itemBytes) {
        ByteString item = ByteString.copyFrom(new byte[itemBytes]);
        return IntStream.range(0, records)
                .mapToObj(i -> ItemRecord.newBuilder().setVersion(i).setItem(item).build())
                .toList();
    }

    @Test
    void sendsWholeBatchesWhileTheNodesHaveNoClients() {
        PacedFill fill = fill(step -> step == 3 || step == 4);
        for (int i = 0; i < 3; i++) {
            fill.write(batch(1000, 10));
        }
        assertThat(steps).containsExactly(128, 872, 1000, 128, 128, 744);
    }

    @Test
    void besideClientsEachSmallStepHasItsOwnDeadline() {
        List<ItemRecord> batch = batch(14, 10_000);
        fill(_ -> true).write(batch);
        assertThat(steps).containsExactly(6, 6, 2);
        assertThat(deadlines).isEqualTo(3);
        assertThat(written).isEqualTo(batch);
    }

    @Test
    void stepsBesideClientsGrowWithTheDistance() {
        scale = 8;
        List<ItemRecord> batch = batch(110, 10_000);
        fill(_ -> true).write(batch);
        assertThat(steps).containsExactly(6, 52, 52);
        assertThat(written).isEqualTo(batch);
    }

    @Test
    void largeItemIsAStepOfItsOwn() {
        fill(_ -> true).write(batch(2, 400_000));
        assertThat(steps).containsExactly(1, 1);
    }
}
