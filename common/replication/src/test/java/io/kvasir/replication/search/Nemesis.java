package io.kvasir.replication.search;

import io.kvasir.model.cluster.DiskPressure;
import io.kvasir.replication.probe.Probe;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;

/// The source of a trial's faults. Each trial uses a random subset of them, because a fault that is
/// always present can keep the others from ever meeting (swarm testing).
final class Nemesis {
    private enum Fault {
        CUT_LINK,
        ISOLATE,
        SCRAMBLE_LINKS,
        DELAY_MESSAGES,
        CRASH,
        CRASH_AT_WRITE,
        CRASH_AFTER_PROBE,
        REVERT,
        SLOW_DISK,
        STALLED_DISK,
        LOW_DISK,
        FULL_DISK,
        SLOW_SNAPSHOTS,
        FAILING_SNAPSHOTS,
        PAUSE_AT_PROBE
    }

    /// Parts of the paths whose writes a crash aims at. The first matches all.
    private static final List<String> FILES =
            List.of("", "store", "raft-meta", ".conf", "/group", ".removed", "/log_");

    private static final List<DiskPressure> PRESSURES =
            List.of(
                    DiskPressure.TIGHT,
                    DiskPressure.FULL,
                    DiskPressure.LOW,
                    DiskPressure.EXHAUSTED);

    private final List<Server> servers;
    private final Network network;
    private final Revert revert;
    private final Journal journal;
    private final RandomGenerator random;
    private final int timeoutMillis;
    private final List<Fault> faults = new ArrayList<>();
    private final AtomicLong nextPauseNanos = new AtomicLong(System.nanoTime());
    private volatile boolean active;

    /// @param timeoutMillis the shortest election timeout, which scales the delays
    Nemesis(Trial trial, List<Server> servers, RandomGenerator random, int timeoutMillis) {
        this.servers = servers;
        this.network = trial.network;
        this.revert = trial.revert;
        this.journal = trial.journal;
        this.random = random;
        this.timeoutMillis = timeoutMillis;
        while (faults.size() < 3) {
            faults.clear();
            Arrays.stream(Fault.values()).filter(_ -> random.nextInt(5) < 3).forEach(faults::add);
        }
        faults.removeIf(fault -> fault == Fault.REVERT && !trial.mayRevert);
        journal.event("trials", faults);
    }

    /// @return the server that the step has affected most
    synchronized Server step() {
        if (faults.contains(Fault.REVERT)) {
            // The ages are closest after a quiet phase.
            revert.advance(random.nextInt(8) == 0 || !active);
        }
        active = true;
        Server server = servers.get(random.nextInt(servers.size()));
        if (random.nextInt(4) == 0) {
            journal.event("repairs", "the network and " + server.member.replica());
            network.heal();
            server.heal();
            return server;
        }
        Fault fault = faults.get(random.nextInt(faults.size()));
        journal.event("faults", fault + " " + server.member.replica());
        inject(fault, server);
        return server;
    }

    private void inject(Fault fault, Server server) {
        server.downMillis = random.nextBoolean() ? 0 : random.nextInt(10 * timeoutMillis);
        network.cutsQueries = random.nextBoolean();
        switch (fault) {
            case CUT_LINK ->
                    cut(server, servers.get(random.nextInt(servers.size())), random.nextBoolean());
            case ISOLATE -> isolate(server);
            case SCRAMBLE_LINKS -> scrambleLinks();
            case DELAY_MESSAGES ->
                    servers.stream()
                            .filter(each -> each == server || random.nextBoolean())
                            .forEach(this::delayMessages);
            case CRASH -> server.crash();
            case CRASH_AT_WRITE -> {
                String part = FILES.get(random.nextInt(FILES.size()));
                servers.stream()
                        .filter(each -> each == server || random.nextBoolean())
                        .forEach(each -> each.disk.crashAfter(part, random.nextInt(10)));
            }
            case SLOW_DISK -> server.disk.syncMillisMax = 1 + random.nextInt(timeoutMillis / 3);
            case STALLED_DISK -> stallDisk(server);
            case LOW_DISK -> server.disk.pressure = PRESSURES.get(random.nextInt(PRESSURES.size()));
            case FULL_DISK -> server.disk.rejectsWrites = true;
            case SLOW_SNAPSHOTS -> server.transferMillisMax = 10 * timeoutMillis;
            case FAILING_SNAPSHOTS -> server.transfersFail = true;
            case REVERT, CRASH_AFTER_PROBE, PAUSE_AT_PROBE -> {}
        }
    }

    private void cut(Server from, Server to, boolean both) {
        network.set(from.number, to.number, link());
        if (both) {
            network.set(to.number, from.number, link());
        }
    }

    /// Delays half of the kinds of messages, so that the others overtake them: a deposed leader may
    /// get responses to its term queries, but no vote request and no append. Either all messages of
    /// those kinds are late, or only a few stragglers.
    private void delayMessages(Server server) {
        int kinds = random.nextInt();
        int oneIn = List.of(1, 1, 5, 30).get(random.nextInt(4));
        int millisMax = List.of(5, timeoutMillis, 5 * timeoutMillis).get(random.nextInt(3));
        server.delayMillis =
                kind -> {
                    RandomGenerator own = ThreadLocalRandom.current();
                    boolean chosen = Integer.bitCount(kind.hashCode() & kinds) % 2 == 0;
                    return chosen && own.nextInt(oneIn) == 0 ? own.nextInt(millisMax) : 0;
                };
    }

    /// Stalls everything that the server receives, or sends, or both.
    private void isolate(Server server) {
        int directions = random.nextInt(6);
        for (Server other : servers) {
            if (directions != 0) {
                network.set(other.number, server.number, Network.Link.stallingAfter(0));
            }
            if (directions != 1) {
                network.set(server.number, other.number, Network.Link.stallingAfter(0));
            }
        }
    }

    /// Makes syncs outlast elections, and sometimes the connections that brought their entries.
    private void stallDisk(Server server) {
        server.disk.syncMillisMax = 5 * timeoutMillis;
        if (random.nextBoolean()) {
            servers.forEach(
                    other -> network.set(other.number, server.number, Network.Link.flapping()));
        }
    }

    private void scrambleLinks() {
        network.heal();
        for (Server from : servers) {
            servers.stream().filter(_ -> random.nextBoolean()).forEach(to -> cut(from, to, false));
        }
    }

    private Network.Link link() {
        return switch (random.nextInt(8)) {
            case 0 -> Network.Link.resetting();
            case 1 -> Network.Link.slow(timeoutMillis / 2);
            // In the middle of whatever is being sent, such as a catch-up.
            case 2, 3 -> Network.Link.stallingAfter(random.nextInt(20_000));
            case 4 -> Network.Link.flapping();
            default -> Network.Link.stallingAfter(0);
        };
    }

    /// Counts a probe, and sometimes crashes its server in the next writes, or pauses its thread.
    /// During a long pause the links change, so that the thread resumes in a different world.
    void reached(Probe probe) {
        Journal.count(probe.name());
        RandomGenerator own = ThreadLocalRandom.current();
        if (faults.contains(Fault.CRASH_AFTER_PROBE)
                && probe != Probe.APPEND_ADMITTED
                && own.nextInt(probe == Probe.CONFIGURATION_APPENDED ? 50 : 3) == 0) {
            crashSoonIfActive(own.nextInt(10));
        }
        if (!active || !faults.contains(Fault.PAUSE_AT_PROBE)) {
            return;
        }
        long due = nextPauseNanos.get();
        long next =
                System.nanoTime() + Duration.ofMillis(own.nextInt(10 * timeoutMillis)).toNanos();
        if (System.nanoTime() - due > 0 && nextPauseNanos.compareAndSet(due, next)) {
            journal.event("pauses", probe);
            scrambleIfActive();
            LockSupport.parkNanos(Duration.ofMillis(own.nextInt(4 * timeoutMillis)).toNanos());
        } else if (own.nextInt(probe == Probe.APPEND_ADMITTED ? 200 : 3) == 0) {
            LockSupport.parkNanos(Duration.ofMillis(own.nextInt(10)).toNanos());
        }
    }

    /// The thread writes only to its own server's disk, so no other crashes.
    private synchronized void crashSoonIfActive(int steps) {
        if (active) {
            servers.forEach(each -> each.disk.crashAfter(Thread.currentThread(), steps));
        }
    }

    private synchronized void scrambleIfActive() {
        if (active) {
            scrambleLinks();
        }
    }

    synchronized void healAll() {
        active = false;
        network.heal();
        servers.forEach(Server::heal);
        journal.event("quiet phases", "all faults end");
    }
}
