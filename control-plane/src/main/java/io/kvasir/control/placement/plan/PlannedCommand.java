package io.kvasir.control.placement.plan;

import io.kvasir.control.state.Command;

/// A planned command and the reason for it.
public record PlannedCommand(Command command, String reason) {}
