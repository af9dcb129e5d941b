package io.kvasir.control.console;

import io.kvasir.control.health.CheckedServer;
import io.kvasir.control.health.RouterSightings;
import io.kvasir.control.machine.Fleet;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.proto.internal.v1.CertificateSummary;
import io.kvasir.proto.internal.v1.SelfCheck;
import io.kvasir.proto.v1.MachineStatus;
import io.kvasir.proto.v1.ServerInfo;
import io.kvasir.runtime.json.Json;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// The servers document: the machines of `kvasir start`, and each server with its certificates.
///
/// While `leaderIsNew`, a server that is not `alive` may only have yet to report.
///
/// @param voters the ids of the voting control planes
record ServersDocument(ClusterSnapshot snapshot, List<String> voters, List<CheckedServer> known) {
    static final int SERVERS_SHOWN_MAX = 1000;

    Json json() {
        List<CheckedServer> servers = new ArrayList<>(known);
        servers.addAll(RouterSightings.missingFrom(known));
        servers.sort(Comparator.comparing(ServersDocument::isSound));
        boolean isLeaderNew =
                snapshot.observed().isRecent(snapshot.nowNanos(), snapshot.silenceMax());
        return Json.object()
                .putIf(isLeaderNew, "leaderIsNew", true)
                .put("machines", machines())
                .put("serverCount", servers.size())
                .put(
                        "servers",
                        servers.stream()
                                .limit(SERVERS_SHOWN_MAX)
                                .map(ServersDocument::json)
                                .toList());
    }

    private static boolean isSound(CheckedServer each) {
        return each.server().getAlive()
                && each.check().getExpiringCount() == 0
                && each.check().getRejectedFilesCount() == 0;
    }

    /// A removed machine is listed until its replicas and its vote are replaced.
    private List<Json> machines() {
        Fleet fleet = new Fleet(snapshot.state().registry(), snapshot, voters, List.of());
        return fleet.registry().machines().stream()
                .map(fleet::status)
                .filter(each ->
                        each.getState() != MachineStatus.State.REMOVED
                                || each.getReplicas() > 0
                                || each.getVoter())
                .limit(SERVERS_SHOWN_MAX)
                .<Json>map(each ->
                        Json.object()
                                .put("id", each.getId())
                                .put("host", each.getHost())
                                .put("state", each.getState())
                                .put("alive", each.getAlive())
                                .put("voter", each.getVoter())
                                .put("replicas", each.getReplicas()))
                .toList();
    }

    private static Json json(CheckedServer each) {
        ServerInfo server = each.server();
        SelfCheck check = each.check();
        return Json.object()
                .put("role", server.getRole())
                .put("id", server.getId())
                .put("version", server.getVersion())
                .put("grpcAddress", server.getGrpcAddress())
                .put("alive", server.getAlive())
                .putIfPresent("tls", Optional.ofNullable(check.getSettingsMap().get("tls")))
                .put(
                        "certificates",
                        Json.array(check.getCertificatesList(), one -> json(one, check)));
    }

    private static Json json(CertificateSummary certificate, SelfCheck check) {
        return Json.object()
                .put("setting", certificate.getSetting())
                .put("expiresAt", certificate.getExpiresAtMs())
                .put("issuer", certificate.getIssuer())
                .put("names", certificate.getNamesList())
                .put("expiring", check.containsExpiring(certificate.getSetting()))
                .put("rejected", check.getRejectedFilesList().contains(certificate.getSetting()));
    }
}
