package io.kvasir.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.engines.index.IndexView;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import java.util.List;
import org.junit.jupiter.api.Test;

class IndexEqualityTest {
    private static final IndexView SPARSE = new IndexView(IndexClient.SCHEMA, IndexClient.SPARSE);
    private static final IndexView LATE = new IndexView(IndexClient.SCHEMA, IndexClient.LATE);

    private static final Item KEY =
            Item.of("k", AttributeValue.of("a")).with("s", AttributeValue.of(1));
    private static final Item ENTRY =
            KEY.with("g", AttributeValue.of("x")).with("n", AttributeValue.of(7));
    private static final Item ITEM = ENTRY.with("v", AttributeValue.of(9));

    @Test
    void acceptsIndexMatchingItsProjection() {
        Item without = KEY.with("s", AttributeValue.of(2)).with("n", AttributeValue.of(7));
        List<Item> items = List.of(ITEM, without);
        assertThat(IndexEquality.differences(SPARSE, items, List.of(ENTRY))).isEmpty();
        assertThat(IndexEquality.differences(LATE, items, List.of(without, ITEM))).isEmpty();
    }

    @Test
    void detectsMissingStaleOrphanedAndDuplicateEntries() {
        List<Item> items = List.of(ITEM);
        Item elsewhere = ENTRY.with("g", AttributeValue.of("y"));
        assertThat(IndexEquality.differences(SPARSE, items, List.of()))
                .containsExactly("index sparse lacks " + ENTRY);
        assertThat(IndexEquality.differences(SPARSE, items, List.of(ITEM)))
                .containsExactly("index sparse shows " + ITEM + " for " + ENTRY);
        assertThat(IndexEquality.differences(SPARSE, items, List.of(ENTRY, elsewhere)))
                .containsExactly("index sparse shows " + elsewhere + " for " + ENTRY);
        assertThat(IndexEquality.differences(SPARSE, items, List.of(ENTRY, ENTRY)))
                .containsExactly("index sparse shows " + ENTRY + " twice");
        assertThat(IndexEquality.differences(SPARSE, List.of(), List.of(ENTRY)))
                .containsExactly("index sparse shows " + ENTRY + " for null");
    }
}
