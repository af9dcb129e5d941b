package io.kvasir.chaos.workload;

import io.kvasir.chaos.workload.StreamClient.Received;
import io.kvasir.client.ChangeGroup;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.KvasirException;
import io.kvasir.client.TakenChange;
import io.kvasir.client.TakenChanges;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// A consumer group of two members. Apart from redeliveries, it must receive the changes of each
/// item exactly as the stream has them.
final class GroupClient implements AutoCloseable {
    private static final String CHECKER = "consumer-groups";
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration PAUSE = Duration.ofMillis(500);
    private static final int BATCH_CHANGES = 1_000;

    private final List<ChangeGroup> members;
    private final Recorder recorder;
    private final Map<String, List<Received>> received = new LinkedHashMap<>();

    /// @param client owned by the caller
    GroupClient(String table, KvasirClient client, Recorder recorder) {
        this.recorder = recorder;
        this.members =
                List.of(
                        client.group(table, "verify"),
                        client.group(table, "verify").limit(BATCH_CHANGES));
        recorder.compared(CHECKER, 0, List.of());
    }

    List<Step> steps() {
        return members.stream().<Step>map(member -> () -> take(member)).toList();
    }

    private void take(ChangeGroup member) throws InterruptedException {
        try {
            member.take().ifPresent(this::receive);
        } catch (KvasirException e) {
            recorder.failed(CHECKER, e.code(), e.reason());
        }
        Thread.sleep(PAUSE);
    }

    private synchronized void receive(TakenChanges batch) {
        if (batch.isGap()) {
            recorder.compared(CHECKER, 0, List.of("a gap was reported in " + batch.shardId()));
        }
        for (TakenChange each : batch.changes()) {
            BigInteger sequence = new BigInteger(each.sequenceNumber());
            List<Received> ofItem =
                    received.computeIfAbsent(
                            StreamedChange.name(each.change().key()), _ -> new ArrayList<>());
            if (ofItem.isEmpty() || ofItem.getLast().sequence().compareTo(sequence) < 0) {
                ofItem.add(new Received(sequence, 0));
            }
        }
    }

    /// Takes the remaining changes after the members' threads have ended, and compares.
    void finish(Map<String, List<Received>> stream) throws InterruptedException {
        Map<String, List<Received>> expected = new LinkedHashMap<>(stream);
        expected.replaceAll((_, changes) ->
                changes.stream().map(each -> new Received(each.sequence(), 0)).toList());
        members.getFirst().close();
        long end = Recorder.now() + TIMEOUT.toNanos();
        while (!received.equals(expected) && Recorder.now() - end < 0) {
            take(members.getLast());
        }
        close();
        recorder.compared(
                CHECKER,
                received.values().stream().mapToLong(List::size).sum(),
                StreamClient.differences("the group", received, expected));
    }

    @Override
    public void close() {
        members.forEach(ChangeGroup::close);
    }
}
