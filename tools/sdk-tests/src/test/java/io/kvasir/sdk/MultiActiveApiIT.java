package io.kvasir.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.kvasir.launcher.RunningRegions;
import io.kvasir.launcher.ServerProcess.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.BillingMode;
import software.amazon.awssdk.services.dynamodb.model.CreateVectorIndexAction;
import software.amazon.awssdk.services.dynamodb.model.ReplicaStatus;
import software.amazon.awssdk.services.dynamodb.model.ReplicationGroupUpdate;
import software.amazon.awssdk.services.dynamodb.model.StreamViewType;
import software.amazon.awssdk.services.dynamodb.model.TableDescription;
import software.amazon.awssdk.services.dynamodb.model.Tag;
import software.amazon.awssdk.services.dynamodb.model.VectorIndexUpdate;

/// Tests of multi-active global tables, with the calls that Terraform's provider makes.
@Timeout(300)
class MultiActiveApiIT {
    private static final String US = "us-east-1";
    private static final String EU = "eu-west-1";
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String SECRET = "0123456789012345678901234567890123456789";
    private static final String USERS =
            """
            {"users": {
              "anonymous": {"policies": {"link": {"Statement": {"Effect": "Allow", "Resource": "*",
                "Action": ["kvasir:Replicate", "kvasir:ManageReplica"]}}}},
              "admin": {"keys": [{"id": "ADMIN", "secret": "SECRET"}], "policies": {"all": {
                "Statement": {"Effect": "Allow", "Action": "*", "Resource": "*"}}}},
              "us": {"keys": [{"id": "USARN", "secret": "SECRET"}], "policies": {"arn": {
                "Statement": {"Effect": "Allow", "Action": "dynamodb:*",
                  "Resource": "arn:aws:dynamodb:us-east-1:*:table/*"}}}},
              "eu": {"keys": [{"id": "EUONLY", "secret": "SECRET"}], "policies": {"region": {
                "Statement": {"Effect": "Allow", "Action": "dynamodb:*", "Resource": "*",
                  "Condition": {"StringEquals": {"aws:RequestedRegion": "eu-west-1"}}}}}},
              "shop": {"keys": [{"id": "SHOP", "secret": "SECRET"}], "policies": {"tag": {
                "Statement": {"Effect": "Allow", "Action": "dynamodb:*", "Resource": "*",
                  "Condition": {"StringEquals": {"aws:ResourceTag/team": "shop"}}}}}}}}
            """;

    @TempDir static Path directory;

    private static final List<DynamoDbClient> clients = new ArrayList<>();
    private static RunningRegions regions;
    private static DynamoDbClient home;
    private static DynamoDbClient direct;

    private String table;

    @BeforeAll
    static void start() throws IOException {
        Path users =
                Files.writeString(directory.resolve("users.json"), USERS.replace("SECRET", SECRET));
        regions =
                RunningRegions.startNew(
                        Files.createDirectory(directory.resolve("data")),
                        2,
                        server -> {
                            if (server.role() == Role.ROUTER) {
                                server.change("users", users.toString());
                            } else if (server.role() == Role.NODE) {
                                server.change("heartbeat", "100ms");
                            }
                        });
        home = connect(US, US, "ADMIN");
        direct = connect(EU, EU, "ADMIN");
    }

    private static DynamoDbClient connect(String endpoint, String signedFor, String key) {
        clients.add(
                DynamoDbClient.builder()
                        .endpointOverride(regions.region(endpoint).dynamoDb())
                        .region(Region.of(signedFor))
                        .credentialsProvider(() -> AwsBasicCredentials.create(key, SECRET))
                        .httpClientBuilder(UrlConnectionHttpClient.builder())
                        .build());
        return clients.getLast();
    }

    @BeforeEach
    void create() {
        table = TestTables.textAndNumber(home);
    }

    @AfterAll
    static void stop() {
        clients.forEach(DynamoDbClient::close);
        if (regions != null) {
            regions.close();
        }
    }

    @Test
    void callsSignedForAReplicaReachItsRegion() {
        replicate();
        DynamoDbClient forwarded = connect(US, EU, "ADMIN");

        protect(forwarded);
        assertThat(List.of(home, forwarded, direct))
                .map(client -> describe(client).deletionProtectionEnabled())
                .containsExactly(false, true, true);
        assertThatThrownBy(() -> forwarded.deleteTable(delete -> delete.tableName(table)))
                .hasMessageContaining("signed for the replica in " + EU);

        home.deleteTable(delete -> delete.tableName(table));
        await().atMost(TIMEOUT).until(() -> describe(direct).replicas().isEmpty());
    }

    @Test
    void replicasBuildAndSearchVectorIndexes() {
        home.putItem(put ->
                put.tableName(table)
                        .item(
                                Map.of(
                                        "id",
                                        AttributeValue.fromS("a"),
                                        "at",
                                        AttributeValue.fromN("1"),
                                        "e",
                                        VectorSearchIT.vector("3", "4"))));
        createVectorIndex(home, "before");
        awaitScore(home, "before");
        replicate();
        awaitScore(direct, "before");

        createVectorIndex(direct, "after");

        awaitScore(home, "after");
    }

    private void createVectorIndex(DynamoDbClient client, String name) {
        var index =
                CreateVectorIndexAction.builder()
                        .indexName(name)
                        .vectorAttribute(vector -> vector.attributeName("e"))
                        .dimensions(2L)
                        .distanceFunction("EUCLIDEAN")
                        .projection(all -> all.projectionType("ALL"));
        client.updateTable(update ->
                update.tableName(table)
                        .vectorIndexUpdates(
                                VectorIndexUpdate.builder().create(index.build()).build()));
    }

    private void awaitScore(DynamoDbClient client, String index) {
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() ->
                        assertThat(
                                        client.searchVectors(search ->
                                                        search.tableName(table)
                                                                .indexName(index)
                                                                .searchVector(
                                                                        VectorSearchIT.vector(
                                                                                        "0", "0")
                                                                                .l())
                                                                .topK(1))
                                                .searchResults())
                                .map(result -> result.score())
                                .containsExactly(5.0));
    }

    @Test
    void forwardedCallsAreAuthorizedForTheRegionThatTheyReach() {
        replicate();
        DynamoDbClient usUser = connect(US, EU, "USARN");
        DynamoDbClient euUser = connect(US, EU, "EUONLY");

        assertDenied(() -> protect(usUser), EU);
        assertDenied(() -> describe(usUser), EU);
        assertDenied(() -> tag(usUser, EU), EU);
        assertThat(describe(direct).deletionProtectionEnabled()).isFalse();
        // The same denial as for a table that does not exist.
        assertDenied(() -> protect(connect(US, EU, "SHOP")), US);

        protect(euUser);
        assertThat(describe(euUser).deletionProtectionEnabled()).isTrue();
        assertDenied(() -> euUser.scan(scan -> scan.tableName(table)), US);

        // Without the other region, DescribeTable describes the local replica.
        regions.links().cut();
        try {
            await().atMost(TIMEOUT).untilAsserted(() -> assertDenied(() -> describe(euUser), US));
            assertThat(describe(usUser).tableArn()).isEqualTo(arn(US));
            assertDenied(() -> protect(usUser), EU);
        } finally {
            regions.links().heal();
            await().atMost(TIMEOUT).ignoreExceptions().until(() -> describe(euUser).hasReplicas());
        }
    }

    @Test
    void forwardedCallsAreAuthorizedByTheTagsAndPolicyOfTheReplicaThatTheyReach() {
        replicate();
        DynamoDbClient shop = connect(US, EU, "SHOP");

        tag(home, US);
        assertDenied(() -> describe(shop), EU);
        tag(direct, EU);
        assertThat(describe(shop).tableArn()).isEqualTo(arn(EU));

        String policy =
                """
                {"Version": "2012-10-17", "Statement": [{"Effect": "Deny", "Resource": "%s",
                  "Principal": {"AWS": "arn:aws:iam::123456789012:user/shop"},
                  "Action": "dynamodb:UpdateTable"}]}
                """
                        .formatted(arn(EU));
        direct.putResourcePolicy(put -> put.resourceArn(arn(EU)).policy(policy));
        assertDenied(() -> protect(shop), EU);

        direct.putResourcePolicy(put ->
                put.resourceArn(arn(EU))
                        .policy(policy.replace("shop", "admin").replace("Update", "Delete")));
        var delete = ReplicationGroupUpdate.builder().delete(action -> action.regionName(EU));
        assertDenied(
                () ->
                        home.updateTable(
                                update -> update.tableName(table).replicaUpdates(delete.build())),
                EU);
    }

    @Test
    void theDenyOfAReplicaBindsChangesOfSharedSettingsInOtherRegions() {
        replicate();
        String policy =
                """
                {"Statement": {"Effect": "Deny", "Resource": "*", "Principal": "*",
                  "Action": ["dynamodb:UpdateTable", "dynamodb:UpdateTimeToLive"]}}
                """;
        direct.putResourcePolicy(put -> put.resourceArn(arn(EU)).policy(policy));
        Runnable expire =
                () ->
                        home.updateTimeToLive(update ->
                                update.tableName(table)
                                        .timeToLiveSpecification(
                                                ttl -> ttl.enabled(true).attributeName("at")));

        assertDenied(expire::run, EU);
        assertDenied(
                () ->
                        home.updateTable(update ->
                                update.tableName(table)
                                        .onDemandThroughput(
                                                limit -> limit.maxReadRequestUnits(1L))),
                EU);
        protect(home);
        direct.deleteResourcePolicy(delete -> delete.resourceArn(arn(EU)));
        await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(expire::run);
    }

    @Test
    void newReplicaEnablesAStreamOfBothImages() {
        assertThatThrownBy(() -> add("mars-1")).hasMessageContaining("not configured");
        TableDescription source = describe(home);
        direct.createTable(create ->
                create.tableName(table)
                        .keySchema(source.keySchema())
                        .attributeDefinitions(source.attributeDefinitions())
                        .billingMode(BillingMode.PAY_PER_REQUEST));
        assertThatThrownBy(() -> add(EU)).hasMessageContaining("has another table");
        assertThat(describe(home).latestStreamArn()).as("after rejected requests").isNull();
        direct.deleteTable(delete -> delete.tableName(table));

        TableDescription added = add(EU);
        assertThat(List.of(added, describe(home), describe(direct)))
                .map(each -> each.streamSpecification().streamViewType())
                .containsOnly(StreamViewType.NEW_AND_OLD_IMAGES);
        awaitActive();
        assertThat(describe(home).latestStreamArn()).isEqualTo(added.latestStreamArn());
    }

    @Test
    void newReplicaKeepsAnExistingStream() {
        home.updateTable(update ->
                update.tableName(table)
                        .streamSpecification(stream ->
                                stream.streamEnabled(true)
                                        .streamViewType(StreamViewType.KEYS_ONLY)));
        replicate();

        assertThat(List.of(home, direct))
                .map(client -> describe(client).streamSpecification().streamViewType())
                .containsOnly(StreamViewType.KEYS_ONLY);
    }

    private void assertDenied(ThrowingCallable call, String region) {
        assertThatThrownBy(call).hasMessageContainingAll("not authorized", arn(region));
    }

    private String arn(String region) {
        return "arn:aws:dynamodb:" + region + ":123456789012:table/" + table;
    }

    private TableDescription add(String region) {
        var create = ReplicationGroupUpdate.builder().create(action -> action.regionName(region));
        return home.updateTable(update -> update.tableName(table).replicaUpdates(create.build()))
                .tableDescription();
    }

    private void replicate() {
        add(EU);
        awaitActive();
    }

    private void awaitActive() {
        await().atMost(TIMEOUT)
                .until(() ->
                        describe(home).replicas().getFirst().replicaStatus()
                                == ReplicaStatus.ACTIVE);
    }

    private void protect(DynamoDbClient client) {
        client.updateTable(update -> update.tableName(table).deletionProtectionEnabled(true));
    }

    private void tag(DynamoDbClient client, String region) {
        Tag tag = Tag.builder().key("team").value("shop").build();
        client.tagResource(request -> request.resourceArn(arn(region)).tags(tag));
    }

    private TableDescription describe(DynamoDbClient client) {
        return client.describeTable(describe -> describe.tableName(table)).table();
    }
}
