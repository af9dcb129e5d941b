package io.kvasir.control.health;

import io.kvasir.proto.HealthReports;
import io.kvasir.proto.internal.v1.SelfCheck;
import io.kvasir.proto.v1.ServerInfo;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// A running server with its latest self-check, which is empty if its build sends none.
public record CheckedServer(ServerInfo server, SelfCheck check) {
    /// Such as `control plane cp1 and nodes n1, n2`.
    static String named(List<CheckedServer> servers) {
        return servers.stream()
                .collect(
                        Collectors.groupingBy(
                                CheckedServer::role,
                                TreeMap::new,
                                Collectors.mapping(CheckedServer::name, Collectors.toList())))
                .entrySet()
                .stream()
                .map(role -> HealthReports.named(role.getKey(), role.getValue()))
                .collect(Collectors.joining(" and "));
    }

    String role() {
        return server.getRole().replace('-', ' ');
    }

    boolean isRouter() {
        return server.getRole().equals("router");
    }

    private String name() {
        return isRouter() ? routerName(server.getId(), server.getGrpcAddress()) : server.getId();
    }

    /// Routers may share an id.
    static String routerName(String id, String address) {
        return id + " (" + address + ")";
    }
}
