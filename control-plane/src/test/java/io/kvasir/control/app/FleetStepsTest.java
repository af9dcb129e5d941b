package io.kvasir.control.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.control.log.CommandResult;
import io.kvasir.control.machine.FleetPlanner.Step;
import io.kvasir.control.state.Command;
import io.kvasir.control.state.Registry;
import io.kvasir.control.state.Reply;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailure;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FleetStepsTest {
    private static final Step COMMAND = new Step.Run(new Command.RemoveNode(new NodeId("old")));
    private static final CommandResult REJECTED =
            new CommandResult.Replied(
                    new Reply.Refused(RequestFailure.of(ErrorCode.REJECTED, "not now")));

    private final List<String> added = new ArrayList<>();

    @Test
    void aRejectedCommandIsReportedAndDoesNotBlockTheNextStep() throws InterruptedException {
        assertThat(take(COMMAND, REJECTED)).singleElement().asString().endsWith("not now");
        assertThat(added).containsExactly("a");
    }

    @Test
    void takesNoFurtherStepOnceTheStateMayHaveChanged() throws InterruptedException {
        assertThat(take(COMMAND, new CommandResult.Replied(new Reply.Done()))).isEmpty();
        take(COMMAND, new CommandResult.Unknown("timeout"));
        take(COMMAND, new CommandResult.NotLeader("deposed"));
        take(new Step.Store(Registry.NONE.changed(_ -> {}), "conflicts"), REJECTED);

        assertThat(added).isEmpty();
    }

    private List<String> take(Step first, CommandResult result) throws InterruptedException {
        return new FleetSteps(_ -> result, (id, _) -> added.add(id.value()))
                .takeOne(List.of(first, new Step.Vote("a", true), new Step.Vote("b", true)));
    }
}
