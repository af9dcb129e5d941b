package io.kvasir.replication.search;

import io.kvasir.replication.LogPosition;
import io.kvasir.replication.Member;
import io.kvasir.replication.ReadIndexResult;
import io.kvasir.replication.ReplicaStatus;
import io.kvasir.replication.ReplicatedLog.MembershipResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.random.RandomGenerator;

/// The control plane of one group. It adds, removes, replaces and destroys members, and moves the
/// leadership, one step at a time. Each step starts from the members that a ReadIndex has
/// confirmed, and none destroys a quorum, so the group must survive all of them.
final class Operator {
    private final Group group;
    private final List<Server> servers;
    private final RandomGenerator random;

    /// The size at which the group shrinks again. Small groups have rare states of their own.
    private final int membersMax;

    /// The leader that serves the current step, its members, and its confirmed position.
    private Replica leader;

    private List<Member> members;
    private LogPosition confirmed;

    Operator(Group group, List<Server> servers, RandomGenerator random) {
        this.group = group;
        this.servers = servers;
        this.random = random;
        this.membersMax = random.nextInt(2, servers.size() + 1);
    }

    void step() throws InterruptedException {
        if (!confirmMembers()) {
            return;
        }
        Optional<Member> gone = members.stream().filter(group::isGone).findFirst();
        if (gone.isPresent()) {
            changeTo(members.stream().filter(each -> !each.equals(gone.get())).toList());
            return;
        }
        group.lost = null;
        Server member = group.server(pick(members).replica());
        Server any = pick(servers);
        Server outsider = members.contains(any.member) ? null : any;
        boolean isFollower = !member.member.replica().equals(leader.id());
        switch (random.nextInt(12)) {
            case 0, 1, 2, 3 -> {
                if (members.size() < membersMax) {
                    add(outsider, null);
                } else {
                    change(isFollower ? member : null, null);
                }
            }
            case 4 -> change(isFollower ? member : null, null);
            case 5 -> change(members.size() > 1 ? member : null, null);
            case 6 -> add(members.size() >= 3 ? outsider : null, isFollower ? member : null);
            case 7, 8 -> transfer(member);
            case 9 -> leader.log.resign();
            case 10 -> destroy(isFollower ? member : null);
            default -> delete(outsider);
        }
    }

    private boolean confirmMembers() throws InterruptedException {
        List<Replica> leaders = group.leaders();
        if (leaders.isEmpty()) {
            return false;
        }
        leader = pick(leaders);
        ReplicaStatus before = leader.log.status();
        long last = leader.log.lastPosition().index();
        if (!(await(group.read(leader)) instanceof ReadIndexResult.Passed(long index))) {
            return false;
        }
        members = before.members();
        confirmed = new LogPosition(before.leadership().term(), index);
        // A new leader may still be completing its predecessor's change.
        return before.leadership().ready()
                && before.leadership().equals(leader.log.leadership())
                && leader.division()
                        .map(each -> each.getRaftConf())
                        .filter(each ->
                                each.getPreviousPeers().isEmpty()
                                        && each.getLogEntryIndex()
                                                <= Math.min(last, before.commitIndex())
                                        && each.getCurrentPeers().size() == members.size())
                        .isPresent();
    }

    /// A replica of a former member may still run. A node deletes it if it has stopped itself, and
    /// otherwise may keep it.
    private void add(Server outsider, Server replaced) throws InterruptedException {
        if (outsider == null) {
            return;
        }
        Replica former = outsider.replica(group.id);
        if (former != null
                && (former.log.status().role() == ReplicaStatus.Role.STOPPED
                        || random.nextBoolean())) {
            delete(outsider);
        }
        outsider.join(group, confirmed);
        change(replaced, outsider);
    }

    private void change(Server removed, Server added) throws InterruptedException {
        List<Member> next = new ArrayList<>(members);
        if (removed != null) {
            next.remove(removed.member);
        }
        if (added != null) {
            next.add(added.member);
        }
        changeTo(next);
    }

    private void changeTo(List<Member> next) throws InterruptedException {
        if (!next.equals(members) && !next.isEmpty()) {
            group.journal.event(
                    "membership changes begun", group.id + " " + leader.id() + " " + next);
            MembershipResult result =
                    await(
                            group.track(
                                    "a membership change", leader, leader.log.changeMembers(next)));
            group.journal.event(
                    result instanceof MembershipResult.Done
                            ? "membership changes"
                            : "membership changes not done",
                    group.id + " " + result);
        }
    }

    private void transfer(Server to) throws InterruptedException {
        if (!to.member.replica().equals(leader.id())) {
            var transfer = leader.log.transferLeadership(to.member.replica());
            // The leader is deposed for a moment before it knows, which few other reads would meet.
            for (int i = random.nextInt(50); i > 0 && !transfer.isDone(); i--) {
                var _ = i % 2 == 0 ? group.read(leader) : group.forward(leader, random).get();
                Thread.sleep(1);
            }
            MembershipResult result = await(group.track("a transfer", leader, transfer));
            group.journal.event(
                    "transfers", group.id + " to " + to.member.replica() + " " + result);
        }
    }

    /// Deletes the replica of a member, as if it were corrupt.
    private void destroy(Server member) {
        boolean allHaveState =
                members.stream()
                        .map(each -> group.replica(each.replica()))
                        .allMatch(each -> each != null && each.appliedIndex() > 0);
        if (member != null && members.size() >= 3 && allHaveState) {
            group.journal.event("members lost", group.id + " " + member.member.replica());
            group.lost = member.member;
            member.remove(group);
        }
    }

    private void delete(Server outsider) {
        if (outsider != null) {
            outsider.remove(group);
        }
    }

    /// @return null if the leader has crashed first
    private <T> T await(CompletableFuture<T> call) throws InterruptedException {
        while (leader.isAlive()) {
            try {
                return call.get(50, TimeUnit.MILLISECONDS);
            } catch (TimeoutException stillRunning) {
                // The group reports a call that never ends.
            } catch (ExecutionException reportedByGroup) {
                break;
            }
        }
        return null;
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
