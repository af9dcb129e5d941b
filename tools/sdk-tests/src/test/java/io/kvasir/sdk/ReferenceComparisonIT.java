package io.kvasir.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import io.kvasir.model.key.KeyType;
import io.kvasir.sdk.reference.OperationGenerator;
import io.kvasir.sdk.reference.ReferenceIndex;
import io.kvasir.sdk.reference.ReferenceStore;
import io.kvasir.sdk.reference.Request;
import io.kvasir.sdk.reference.Response;
import io.kvasir.testkit.Seed;
import io.kvasir.testkit.Seeds;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/// A differential test that sends random request sequences, including invalid requests, to the
/// cluster through the SDK and to the reference store. All responses must match.
@ExtendWith(Cluster.class)
class ReferenceComparisonIT {
    private static final int RUNS = 2;
    private static final int OPERATIONS = 400;
    private static final Duration WAIT = Duration.ofSeconds(60);
    private static final KeyAttribute MOOD = new KeyAttribute("mood", KeyType.S);
    private static final KeyAttribute RANK = new KeyAttribute("rank", KeyType.N);
    private static final List<ReferenceIndex> INDEXES =
            List.of(
                    new ReferenceIndex("by-mood", true, MOOD, RANK),
                    new ReferenceIndex("by-rank", false, new KeyAttribute("id", KeyType.S), RANK));

    private final SdkStore store;

    ReferenceComparisonIT(DynamoDbClient client) {
        store = new SdkStore(client);
    }

    @Test
    void everyResponseIsTheReferences() {
        Seeds.eachFixed(RUNS, this::compare);
    }

    private void compare(Seed seed) {
        SequencedMap<String, KeySchema> tables = tables("-" + seed);
        tables.put("indexed-" + seed, KeySchema.of("id", KeyType.S, "at", KeyType.N));
        SequencedMap<String, List<ReferenceIndex>> indexes = new LinkedHashMap<>();
        indexes.put("indexed-" + seed, INDEXES);
        ReferenceStore reference = new ReferenceStore();
        tables.forEach((name, schema) -> {
            reference.createTable(name, schema, indexes.getOrDefault(name, List.of()));
            store.createTable(name, schema, indexes.getOrDefault(name, List.of()));
        });
        OperationGenerator operations =
                new OperationGenerator(seed.random("operations"), tables, indexes);
        for (int i = 0; i < OPERATIONS; i++) {
            Request operation = operations.next();
            Response expected = Answers.ordered(reference.perform(operation));
            if (operation instanceof Request.IndexQuery query && query.index().isGlobal()) {
                // The index may lag briefly behind its table.
                await("operation " + i + ": " + operation)
                        .atMost(WAIT)
                        .untilAsserted(
                                () -> assertThat(store.perform(operation)).isEqualTo(expected));
            } else {
                assertThat(Answers.comparable(store.perform(operation), expected))
                        .as("operation %d: %s", i, operation)
                        .isEqualTo(expected);
            }
        }
    }

    static SequencedMap<String, KeySchema> tables(String suffix) {
        SequencedMap<String, KeySchema> tables = new LinkedHashMap<>();
        tables.put("plain" + suffix, KeySchema.of("id", KeyType.S));
        tables.put("sorted" + suffix, KeySchema.of("id", KeyType.S, "at", KeyType.N));
        tables.put("binary" + suffix, KeySchema.of("id", KeyType.B, "at", KeyType.B));
        return tables;
    }
}
