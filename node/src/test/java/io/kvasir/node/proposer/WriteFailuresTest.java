package io.kvasir.node.proposer;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.error.FailureCause;
import io.kvasir.node.partition.command.WriteOutcome;
import org.junit.jupiter.api.Test;

class WriteFailuresTest {
    /// A token's record stores only the message.
    @Test
    void tooLargeAnEntryHasItsCauseAndTheReleasedMessage() {
        var failed = (WriteOutcome.Failed) WriteFailures.tooLargeForAnEntry(1024);

        assertThat(failed.cause()).isEqualTo(FailureCause.ENTRY_TOO_LARGE);
        assertThat(FailureCause.ofReleasedText(failed.code(), failed.message()))
                .isEqualTo(failed.cause());
    }
}
