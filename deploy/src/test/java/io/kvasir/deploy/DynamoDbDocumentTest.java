package io.kvasir.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.archive.store.Archives;
import io.kvasir.jobs.Jobs;
import io.kvasir.jobs.MemoryJobStore;
import io.kvasir.jobs.transfer.Transfers;
import io.kvasir.router.dynamodb.ApiOperations;
import io.kvasir.router.dynamodb.Features;
import io.kvasir.router.dynamodb.operation.ApiOperation;
import io.kvasir.router.dynamodb.operation.TableArn;
import io.kvasir.router.dynamodb.shape.Shape;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.TableAdmin;
import io.kvasir.streams.ChangeStreams;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// Tests that docs/DYNAMODB.md lists every DynamoDB operation and parameter.
class DynamoDbDocumentTest {
    private static final Markdown DOCUMENT =
            Markdown.of(Repository.ROOT.resolve("docs/DYNAMODB.md"));

    private static final ApiOperations OPERATIONS =
            ApiOperations.of(
                    unasked(DataPlane.class),
                    unasked(TableAdmin.class),
                    unasked(ChangeStreams.class),
                    new Features(
                            Optional.empty(),
                            new Transfers(
                                    null,
                                    new Jobs(new MemoryJobStore(), InstantSource.system()),
                                    Archives.NONE,
                                    null,
                                    _ -> 1),
                            null,
                            null,
                            null),
                    TableArn.DEFAULT,
                    Duration.ofSeconds(1),
                    InstantSource.system());

    /// Only the names and parameters of the operations are used.
    private static <T> T unasked(Class<T> type) {
        return type.cast(
                Proxy.newProxyInstance(
                        type.getClassLoader(),
                        new Class<?>[] {type},
                        (_, method, _) -> {
                            throw new UnsupportedOperationException(method.getName());
                        }));
    }

    /// The parameters in the second and third columns of each operation's row.
    private static Map<String, List<String>> described() {
        Map<String, List<String>> operations = new LinkedHashMap<>();
        for (List<String> row : DOCUMENT.rows()) {
            String name = Markdown.names(row.getFirst()).getFirst();
            if (name.matches("[A-Z]\\w+") && row.size() > 4) {
                List<String> parameters = new ArrayList<>(Markdown.names(row.get(1)));
                parameters.addAll(Markdown.names(row.get(2)));
                operations.put(name, parameters);
            }
        }
        return operations;
    }

    @Test
    void everySupportedOperationHasARowWithItsParameters() {
        Map<String, List<String>> described = described();

        assertThat(described.keySet()).containsExactlyInAnyOrderElementsOf(OPERATIONS.names());
        described.forEach((name, parameters) -> {
            ApiOperation operation = Objects.requireNonNull(OPERATIONS.find(name));
            assertThat(parameters)
                    .as(name)
                    .containsExactlyInAnyOrderElementsOf(
                            operation.input().members().stream().map(Shape.Member::name).toList());
        });
    }

    /// A member whose name occurs only where shapes declare it is parsed and then dropped, unless a
    /// general rule reads or rejects it.
    @Test
    void everyMemberThatNoHandlerNamesIsDocumented() {
        Path endpoint = Repository.ROOT.resolve("router/src/main/java/io/kvasir/router/dynamodb");
        String source =
                Repository.files(".java").stream()
                        .filter(file -> file.startsWith(endpoint))
                        .map(Repository::text)
                        .collect(Collectors.joining());
        Pattern declaration = Pattern.compile("\\.(?:with|require)\\(\\s*\"(\\w+)\",");
        String handlers =
                declaration
                        .matcher(source)
                        .replaceAll("")
                        .replaceAll("(?<![.\\w])structure\\(\\s*\"\\w+\"", "");

        List<String> unnamed =
                declaration
                        .matcher(source)
                        .results()
                        .map(match -> match.group(1))
                        .filter(member -> !handlers.contains('"' + member + '"'))
                        .toList();

        assertThat(unnamed).isNotEmpty().allMatch(DOCUMENT.spans()::contains, "is documented");
    }

    @Test
    void everyOperationThatIsNotSupportedIsNamed() {
        assertThat(DOCUMENT.spans()).containsAll(ApiOperations.NOT_SUPPORTED);
    }
}
