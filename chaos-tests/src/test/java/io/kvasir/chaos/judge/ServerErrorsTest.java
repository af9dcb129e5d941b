package io.kvasir.chaos.judge;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.chaos.cluster.LogWatch.LoggedError;
import io.kvasir.chaos.fault.FaultKind;
import io.kvasir.chaos.fault.FaultRecord;
import io.kvasir.node.replica.ReplicaStorage;
import io.kvasir.testkit.checker.Verdict;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ServerErrorsTest {
    private static final long S = 1_000_000_000;
    private static final String FULL =
            "time=1 level=ERROR logger=FatalHandler msg=\"fatal\"\n"
                    + "java.io.IOException: No space left on device";

    private static final FaultRecord FAULT =
            new FaultRecord(
                    FaultKind.DISK_FULL, "node-1, node-2", 100 * S, 110 * S, "", Optional.empty());

    @Test
    void expectsErrorOnlyFromFaultTargetDuringFault() {
        assertThat(logged("node-2", 105, FULL).holds()).isTrue();
        assertThat(logged("node-3", 105, FULL).holds()).isFalse();
        assertThat(logged("node-2", 99, FULL).holds()).isFalse();
        assertThat(logged("node-2", 120, FULL).holds()).isFalse();
    }

    @Test
    void faultDoesNotExcuseUnrelatedError() {
        assertThat(logged("node-2", 105, "time=1 level=ERROR logger=Endpoint msg=\"put failed\""))
                .isInstanceOfSatisfying(
                        Verdict.Violated.class,
                        violated ->
                                assertThat(violated.part())
                                        .singleElement()
                                        .asString()
                                        .contains("node-2", "put failed"));
    }

    @Test
    void expectsAllocationErrorOnlyFromNodeWithShrunkenDisk() {
        String memory =
                "time=1 level=ERROR logger=ProcessEnd msg=\"fatal\"\n"
                        + "java.nio.file.FileSystemException: raft-meta.tmp: Cannot allocate memory";
        FaultRecord outage =
                new FaultRecord(
                        FaultKind.DISK_OUTAGE,
                        "node-1, node-2",
                        100 * S,
                        110 * S,
                        "",
                        Optional.empty());
        LoggedError complaint = new LoggedError("node-2", 105 * S, memory);
        assertThat(ServerErrors.check(1, List.of(), List.of(complaint), List.of(outage)).holds())
                .isTrue();
        assertThat(ServerErrors.check(1, List.of(), List.of(complaint), List.of(FAULT)).holds())
                .isFalse();
    }

    @Test
    void expectsLogWithoutStoreOnlyAfterTableCorruption() {
        String lost =
                "level=ERROR logger=Replicas msg=\"partition p3 has a log but no store here\"";
        FaultRecord flip =
                new FaultRecord(
                        FaultKind.FLIPPED_TABLE, "node-2", 100 * S, 110 * S, "", Optional.empty());
        LoggedError complaint = new LoggedError("node-2", 105 * S, lost);
        assertThat(ServerErrors.check(1, List.of(), List.of(complaint), List.of(flip)).holds())
                .isTrue();
        assertThat(logged("node-2", 105, lost).holds()).isFalse();
    }

    @Test
    void expectsDamagedLogFromTheClassThatOpensReplicas() {
        String damaged =
                "level=ERROR logger=%s thread=main msg=\"partition p3 is damaged and is not started"
                        .formatted(ReplicaStorage.class.getSimpleName());
        FaultRecord torn =
                new FaultRecord(
                        FaultKind.TORN_LOG, "node-2", 100 * S, 110 * S, "", Optional.empty());
        LoggedError complaint = new LoggedError("node-2", 105 * S, damaged);
        assertThat(ServerErrors.check(1, List.of(), List.of(complaint), List.of(torn)).holds())
                .isTrue();
    }

    @Test
    void onlyTheRevertedMachineMayGiveUpItsReplicas() {
        String text = "level=ERROR msg=\"partition p3 is damaged and is not started";
        List<FaultRecord> revert =
                List.of(
                        new FaultRecord(
                                FaultKind.MACHINE_REVERT_OUTAGE,
                                "machine-2, machine-1, machine-3",
                                100 * S,
                                110 * S,
                                "",
                                Optional.empty()));
        assertThat(ExpectedError.explains(new LoggedError("machine-2", 105 * S, text), revert))
                .isTrue();
        assertThat(ExpectedError.explains(new LoggedError("machine-3", 105 * S, text), revert))
                .isFalse();
    }

    private static Verdict logged(String server, long second, String text) {
        return ServerErrors.check(
                1, List.of(), List.of(new LoggedError(server, second * S, text)), List.of(FAULT));
    }
}
