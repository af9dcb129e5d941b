package io.kvasir.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.chaos.fault.FaultKind;
import io.kvasir.chaos.judge.Verdicts;
import io.kvasir.testkit.Seed;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// A short run that must pass every checker. Its seed is fixed; `kvasir verify` tries new ones.
///
/// @param report where its report is
record ShortRun(Seed seed, Path report) {
    /// With it leaders end first: on a slow machine few faults follow.
    private static final Seed SEED = new Seed(33).fork("test");

    static ShortRun passed(Path directory, double minutes, String faults, BackendKind backend)
            throws Exception {
        return passed(directory, minutes, faults, backend, Topology.ONE_REGION);
    }

    static ShortRun passed(
            Path directory, double minutes, String faults, BackendKind backend, Topology topology)
            throws Exception {
        List<String> reported = Collections.synchronizedList(new ArrayList<>());
        Path report = directory.resolve("report");
        VerifyOptions options =
                new VerifyOptions(
                        minutes,
                        SEED,
                        report,
                        directory.resolve("cluster"),
                        Optional.empty(),
                        FaultKind.parse(faults),
                        faults,
                        backend,
                        3,
                        8,
                        topology.machines() ? 30 : 200,
                        5_000,
                        List.of(),
                        Optional.empty(),
                        /* tlsRollout= */ false,
                        /* allFeatures= */ false,
                        /* leaderLeases= */ false,
                        topology);
        Consumer<String> log = reported::add;
        Verdicts judgement = new VerifyRun(options, log.andThen(System.out::println)).run();
        assertThat(judgement.passes())
                .as("seed %s, %s; %s", SEED, judgement.verdicts(), reported)
                .isTrue();
        return new ShortRun(SEED, report);
    }
}
