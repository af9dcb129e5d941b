package io.kvasir.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.item.Item;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExportClientTest {
    @ParameterizedTest
    @CsvSource({
        "the same items in another order, b2 a1, 2, 2, 0",
        "an omission, a1, 2, 2, 1",
        "a later item, a1 b2 c3, 2, 2, 1",
        "a changed item, a1 b3, 2, 2, 2",
        "an item that is scanned twice, a1 b2 b2, 2, 2, 1",
        "an item that is exported twice, a1 b2, 3, 2, 1",
        "an item that is imported twice, a1 b2, 2, 3, 1"
    })
    void findsEachDifference(
            String name, String found, long exported, long imported, int differences) {
        assertThat(
                        ExportClient.differences(
                                items("a1 b2"), items(found), List.of(exported, imported)))
                .as(name)
                .hasSize(differences);
    }

    private static List<Item> items(String text) {
        return Stream.of(text.split(" "))
                .map(each -> new ItemPlace("t", each.substring(0, 1)).holding(each.substring(1)))
                .toList();
    }
}
