package io.kvasir.router.dynamodb;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.router.dynamodb.operation.ApiOperation;
import io.kvasir.router.dynamodb.operation.TableArn;
import io.kvasir.router.dynamodb.shape.Shape;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import software.amazon.awssdk.core.SdkField;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.core.traits.ListTrait;
import software.amazon.awssdk.core.traits.MapTrait;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.TagResourceRequest;
import software.amazon.awssdk.services.dynamodb.streams.DynamoDbStreamsClient;

/// A comparison of the request shapes with the AWS SDK, which is newer than the published service
/// model. The parser skips a member that no shape declares, so a request would silently lose it.
/// `DynamoDbDocumentTest` requires each declared member to be used or documented.
class SdkRequestsTest {
    /// The structures that may be declared without members, because they are rejected whole.
    private static final Set<String> REJECTED =
            Set.of("DisassociateReplicationGroupMemberAction", "VectorIndex", "VectorIndexUpdate");

    private static final MemoryCluster CLUSTER = new MemoryCluster();
    private static final ApiOperations OPERATIONS =
            ApiOperations.of(
                    CLUSTER,
                    CLUSTER,
                    CLUSTER.streams(),
                    LocalEndpoint.FEATURES,
                    TableArn.DEFAULT,
                    Duration.ofSeconds(1),
                    InstantSource.system());

    static Stream<Class<?>> requests() {
        return Stream.of(DynamoDbClient.class, DynamoDbStreamsClient.class)
                .flatMap(client -> Stream.of(client.getMethods()))
                .flatMap(method -> Stream.of(method.getParameterTypes()))
                .filter(SdkPojo.class::isAssignableFrom)
                .distinct()
                .sorted(Comparator.comparing(Class::getName));
    }

    @ParameterizedTest
    @MethodSource("requests")
    void everyMemberIsDeclaredUnlessTheOperationIsRejected(Class<?> request) throws Exception {
        String name = request.getSimpleName().replaceFirst("Request$", "");
        ApiOperation operation = OPERATIONS.find(name);
        if (operation == null) {
            assertThat(ApiOperations.NOT_SUPPORTED).contains(name);
        } else {
            assertThat(
                            undeclared(
                                    operation.input(),
                                    (SdkPojo) request.getMethod("builder").invoke(null),
                                    name))
                    .as(
                            "declare these members, then implement or reject them, or document that they have no effect")
                    .isEmpty();
        }
    }

    @Test
    void findsUndeclaredMembersAtAnyDepth() {
        Shape.Structure shape =
                Shape.structure("TagResourceInput")
                        .with(
                                "Tags",
                                Shape.listOf(Shape.structure("Tag").with("Key", Shape.text())));

        assertThat(undeclared(shape, TagResourceRequest.builder(), ""))
                .containsExactly(".ResourceArn", ".Tags.Value");
    }

    private static Stream<String> undeclared(Shape.Structure shape, SdkPojo request, String at) {
        return request.sdkFields().stream()
                .flatMap(field -> {
                    Shape.Member member = shape.member(field.memberName());
                    String path = at + "." + field.memberName();
                    return member == null
                            ? Stream.of(path)
                            : undeclared(member.shape(), field, path);
                });
    }

    private static Stream<String> undeclared(Shape shape, SdkField<?> field, String at) {
        return switch (shape) {
            case Shape.Elements list ->
                    undeclared(
                            list.element(), field.getTrait(ListTrait.class).memberFieldInfo(), at);
            case Shape.Entries map ->
                    undeclared(map.value(), field.getTrait(MapTrait.class).valueFieldInfo(), at);
            case Shape.Structure inner
                    when !inner.members().isEmpty() || !REJECTED.contains(inner.name()) ->
                    undeclared(inner, field.constructor().get(), at);
            default -> Stream.empty();
        };
    }
}
