package io.kvasir.chaos.simulation.feature;

import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.table.Index;
import io.kvasir.node.partition.command.WriteOutcome;
import io.kvasir.testkit.Seed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// One table on a cluster without faults or clients, for tests that direct everything themselves.
final class QuietTable extends FeatureRun {
    final SimulatedTable table = tables.getFirst();

    /// The errors of the writes that were throttled.
    final List<String> throttled = new ArrayList<>();

    QuietTable(Feature... features) {
        super(new Seed(1), new Mix(List.of(Set.of(features)), Set.of()));
        start();
        while (controlPlane.serving().size() > 1) {
            controlPlane.merge();
            runFor(TIMEOUT);
        }
    }

    void add(Index index) {
        table.add(index);
        await(() -> isSettled(table), "the index is not backfilled");
    }

    void write(int number, int paddingChars) {
        String name = "item" + number;
        Item item =
                table.item(name, random)
                        .with("padding", AttributeValue.of("x".repeat(paddingChars)));
        submit(
                plainWrite(table.key(name), put(item)),
                outcome -> {
                    if (outcome instanceof WriteOutcome.Failed failed
                            && failed.code() == ErrorCode.THROTTLED) {
                        throttled.add(failed.message());
                    }
                });
    }

    void runFor(Duration time) {
        simulation.runFor(time);
    }
}
