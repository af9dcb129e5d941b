package io.kvasir.router.dynamodb;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.router.dynamodb.operation.Emulation;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class UnknownMembersTest {
    private final List<String> counted = new CopyOnWriteArrayList<>();
    private final List<String> logged = new CopyOnWriteArrayList<>();
    private final UnknownMembers unknown = new UnknownMembers(counted::add, logged::add);

    @RegisterExtension
    private final IndexedTable table =
            new IndexedTable(new LocalEndpoint(_ -> Optional.empty(), Emulation.NONE, unknown));

    @Test
    void countsEachUseAndLogsEachNameOnce() {
        table.send("ListTables", "Limit:1");
        table.send("ListTables", "Newer:{Inner:1}");

        assertThat(table.send("ListTables", "Newer:2").has("TableNames")).isTrue();
        assertThat(counted).containsExactly("ListTables", "ListTables");
        assertThat(logged).containsExactly("ListTables.Newer");
    }

    @Test
    void remembersFewAndShortNames() {
        for (int i = 0; i < 2 * UnknownMembers.NAMES_MAX; i++) {
            unknown.record("Scan", List.of(i + "\n" + "x".repeat(1000)));
        }

        assertThat(counted).hasSize(2 * UnknownMembers.NAMES_MAX);
        assertThat(logged)
                .hasSize(UnknownMembers.NAMES_MAX)
                .allMatch(name -> name.length() < 80 && !name.contains("\n"));
    }
}
