package io.kvasir.control.console;

import io.kvasir.control.machine.Fleet;
import io.kvasir.control.state.ClusterState;
import io.kvasir.model.cluster.Node;
import io.kvasir.proto.MachineAddresses;
import io.kvasir.proto.v1.HealthReport;
import io.kvasir.proto.v1.ServerInfo;
import io.kvasir.runtime.json.Json;
import io.kvasir.runtime.json.JsonObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The substitute for the [ServersDocument] while there is no leader: the servers in this control
/// plane's copy of the state, which may be old. Only a leader knows which are alive, so a server
/// has at most the member `reachable`.
///
/// @param self the id of this control plane
/// @param routers those that are attached to it
/// @param health has the nodes that a router has tried to reach
record StoredServersDocument(
        ClusterState state,
        String self,
        List<String> voters,
        List<ServerInfo> routers,
        HealthReport health) {
    Json json() {
        Map<String, Boolean> reached = new HashMap<>();
        health.getServersList().stream()
                .filter(each -> each.getRole().equals("node"))
                .forEach(each -> reached.put(each.getId(), each.getAlive()));
        List<Json> servers = new ArrayList<>();
        voters.forEach(id ->
                servers.add(server("control-plane", id).putIf(id.equals(self), "reachable", true)));
        routers.forEach(each ->
                servers.add(
                        server("router", each.getId())
                                .put("grpcAddress", each.getGrpcAddress())
                                .put("reachable", each.getAlive())));
        for (Node node : state.nodes().values()) {
            String id = node.id().value();
            servers.add(
                    server("node", id)
                            .put("zone", node.zone())
                            .put("grpcAddress", state.registry().shown(id, node.storageAddress()))
                            .putIfPresent("reachable", Optional.ofNullable(reached.get(id))));
        }
        return Json.object()
                .put("machines", machines())
                .put("serverCount", servers.size())
                .put("servers", servers.stream().limit(ServersDocument.SERVERS_SHOWN_MAX).toList());
    }

    private List<JsonObject> machines() {
        return state.registry().machines().stream()
                .filter(Fleet::isMember)
                .limit(ServersDocument.SERVERS_SHOWN_MAX)
                .map(each ->
                        Json.object()
                                .put("id", each.getId())
                                .put("host", MachineAddresses.current(each).getHost())
                                .put("state", each.getState())
                                .put("voter", voters.contains(each.getId())))
                .toList();
    }

    private static JsonObject server(String role, String id) {
        return Json.object().put("role", role).put("id", id).put("certificates", List.of());
    }
}
