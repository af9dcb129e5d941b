package io.kvasir.chaos.workload;

import io.kvasir.testkit.history.Action;
import io.kvasir.testkit.history.Result;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/// An availability probe that continuously writes and reads its own item, to show when that item's
/// partition is serving.
final class ProbeClient implements ClientStep {
    private final ItemPlace place;
    private final Supplier<AccessPath> path;
    private final Recorder recorder;
    private final Supplier<Duration> pause;
    private final ClientSession session = new ClientSession();

    ProbeClient(
            ItemPlace place,
            Supplier<AccessPath> path,
            Recorder recorder,
            Supplier<Duration> pause) {
        this.pause = pause;
        this.place = place;
        this.path = path;
        this.recorder = recorder;
    }

    @Override
    public void run() throws InterruptedException {
        long invoked = Recorder.now();
        boolean served =
                perform(new Action.Put("probe")) instanceof Result.Written
                        && perform(new Action.Read(Action.Consistency.STRONG))
                                instanceof Result.Seen;
        recorder.probe(new Recorder.Probe(place.table(), invoked, Recorder.now(), served));
        Thread.sleep(pause.get());
    }

    private Result perform(Action action) {
        return path.get().perform(place, action, session, Optional.empty());
    }
}
