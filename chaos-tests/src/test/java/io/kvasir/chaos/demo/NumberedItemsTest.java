package io.kvasir.chaos.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class NumberedItemsTest {
    @Test
    void findsMissingChangedAndRepeatedItems() {
        NumberedItems items = new NumberedItems("a-", 10);
        List.of(0, 1, 2, 3).forEach(items::acknowledge);
        // The write of item 4 had an unknown outcome.
        List.of(0, 3, 3, 4).forEach(number -> items.scanned(items.item(number)));
        items.scanned(new NumberedItems("b-", 10).item(1));
        items.scanned(new NumberedItems("a-", 9).item(2));
        assertThat(items.differences())
                .containsExactly(
                        "a-1 is missing",
                        "a-2 is changed or repeated",
                        "a-3 is changed or repeated");
    }
}
