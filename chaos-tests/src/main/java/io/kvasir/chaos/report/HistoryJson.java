package io.kvasir.chaos.report;

import io.kvasir.chaos.fault.FaultRecord;
import io.kvasir.chaos.workload.Recorder;
import io.kvasir.runtime.json.Json;
import io.kvasir.runtime.json.JsonObject;
import io.kvasir.testkit.history.FinalItem;
import io.kvasir.testkit.history.History;
import io.kvasir.testkit.history.ListTransaction;
import io.kvasir.testkit.history.MapObservation;
import io.kvasir.testkit.history.Operation;
import io.kvasir.testkit.history.ReplicaChecksum;
import java.io.IOException;
import java.io.Writer;
import java.util.List;

/// A writer of the recorded history, one JSON event per line. Times are microseconds since the
/// workload started.
final class HistoryJson {
    private static final long NANOS_PER_MICRO = 1_000;

    private final Writer out;
    private final long startNanos;

    private HistoryJson(Writer out, long startNanos) {
        this.out = out;
        this.startNanos = startNanos;
    }

    static void write(Writer out, long startNanos, History history, Recorder recorder)
            throws IOException {
        HistoryJson lines = new HistoryJson(out, startNanos);
        for (Operation operation : history.operations()) {
            lines.operation(operation);
        }
        for (ListTransaction transaction : history.transactions()) {
            lines.transaction(transaction);
        }
        for (Recorder.Balances read : recorder.balances()) {
            lines.line("bank-read", read.invokedNanos(), read.completedNanos(), read.amounts());
        }
        for (Recorder.Insert insert : recorder.inserts()) {
            lines.line(
                    "insert",
                    insert.invokedNanos(),
                    insert.completedNanos(),
                    List.of(insert.collection(), insert.key()));
        }
        for (Recorder.PageRead page : recorder.pages()) {
            lines.line(
                    page.kind(),
                    page.invokedNanos(),
                    page.completedNanos(),
                    List.of(page.collection(), page.stalenessMs(), page.keys()));
        }
        for (Recorder.Probe probe : recorder.probes()) {
            lines.line(
                    "probe",
                    probe.invokedNanos(),
                    probe.completedNanos(),
                    List.of(probe.table(), probe.served()));
        }
        for (MapObservation map : history.maps()) {
            lines.line("map", map.atNanos(), map.atNanos(), List.of(map.source(), map.tiles()));
        }
        for (FinalItem item : history.finalItems()) {
            lines.line("final-item", startNanos, startNanos, List.of(item));
        }
        for (ReplicaChecksum replica : history.checksums()) {
            lines.line("replica", startNanos, startNanos, List.of(replica));
        }
    }

    static void writeFaults(Writer out, long startNanos, List<FaultRecord> faults)
            throws IOException {
        HistoryJson lines = new HistoryJson(out, startNanos);
        for (FaultRecord fault : faults) {
            lines.line(
                    Json.object()
                            .put("fault", fault.kind().word())
                            .put("target", fault.target())
                            .putAll(lines.times(fault.injectedNanos(), fault.healedNanos()))
                            .put("detail", fault.detail())
                            .putIfPresent("failure", fault.failure()));
        }
    }

    private void operation(Operation operation) throws IOException {
        line(
                Json.object()
                        .put("event", "operation")
                        .put("id", operation.id())
                        .put("client", operation.client())
                        .put("key", operation.key())
                        .put("action", operation.action().toString())
                        .putAll(times(operation.invokedNanos(), operation.completedNanos()))
                        .put("result", operation.result().toString()));
    }

    private void transaction(ListTransaction transaction) throws IOException {
        line(
                Json.object()
                        .put("event", "transaction")
                        .put("id", transaction.id())
                        .put("client", transaction.client())
                        .putAll(times(transaction.invokedNanos(), transaction.completedNanos()))
                        .put("ending", transaction.ending())
                        .put("steps", Json.array(transaction.steps(), Object::toString)));
    }

    private void line(String event, long invoked, long completed, List<?> values)
            throws IOException {
        line(
                Json.object()
                        .put("event", event)
                        .putAll(times(invoked, completed))
                        .put("values", Json.array(values, Object::toString)));
    }

    private JsonObject times(long invoked, long completed) {
        return Json.object()
                .put("from", (invoked - startNanos) / NANOS_PER_MICRO)
                .putIf(
                        completed != Operation.OPEN,
                        "to",
                        (completed - startNanos) / NANOS_PER_MICRO);
    }

    private void line(Json event) throws IOException {
        out.write(event.text());
        out.write('\n');
    }
}
