package io.kvasir.cli.machine;

import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.MachineAdmin;
import io.kvasir.proto.v1.MachineList;
import io.kvasir.proto.v1.MachineStatus;
import io.kvasir.proto.v1.MachineStatus.State;
import java.time.Duration;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Queries of the member list that several `machine` commands share.
final class Members {
    private static final Duration SPREAD_MAX = Duration.ofSeconds(15);
    private static final Duration POLL = Duration.ofMillis(300);

    private Members() {}

    /// Waits until the running members have applied the last change, and warns of the others.
    static MachineList awaitSpread(Screen screen, MachineAdmin machines, String consequence)
            throws InterruptedException {
        long start = System.nanoTime();
        MachineList list = machines.list();
        while (!ids(list, each -> each.getAlive() && !each.getUpToDate()).isEmpty()
                && System.nanoTime() - start < SPREAD_MAX.toNanos()) {
            Thread.sleep(POLL);
            list = machines.list();
        }
        String behind = ids(list, each -> !each.getUpToDate());
        if (!behind.isEmpty()) {
            screen.warn("not reached: " + behind + "; " + consequence);
        }
        return list;
    }

    static String ids(MachineList list, Predicate<MachineStatus> condition) {
        return list.getMachinesList().stream()
                .filter(each -> each.getState() != State.REMOVED)
                .filter(condition)
                .map(MachineStatus::getId)
                .collect(Collectors.joining(", "));
    }
}
