package io.kvasir.machine;

import io.kvasir.control.machine.SharedConfiguration;
import io.kvasir.machine.MachineSettings.Port;
import io.kvasir.machine.ProbeRound.Step;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.internal.v1.JoinToken;
import io.kvasir.proto.internal.v1.MachineAddress;
import io.kvasir.proto.internal.v1.MachineProbeResponse;
import io.kvasir.runtime.lifecycle.Closing;
import io.kvasir.runtime.lifecycle.ProcessEnd;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/// The first start of a machine that shares its configuration with all others (decision 57).
///
/// Every machine has the same join secret and the same list of addresses, and they start in any
/// order. An empty machine cannot tell by itself whether the cluster is new, or whether it has lost
/// its disk. If it guessed "new", there would be two clusters. It therefore *probes* the listed
/// addresses, which respond as empty or as members. An empty machine's response has an
/// *incarnation*, a random number that it chooses whenever it begins to probe. A *round* probes
/// every address once, and two rounds are *equal* if all their responses are, including the
/// incarnations. The machine is in one of these states:
///
/// - *Looking for itself*: no entry of the list resolves to this machine yet.
/// - *Probing*: it responds as empty, and runs one round after another.
/// - *Joining*: a member has responded. This machine stops responding to probes, and joins as if it
///   had a token. If that fails, it probes again, with a new incarnation.
/// - *Creating*: it is the first of the sorted list, and all were empty in two consecutive, equal
///   rounds.
///
/// An empty machine that has a [MembershipRecord] responds as a *former* member. It joins like any
/// other, but if all listed machines respond and none is a member, it stops with an error.
///
/// Invariants:
///
/// - Only the machine with the first address creates a cluster. It probes that address too, and
///   must get its own response, so two processes cannot both take themselves for the first.
/// - A machine keeps its incarnation only while it stays empty and attempts no join. Between two
///   equal rounds, there was thus a moment at which no listed machine belonged to a cluster or was
///   about to.
/// - No cluster is created while a former member is listed, because its disk may only be unmounted.
/// - The directory is marked as joining, so a later start without the secret creates no cluster.
/// - The machine has no time limit: it keeps waiting while others are down, and repeats a failed
///   join.
///
/// Example: the list is A, B and C. B and C start first, and wait. Then A starts, finds all three
/// empty, and creates the cluster, which B and C join. Later A loses its disk while C is down. A
/// finds that B is a member, and tries to join. That fails for lack of a quorum until C is back.
/// Then the control plane's leader replaces the former A with the new one.
public final class ListedStart {
    private static final Duration PAUSE = Duration.ofMillis(500);
    private static final int PAUSES_MAX = 10;
    private static final Duration REMINDER = Duration.ofMinutes(1);

    /// Lets the other former members complete a round too, so that all stop with the same error.
    private static final Duration LINGER = Duration.ofSeconds(3);

    private final MachineDirectory directory;
    private final Map<String, String> flags;
    private final SharedConfiguration shared;
    private final Optional<String> missingData;
    private final Consumer<String> log;
    private String logged = "";
    private long loggedNanos;
    private long joins;

    /// @param missingData the message of the directory's [MembershipRecord], if it has one
    /// @param log receives the steps, and the reasons for waiting
    public ListedStart(
            MachineDirectory directory,
            Map<String, String> flags,
            SharedConfiguration shared,
            Optional<String> missingData,
            Consumer<String> log) {
        this.directory = directory;
        this.flags = Map.copyOf(flags);
        this.shared = shared;
        this.missingData = missingData;
        this.log = log;
    }

    /// Returns once the directory is a member, which [RunningMachine#start] can then run.
    ///
    /// @throws InvalidArgumentException if the directory or a setting is rejected
    /// @throws IOException also if this is a former member, and no listed machine has data
    public void run() throws IOException, InterruptedException {
        try (var _ = directory.open()) {
            if (directory.isMember()) {
                return;
            }
            missingData.ifPresent(
                    message -> log.accept("Looking for a member to join: " + message));
            directory.write(MachineDirectory.JOINING, "");
            MachineSettings settings = settings(Map.of("host", awaitOwnHost()));
            FirstStart first = new FirstStart(directory, settings, InstantSource.system());
            try (var _ = WaitingPorts.http(settings)) {
                while (!directory.isMember()) {
                    Optional<JoinToken> token = awaitCluster(settings);
                    if (directory.isMember()) {
                        log.accept("The data has appeared in " + directory.path());
                    } else if (token.isPresent()) {
                        attemptJoin(first, token.get());
                    } else {
                        log.accept("All listed machines are empty; creating the cluster");
                        first.found(Optional.of(shared.stored()));
                    }
                }
            }
        }
    }

    private MachineSettings settings(Map<String, String> decided) throws IOException {
        Map<String, String> all = new HashMap<>(flags);
        all.putAll(decided);
        return MachineSettings.resolve(directory, all, Optional.empty());
    }

    /// The names of containers and new virtual machines may resolve only after their start.
    private String awaitOwnHost() throws IOException, InterruptedException {
        String given = SharedConfiguration.normalized(flags.getOrDefault("host", ""));
        String bind = flags.getOrDefault("bind", "");
        // The ports and the other settings do not depend on the host, so any will do to check them.
        String anyBind = HostAddress.isLoopback(given) ? given : "0.0.0.0";
        MachineSettings provisional =
                settings(Map.of("host", "localhost", "bind", bind.isEmpty() ? anyBind : bind));
        List<String> candidates = candidates(given, provisional.port(Port.AGENT));
        if (!given.isEmpty() && !bind.isEmpty()) {
            return candidates.getFirst();
        }
        List<String> own = own(candidates);
        if (own.isEmpty()) {
            try (var _ = WaitingPorts.http(provisional)) {
                while (own.isEmpty()) {
                    pause(
                            "none of "
                                    + String.join(", ", candidates)
                                    + " resolves to this machine; if one is forwarded here, pass it as --host, with --bind 0.0.0.0");
                    own = own(candidates);
                }
            }
        }
        if (own.size() > 1) {
            throw new InvalidArgumentException(
                    "--machines lists this machine as "
                            + String.join(" and ", own)
                            + "; list it once, or choose one with --host");
        }
        return own.getFirst();
    }

    /// The listed hosts that may be this machine's.
    private List<String> candidates(String given, int port) {
        List<String> hosts =
                shared.addresses().stream()
                        .map(SharedConfiguration::parse)
                        .filter(each -> each.getAgentPort() == port)
                        .map(MachineAddress::getHost)
                        .filter(host -> given.isEmpty() || host.equals(given))
                        .toList();
        if (hosts.isEmpty()) {
            throw new InvalidArgumentException(
                    "--machines is %s; it must have this machine's %s--agent-port %d"
                            .formatted(
                                    String.join(",", shared.addresses()),
                                    given.isEmpty() ? "" : "--host " + given + " with its ",
                                    port));
        }
        return hosts;
    }

    private static List<String> own(List<String> hosts) throws IOException {
        List<String> own = new ArrayList<>();
        for (String host : hosts) {
            if (HostAddress.resolvesToOwn(host)) {
                own.add(host);
            }
        }
        return own;
    }

    /// Responds as empty, and probes the list until there is something to do.
    ///
    /// @return the cluster to join; empty if this machine may create one, or its disk was mounted
    ///   meanwhile
    private Optional<JoinToken> awaitCluster(MachineSettings settings)
            throws IOException, InterruptedException {
        MachineProbeResponse self = newResponse(settings);
        try (Closing port = new Closing()) {
            port.add(WaitingPorts.agent(settings, shared.secret(), self));
            ProbeRound previous = new ProbeRound(List.of());
            while (!directory.isMember()) {
                ProbeRound round = ProbeRound.run(shared);
                switch (round.next(self)) {
                    case Step.Join(JoinToken token) -> {
                        return Optional.of(
                                token.toBuilder().setSecret(shared.secret().password()).build());
                    }
                    case Step.Create() -> {
                        if (round.equals(previous)) {
                            return Optional.empty();
                        }
                    }
                    case Step.Wait(String reason) -> pause(reason);
                    case Step.Stop() -> {
                        Thread.sleep(LINGER);
                        throw new IOException(
                                "no listed machine has data: " + missingData.orElseThrow());
                    }
                }
                previous = round;
            }
            return Optional.empty();
        }
    }

    private MachineProbeResponse newResponse(MachineSettings settings) {
        var response = MachineProbeResponse.newBuilder().addAllAddresses(shared.addresses());
        (missingData.isPresent() ? response.getFormerBuilder() : response.getEmptyBuilder())
                .setAddress(SharedConfiguration.entry(settings.address()))
                .setIncarnation(new SecureRandom().nextLong());
        return response.build();
    }

    private void attemptJoin(FirstStart first, JoinToken token) throws InterruptedException {
        if (joins++ == 0) {
            log.accept(token.getContacts(0).getAddress() + " is a member of a cluster; joining it");
        }
        try {
            first.run(Optional.of(token));
        } catch (InvalidArgumentException e) {
            pause(String.valueOf(e.getMessage()));
        } catch (IOException e) {
            pause(
                    "the join did not finish; run `kvasir cluster health` on a member: "
                            + ProcessEnd.reason(e.getCause() == null ? e : e.getCause()));
        }
    }

    private void pause(String reason) throws InterruptedException {
        if (!reason.equals(logged) || System.nanoTime() - loggedNanos > REMINDER.toNanos()) {
            log.accept("Waiting: " + reason);
            logged = reason;
            loggedNanos = System.nanoTime();
        }
        // A rejected join is work for the leader, so the pause grows with their number.
        Thread.sleep(PAUSE.multipliedBy(Math.clamp(joins, 1, PAUSES_MAX)));
    }
}
