package io.kvasir.bench.compare;

import io.kvasir.bench.servers.Variant;
import picocli.CommandLine.Option;

/// The options of the Kvasir clusters that a command starts.
public final class KvasirOptions {
    @Option(
            names = "--production",
            description =
                    "Run Kvasir's servers as an installation does: default caches, G1 and heaps"
                            + " of up to 2 GB. Otherwise they are as small as those of `kvasir local`.")
    private boolean production;

    Variant applyTo(Variant variant) {
        return production ? variant.inProduction() : variant;
    }
}
