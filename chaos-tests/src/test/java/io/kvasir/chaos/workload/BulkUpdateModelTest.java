package io.kvasir.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.proto.v1.BulkOperation;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Item 0 is incremented, item 1 leaves the team after the scan has updated it, and item 2 is
/// deleted.
class BulkUpdateModelTest {
    private static final Item KEPT = item(0, 1, 1, 3);
    private static final Item MOVED =
            item(1, 0, 1, 1).with(BulkUpdateModel.TEAM, BulkUpdateModel.OTHER);

    private final BulkUpdateModel model = new BulkUpdateModel(3);

    @BeforeEach
    void write() {
        model.incremented(0, item(0, 0, 0, 3));
        model.moved(1, item(1, 0, 1, 1));
        model.deleted(2, item(2, 0, 0, 2));
    }

    @Test
    void acceptsOnlyTheExactItemsAndCounts() {
        assertThat(differences(2, KEPT, MOVED)).isEmpty();

        assertThat(differences(2, item(0, 1, 2, 3), MOVED)).as("applied twice").isNotEmpty();
        assertThat(differences(2, item(0, 1, 1, 6), MOVED)).as("selected twice").isNotEmpty();
        assertThat(differences(2, item(0, 1, 0, 3), MOVED)).as("missed").isNotEmpty();
        assertThat(differences(2, item(0, 0, 1, 3), MOVED)).as("a lost write").isNotEmpty();
        assertThat(differences(2, KEPT, MOVED.with(BulkUpdateModel.RANK, AttributeValue.of(4))))
                .as("no longer selected")
                .isNotEmpty();
        assertThat(differences(2, KEPT, MOVED, BulkUpdateModel.key(2))).as("revived").isNotEmpty();
        assertThat(differences(3, KEPT, MOVED)).as("miscounted").isNotEmpty();
    }

    @Test
    void reportsASecondUpdateOfAnItemThatIsThenDeleted() {
        model.deleted(0, item(0, 1, 2, 3));

        assertThat(differences(2, MOVED)).singleElement().asString().startsWith("had ");
    }

    private List<String> differences(int scanned, Item... found) {
        var job = BulkOperation.newBuilder().setState(BulkOperation.State.COMPLETED);
        return model.differences(
                List.of(found),
                job.setChangedItems(scanned).build(),
                job.setChangedItems(1).build());
    }

    private static Item item(int number, int writes, int scans, int rank) {
        return BulkUpdateModel.initial(number)
                .with(BulkUpdateModel.WRITES, AttributeValue.of(writes))
                .with(BulkUpdateModel.SCANS, AttributeValue.of(scans))
                .with(BulkUpdateModel.RANK, AttributeValue.of(rank));
    }
}
