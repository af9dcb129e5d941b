package io.kvasir.control.machine;

import io.kvasir.control.health.CheckedServer;
import io.kvasir.control.state.Registry;
import io.kvasir.proto.HealthReports;
import io.kvasir.proto.internal.v1.Machine;
import io.kvasir.proto.internal.v1.SelfCheck;
import io.kvasir.proto.v1.HealthProblem;
import io.kvasir.proto.v1.ServerInfo;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The differences between the health checks of machines and those of separate servers.
public final class MachineHealth {
    private MachineHealth() {}

    /// Returns the servers of the current members, with an empty entry for each member whose router
    /// has not been seen. The registry says which routers must exist, so the routers that other
    /// servers report having seen are ignored.
    public static Stream<CheckedServer> servers(Registry registry, List<CheckedServer> seen) {
        Set<String> members =
                registry.machines().stream()
                        .filter(Fleet::isMember)
                        .map(Machine::getId)
                        .collect(Collectors.toCollection(LinkedHashSet::new));
        Set<String> absent = new LinkedHashSet<>(members);
        seen.stream()
                .filter(each -> each.server().getRole().equals("router"))
                .forEach(each -> absent.remove(each.server().getId()));
        return Stream.concat(
                seen.stream()
                        .filter(each -> members.contains(each.server().getId()))
                        .map(each ->
                                new CheckedServer(
                                        each.server(),
                                        each.check().toBuilder().clearRouters().build())),
                absent.stream()
                        .map(id ->
                                new CheckedServer(
                                        ServerInfo.newBuilder().setRole("router").setId(id).build(),
                                        SelfCheck.getDefaultInstance())));
    }

    /// Adapts a problem to a cluster of machines. Expiring certificates and differing settings make
    /// such a cluster degraded, because it should have prevented them itself.
    public static HealthProblem adapted(HealthProblem problem) {
        return switch (problem.getCode()) {
            case "certificate-expiring", "settings-differ" ->
                    HealthReports.degraded(
                            problem.getCode(),
                            problem.getReason().replaceFirst("^warning: ", ""),
                            problem.getNextStep());
            default -> problem;
        };
    }
}
