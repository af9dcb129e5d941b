package io.kvasir.bench.compare;

import io.kvasir.bench.servers.KvasirServers;
import io.kvasir.bench.servers.Variant;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.runtime.port.LoopbackPorts;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The options of a benchmark that measures the default cluster and its variants, one after the
/// other and with production settings.
final class VariantClusters {
    @Option(
            names = "--variant",
            paramLabel = "NAME=CHANGES",
            description =
                    "A further cluster to measure, with other settings (\"off=router.queue-delay-max=0s\")"
                            + " or from another distribution (\"old=build=DIR\"); may be repeated.")
    private Map<String, String> variants = new LinkedHashMap<>();

    @Mixin private WorkDirectory directory = new WorkDirectory();

    interface Measurement {
        /// @param servers not started yet; they are stopped afterwards
        void run(String cluster, KvasirServers servers) throws Exception;
    }

    /// @param header runs once the options are known to be valid
    void measure(String benchmark, Runnable header, Measurement measurement) throws Exception {
        List<Variant> clusters = clusters();
        header.run();
        for (Variant variant : clusters) {
            Path place = directory.path("kvasir-" + benchmark);
            KvasirServers servers =
                    new KvasirServers(
                            place, new LoopbackPorts(new SecureRandom()), variant.inProduction());
            String name = variant.name().isEmpty() ? "default" : variant.name();
            directory.during(
                    place,
                    servers::stop,
                    servers::checkRunning,
                    () -> measurement.run(name, servers));
        }
    }

    private List<Variant> clusters() {
        List<Variant> all = new ArrayList<>(List.of(Variant.PLAIN));
        try {
            variants.forEach((name, changes) -> all.add(Variant.of(name, changes)));
        } catch (IllegalArgumentException e) {
            throw new InvalidArgumentException(String.valueOf(e.getMessage()));
        }
        if (all.stream().anyMatch(Variant::tls)) {
            throw new InvalidArgumentException(
                    "a variant of this benchmark cannot have tls or users, or be machines");
        }
        return all;
    }
}
