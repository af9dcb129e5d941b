package io.kvasir.chaos.workload;

import io.kvasir.chaos.workload.StreamClient.Received;
import io.kvasir.client.ChangeGroup;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.KvasirException;
import io.kvasir.client.TakenChange;
import io.kvasir.client.TakenChanges;
import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// A consumer group of two members, whose [Deliveries] are checked.
final class GroupClient implements AutoCloseable {
    private static final String CHECKER = "consumer-groups";
    private static final Duration PAUSE = Duration.ofMillis(500);
    private static final int BATCH_CHANGES = 1_000;

    private final List<ChangeGroup> members;
    private final Recorder recorder;
    private final Deliveries deliveries;

    /// @param client owned by the caller
    GroupClient(String table, KvasirClient client, Recorder recorder) {
        this.recorder = recorder;
        this.members =
                List.of(
                        client.group(table, "verify"),
                        client.group(table, "verify").limit(BATCH_CHANGES));
        this.deliveries = new Deliveries(CHECKER, recorder);
    }

    List<ClientStep> steps() {
        return members.stream().<ClientStep>map(member -> () -> take(member)).toList();
    }

    private void take(ChangeGroup member) throws InterruptedException {
        try {
            member.take().ifPresent(this::receive);
        } catch (KvasirException e) {
            recorder.failed(CHECKER, e.code(), e.reason());
        }
        Thread.sleep(PAUSE);
    }

    private void receive(TakenChanges batch) {
        if (batch.isGap()) {
            deliveries.violated("a gap was reported in " + batch.shardId());
        }
        for (TakenChange each : batch.changes()) {
            deliveries.add(
                    StreamedChange.name(each.change().key()),
                    new BigInteger(each.sequenceNumber()));
        }
    }

    /// Takes the remaining changes after the members' threads have ended, and compares.
    void finish(Map<String, List<Received>> stream) throws InterruptedException {
        members.getFirst().close();
        deliveries.finish(stream, Deliveries.TIMEOUT, () -> take(members.getLast()));
        close();
    }

    @Override
    public void close() {
        members.forEach(ChangeGroup::close);
    }
}
