package io.kvasir.control.app;

import io.kvasir.control.log.CommandResult;
import io.kvasir.control.machine.FleetPlanner.Step;
import io.kvasir.control.service.MaintenanceService.Voters;
import io.kvasir.control.state.Command;
import io.kvasir.control.state.Registry;
import io.kvasir.control.state.Reply;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.error.RequestFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The executor of a plan of the [FleetPlanner].
///
/// All steps of a plan assume the same state, so at most one may take effect. A step that is
/// rejected has changed nothing, and the next one is tried. Otherwise a step that is rejected again
/// and again would keep all later ones from being taken.
record FleetSteps(Commands commands, Voters voters) {
    private static final Logger LOG = LoggerFactory.getLogger(FleetSteps.class);

    /// The control plane's command log.
    interface Commands {
        CommandResult await(Command command) throws InterruptedException;
    }

    /// Takes the first step that is not rejected, and returns the rejections before it.
    List<String> takeOne(List<Step> plan) throws InterruptedException {
        List<String> rejections = new ArrayList<>();
        for (Step step : plan) {
            Optional<String> rejection;
            try {
                rejection = take(step);
            } catch (RuntimeException e) {
                rejection = Optional.of(String.valueOf(e.getMessage()));
            }
            if (rejection.isEmpty()) {
                break;
            }
            rejections.add(step + ": " + rejection.get());
        }
        return rejections;
    }

    /// Returns the reason if the step was rejected and the rest of the plan still holds. It does
    /// not hold after an unknown outcome, a change of leader, or a concurrent change of the
    /// registry.
    private Optional<String> take(Step step) throws InterruptedException {
        switch (step) {
            case Step.Store(Registry next, String reason) -> {
                if (commands.await(new Command.ReplaceRegistry(next.version() - 1, next))
                        instanceof CommandResult.Replied(Reply.Done _)) {
                    LOG.info("{}", reason);
                }
            }
            case Step.Run(Command command) -> {
                if (commands.await(command)
                        instanceof CommandResult.Replied(Reply.Refused(RequestFailure failure))) {
                    return Optional.of(failure.message());
                }
            }
            case Step.Vote(String id, boolean adds) -> voters.change(new NodeId(id), adds);
        }
        return Optional.empty();
    }
}
