package io.kvasir.chaos.membership;

import io.kvasir.chaos.cluster.DisposableRegions.Link;
import io.kvasir.chaos.fault.FaultKind;
import io.kvasir.chaos.fault.LinkFaults;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/// The steps of one membership fault: it cuts links, changes the replicas, and heals the links.
final class MembershipScenario {
    private static final long CUT_MILLIS_MAX = 8_000;
    private static final long PAUSE_MILLIS_MAX = 2_000;

    /// An orphaned replica may stay CREATING, so no condition shows that it will not open.
    private static final Duration ORPHAN_WATCH = Duration.ofSeconds(15);

    private final ReplicatedTable table;
    private final LinkFaults links;
    private final RandomGenerator random;
    private final List<String> regions;
    private final List<Link> cut = new ArrayList<>();
    private final List<String> steps = new ArrayList<>();

    /// The regions in their roles. With two regions, the second is also the third.
    private final String first;

    private final String second;
    private final String third;

    MembershipScenario(
            ReplicatedTable table, LinkFaults links, List<String> all, RandomGenerator random) {
        this.table = table;
        this.links = links;
        this.random = random;
        this.regions = new ArrayList<>(all);
        Collections.shuffle(regions, random);
        this.first = regions.getFirst();
        this.second = regions.get(1);
        this.third = regions.getLast();
    }

    /// The cuts and changes so far.
    String steps() {
        return String.join(", ", steps);
    }

    void createTable(FaultKind kind) throws InterruptedException, TimeoutException {
        table.create(
                switch (kind) {
                    case REPLICA_JOIN_ORPHANS -> List.of(first);
                    case REPLICA_JOIN_CUT, REPLICA_JOIN_LEAVE, REPLICA_JOIN_FORCE ->
                            List.of(first, second);
                    default -> regions;
                });
    }

    /// Leaves all links healed.
    void run(FaultKind kind) throws InterruptedException, TimeoutException {
        try {
            switch (kind) {
                case REPLICA_LEAVE_ONE -> leaveOne();
                case REPLICA_LEAVE_TWO -> leaveTwo();
                case REPLICA_LEAVE_ALL -> leaveAll();
                case REPLICA_FORCE -> force();
                case REPLICA_JOIN_CUT -> joinWhileSourceIsCutOff();
                case REPLICA_JOIN_LEAVE -> joinWhileSourceLeaves();
                case REPLICA_JOIN_FORCE -> joinWhileSourceIsForcedOut();
                case REPLICA_JOIN_ORPHANS -> joinWithoutSource();
                case REPLICA_TTL -> expire();
                default -> throw new IllegalArgumentException(kind + " changes no replicas");
            }
            pause(CUT_MILLIS_MAX);
            // A region may thus learn of a change before it can read the writes that preceded it.
            Collections.shuffle(cut, random);
            while (!cut.isEmpty()) {
                links.heal(cut.removeLast());
                pause(PAUSE_MILLIS_MAX);
            }
        } finally {
            cut.forEach(links::heal);
        }
        if (kind == FaultKind.REPLICA_JOIN_FORCE || kind == FaultKind.REPLICA_JOIN_ORPHANS) {
            table.pause(ORPHAN_WATCH);
        }
    }

    private void leaveOne() throws InterruptedException, TimeoutException {
        if (regions.size() > 2 && random.nextBoolean()) {
            separate(first, second);
            writeIn(regions);
            steps.add(third + " removes " + first);
            table.remove(third, first);
        } else {
            isolate(first);
            writeIn(regions);
            leave(first);
        }
        table.write(second);
    }

    private void leaveTwo() throws InterruptedException, TimeoutException {
        isolate(first);
        writeIn(regions);
        leave(first);
        leave(second);
    }

    private void leaveAll() throws InterruptedException, TimeoutException {
        regions.forEach(this::isolate);
        writeIn(regions);
        // One region gets no DeleteTable, so the table must survive.
        remove(first);
        for (String region : regions.subList(1, regions.size())) {
            leave(region);
        }
    }

    /// The third region can get the first writes only through the second.
    private void force() throws InterruptedException, TimeoutException {
        if (regions.size() > 2) {
            separate(first, third);
        }
        table.write(first);
        table.checkItems(List.of(first, second));
        isolate(first);
        writeIn(regions);
        forceOut(second, first);
        table.write(third);
    }

    private void joinWhileSourceIsCutOff() throws InterruptedException, TimeoutException {
        separate(first, second);
        if (random.nextBoolean()) {
            separate(second, third);
        }
        writeIn(List.of(first, second));
        add(third);
        writeIn(List.of(first, second));
    }

    private void joinWhileSourceLeaves() throws InterruptedException, TimeoutException {
        separate(first, second);
        if (random.nextBoolean()) {
            keepFromCopying(third);
        }
        writeIn(List.of(first, second));
        add(third);
        leave(first);
    }

    private void joinWhileSourceIsForcedOut() throws InterruptedException, TimeoutException {
        separate(first, second);
        // Otherwise the second region may learn of the new replica from that replica itself.
        if (random.nextBoolean()) {
            separate(second, third);
        }
        table.write(first);
        add(third);
        pause(CUT_MILLIS_MAX);
        forceOut(second, first);
        table.orphaned(third);
        table.write(second);
    }

    /// Two new replicas are left with only each other.
    private void joinWithoutSource() throws InterruptedException, TimeoutException {
        table.write(first);
        keepFromCopying(second);
        keepFromCopying(third);
        add(second);
        add(third);
        isolate(first);
        forceOut(first, second);
        forceOut(first, third);
    }

    private void expire() throws InterruptedException, TimeoutException {
        isolate(first);
        steps.add("items expire in " + first);
        table.expire(first);
        if (random.nextBoolean()) {
            forceOut(second, third);
        } else {
            leave(third);
        }
    }

    private void writeIn(List<String> writers) throws InterruptedException, TimeoutException {
        for (String region : writers) {
            table.write(region);
        }
    }

    private void add(String region) throws InterruptedException, TimeoutException {
        steps.add(first + " adds " + region);
        table.add(first, region);
    }

    private void leave(String region) throws InterruptedException, TimeoutException {
        if (random.nextBoolean()) {
            remove(region);
        } else {
            steps.add("DeleteTable in " + region);
            table.delete(region);
        }
    }

    private void remove(String region) throws InterruptedException, TimeoutException {
        steps.add(region + " removes itself");
        table.remove(region, region);
    }

    private void forceOut(String caller, String region)
            throws InterruptedException, TimeoutException {
        steps.add(caller + " removes " + region + " by force");
        table.forceOut(caller, region);
    }

    private void isolate(String region) {
        cut("all links of " + region, link -> link.connects(region));
    }

    private void separate(String one, String other) {
        cut(one + " from " + other, link -> link.connects(one) && link.connects(other));
    }

    /// Replicas pull, so the source can still add the region.
    private void keepFromCopying(String region) {
        cut(
                "calls of " + region + " to " + first,
                link -> link.from().equals(region) && link.to().equals(first));
    }

    private void cut(String description, Predicate<Link> selected) {
        steps.add("cut " + description);
        for (Link link : links.all()) {
            if (selected.test(link) && !cut.contains(link)) {
                links.cut(link);
                cut.add(link);
            }
        }
    }

    private void pause(long millisMax) throws InterruptedException {
        table.pause(Duration.ofMillis(random.nextLong(millisMax)));
    }
}
