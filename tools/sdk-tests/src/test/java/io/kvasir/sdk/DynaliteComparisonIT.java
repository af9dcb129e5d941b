package io.kvasir.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.runtime.port.LoopbackPorts;
import io.kvasir.sdk.reference.OperationGenerator;
import io.kvasir.sdk.reference.ReferenceStore;
import io.kvasir.sdk.reference.Request;
import io.kvasir.sdk.reference.Response;
import io.kvasir.sdk.reference.Update;
import io.kvasir.testkit.Seed;
import io.kvasir.testkit.Seeds;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/// A cross-check of the reference store against dynalite, which was modelled on DynamoDB's
/// responses. Both must respond identically wherever dynalite has the feature and follows
/// DynamoDB's documentation.
///
/// The seeds are fixed because one random sequence in fifty hits a dynalite bug: it gives false no
/// type, finds no map among the values of an `IN`, adds past 38 digits, and modifies a copied value
/// together with its source.
class DynaliteComparisonIT {
    private static final int RUNS = 2;
    private static final int OPERATIONS = 400;
    private static final Pattern LISTENING = Pattern.compile("http://localhost:(\\d+)");

    /// Cases in which dynalite deviates from DynamoDB's documented behaviour. They are excluded
    /// from the comparison.
    private enum Difference {
        /// Dynalite has no transactions.
        TRANSACTIONS,
        /// Dynalite creates a missing item for an update that only removes data.
        ONLY_TAKES_AWAY,
        /// Setting an element to its own container creates a cycle that crashes dynalite. DynamoDB
        /// evaluates all values against the original item.
        ELEMENT_OF_ITSELF;

        static Optional<Difference> of(Request operation) {
            return switch (operation) {
                case Request.TransactGet _, Request.TransactWrite _ -> Optional.of(TRANSACTIONS);
                case Request.Modify modify when modify.update().onlyTakesAway() ->
                        Optional.of(ONLY_TAKES_AWAY);
                case Request.Modify modify
                        when modify.update().actions().stream().anyMatch(Difference::isOfItself) ->
                        Optional.of(ELEMENT_OF_ITSELF);
                case Request.Get _,
                        Request.Write _,
                        Request.Query _,
                        Request.IndexQuery _,
                        Request.Scan _,
                        Request.BatchGet _,
                        Request.BatchWrite _ ->
                        Optional.empty();
            };
        }

        private static boolean isOfItself(Update.Action action) {
            return action instanceof Update.Action.Set(var path, var source)
                    && !path.steps().isEmpty()
                    && switch (source) {
                        case Update.Source.Copy(var from) -> from.root().equals(path.root());
                        case Update.Source.IfNotExists(var from, _) ->
                                from.root().equals(path.root());
                        case Update.Source.Literal _,
                                Update.Source.Plus _,
                                Update.Source.Minus _,
                                Update.Source.Append _ ->
                                false;
                    };
        }
    }

    @Test
    void dynaliteGivesTheReferencesResponses() throws Exception {
        Node.require();
        Path output = Files.createTempFile("kvasir-dynalite-", ".log");
        // Dynalite cannot choose an ephemeral port itself.
        String port = Integer.toString(new LoopbackPorts(new SecureRandom()).next());
        Process dynalite =
                Node.start(
                        List.of(
                                "node",
                                "node_modules/dynalite/cli.js",
                                "--port",
                                port,
                                "--createTableMs",
                                "0",
                                "--deleteTableMs",
                                "0"),
                        Map.of(),
                        output.toFile());
        try (DynamoDbClient client = Cluster.connect(address(dynalite, output))) {
            SdkStore store = new SdkStore(client);
            Seeds.eachFixed(RUNS, seed -> compare(store, seed));
        } finally {
            dynalite.destroy();
            dynalite.waitFor();
            Files.delete(output);
        }
    }

    private static URI address(Process dynalite, Path output) {
        return await().atMost(Duration.ofSeconds(30))
                .until(() -> listening(dynalite, output), Optional::isPresent)
                .orElseThrow();
    }

    private static Optional<URI> listening(Process dynalite, Path output) throws Exception {
        String text = Files.readString(output);
        assertThat(dynalite.isAlive()).as(text).isTrue();
        Matcher found = LISTENING.matcher(text);
        return found.find()
                ? Optional.of(URI.create("http://127.0.0.1:" + found.group(1)))
                : Optional.empty();
    }

    private static void compare(SdkStore store, Seed seed) {
        SequencedMap<String, KeySchema> tables = ReferenceComparisonIT.tables("-" + seed);
        ReferenceStore reference = new ReferenceStore();
        tables.forEach((name, schema) -> {
            reference.createTable(name, schema);
            store.createTable(name, schema);
        });
        OperationGenerator operations = new OperationGenerator(seed.random("operations"), tables);
        for (int i = 0; i < OPERATIONS; i++) {
            Request operation = operations.next();
            if (Difference.of(operation).isPresent()) {
                continue;
            }
            Response expected = kindOf(Answers.ordered(reference.perform(operation)));
            assertThat(kindOf(Answers.ordered(store.perform(operation))))
                    .as("operation %d: %s", i, operation)
                    .isEqualTo(expected);
        }
    }

    /// Masks two further differences that need no exclusion: dynalite uses outdated DynamoDB texts
    /// for some errors, and lacks ReturnValuesOnConditionCheckFailure, which DynamoDB added in
    /// 2023.
    private static Response kindOf(Response response) {
        return response instanceof Response.Rejected(ErrorCode code, String _, Optional<Item> _)
                ? new Response.Rejected(code, "", Optional.empty())
                : response;
    }
}
