package io.kvasir.chaos.workload;

import static io.kvasir.chaos.cluster.HttpEndpoint.response;
import static io.netty.handler.codec.http.HttpResponseStatus.INTERNAL_SERVER_ERROR;
import static io.netty.handler.codec.http.HttpResponseStatus.OK;
import static io.netty.handler.codec.http.HttpResponseStatus.SERVICE_UNAVAILABLE;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.util.concurrent.Uninterruptibles;
import io.kvasir.archive.json.JsonItems;
import io.kvasir.chaos.cluster.HttpEndpoint;
import io.kvasir.chaos.workload.DynamoDbCaller.Response.Done;
import io.kvasir.chaos.workload.StreamClient.Received;
import io.kvasir.cli.trigger.LambdaEvents;
import io.kvasir.client.ChangeGroup;
import io.kvasir.client.KvasirClient;
import io.kvasir.engines.trigger.Attempts;
import io.kvasir.engines.trigger.FailedChanges;
import io.kvasir.engines.trigger.HttpTarget;
import io.kvasir.engines.trigger.Trigger;
import io.kvasir.model.item.AttributeValue.MapValue;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/// The trigger of `kvasir stream run` with two members, and a webhook that sometimes fails. The
/// changes that the webhook acknowledges are checked as [Deliveries].
final class TriggerClient implements AutoCloseable {
    private static final String GROUP = "trigger";
    private static final int BATCH_CHANGES = 1_000;
    private static final int EACH_FAILURE_ONE_IN = 12;
    private static final Duration RETRY_PAUSE = Duration.ofMillis(50);

    /// A slow webhook gets batches of several changes, which also keeps the load low.
    private static final Duration PROCESSING = Duration.ofMillis(400);

    private final Deliveries deliveries;
    private final RandomGenerator random;
    private final HttpEndpoint webhook;
    private final Thread thread;

    /// @param client owned by the caller
    /// @param host the webhook's address
    TriggerClient(
            String table,
            KvasirClient client,
            String host,
            RandomGenerator random,
            Recorder recorder) {
        this.deliveries = new Deliveries("triggers", recorder);
        this.random = random;
        this.webhook = new HttpEndpoint(host, this::receive);
        LambdaEvents events = new LambdaEvents(client, client.describeTable(table), "us-east-1");
        this.thread =
                Thread.ofVirtual().name("workload-trigger").start(() -> run(table, client, events));
    }

    private void run(String table, KvasirClient client, LambdaEvents events) {
        ChangeGroup member = client.group(table, GROUP);
        try (HttpTarget target = new HttpTarget(webhook.url(), Duration.ofMinutes(1))) {
            new Trigger(
                            new Attempts(target, /* max= */ 1, RETRY_PAUSE, _ -> {}),
                            new FailedChanges(client, table, GROUP),
                            events::formatOf)
                    .run(List.of(member, member.limit(BATCH_CHANGES)));
        } catch (Exception e) {
            deliveries.violated("the trigger ended with " + e);
        }
    }

    /// A rejected batch is bisected. A single change is never rejected, so none is dead-lettered.
    private FullHttpResponse receive(FullHttpRequest request) {
        Uninterruptibles.sleepUninterruptibly(PROCESSING);
        Done event = new Done((MapValue) JsonItems.readValue(request.content().toString(UTF_8)));
        List<Done> records = event.all("Records");
        int failure = random.nextInt(EACH_FAILURE_ONE_IN);
        if (failure == 0) {
            return response(SERVICE_UNAVAILABLE, "");
        }
        if (failure == 1 && records.size() > 1) {
            return response(INTERNAL_SERVER_ERROR, "");
        }
        int processed =
                failure == 2 && records.size() > 1
                        ? random.nextInt(records.size())
                        : records.size();
        for (Done record : records.subList(0, processed)) {
            StreamedChange change = DynamoDbStreamPath.toChange("", record);
            deliveries.add(change.name(), change.sequence());
        }
        if (processed == records.size()) {
            return response(OK, "");
        }
        String failed = records.get(processed).of("dynamodb").text("SequenceNumber");
        return response(OK, "{\"batchItemFailures\":[{\"itemIdentifier\":\"" + failed + "\"}]}");
    }

    /// Waits for the remaining changes, compares, and stops the trigger's writes.
    void finish(Map<String, List<Received>> stream) throws InterruptedException {
        deliveries.finish(stream, Deliveries.TIMEOUT, () -> Thread.sleep(PROCESSING));
        thread.interrupt();
        if (!thread.join(Deliveries.TIMEOUT)) {
            deliveries.violated("the trigger does not stop");
        }
    }

    @Override
    public void close() {
        thread.interrupt();
        webhook.close();
    }
}
