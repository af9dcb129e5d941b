package io.kvasir.chaos.run;

import io.kvasir.chaos.tls.Connections;
import io.kvasir.cli.option.ClientSecurity;
import io.kvasir.cli.option.ClientSecurity.Part;
import io.kvasir.client.KvasirClient;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.tls.TlsFiles;
import io.kvasir.proto.v1.ControlPlaneMember;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// A cluster that the run does not start, and that gets no faults from it.
///
/// @param routers `host:port` of the routers' gRPC ports
/// @param stopFile a file whose creation ends the workload early
public record ExistingCluster(
        List<String> routers, ClientSecurity security, Optional<Path> stopFile) {
    private static final Duration STOP_FILE_INTERVAL = Duration.ofMillis(200);

    public ExistingCluster {
        routers = List.copyOf(routers);
        if (security.usesTls()
                && (security.file(Part.AUTHORITY).isEmpty()
                        || security.file(Part.CERTIFICATE).isEmpty())) {
            throw new InvalidArgumentException(
                    "with TLS, verify needs --tls-authority, and a member certificate in"
                            + " --tls-certificate and --tls-key: it reads the nodes' replicas");
        }
        if (stopFile.filter(Files::exists).isPresent()) {
            throw new InvalidArgumentException(
                    "stop-file " + stopFile.get() + " exists already; delete it first");
        }
    }

    /// Gives the run's clients the TLS settings and the access key.
    ///
    /// @return the servers from which direct clients get the map
    List<String> configure(Connections connections) {
        Optional<TlsFiles> files = security.connector().tls();
        if (files.isEmpty()) {
            return routers;
        }
        try (KvasirClient client =
                security.applyTo(KvasirClient.builder()).endpoints(routers).build()) {
            List<String> controlPlanes =
                    client.describeCluster().getControlPlanesList().stream()
                            .map(ControlPlaneMember::getAddress)
                            .toList();
            connections.useTls(files.get(), files.get(), controlPlanes);
            security.credentials().ifPresent(connections::authenticate);
            return controlPlanes;
        }
    }

    /// Waits until the stop file exists, or until that value of [System#nanoTime].
    void awaitStop(long untilNanos) throws InterruptedException {
        while (untilNanos - System.nanoTime() > 0 && stopFile.filter(Files::exists).isEmpty()) {
            Thread.sleep(STOP_FILE_INTERVAL);
        }
    }

    /// The options that select this cluster.
    String flags() {
        return " --cluster "
                + String.join(",", routers)
                + flag("--tls-authority", Part.AUTHORITY)
                + flag("--tls-certificate", Part.CERTIFICATE)
                + flag("--tls-key", Part.KEY);
    }

    private String flag(String name, Part part) {
        return security.file(part).map(file -> " " + name + " " + file).orElse("");
    }
}
