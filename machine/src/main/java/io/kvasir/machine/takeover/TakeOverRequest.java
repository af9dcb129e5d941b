package io.kvasir.machine.takeover;

import java.util.List;
import java.util.Optional;

/// A command's request to its machine for a new control plane, and its record of the lost machines.
///
/// @param recovery that of the member list which is to be replaced
/// @param usersVersion the version that the new control plane's users must reach, or 0
/// @param followed a survivor that runs the new control plane; empty to run it here
/// @param failure the reason why the machine has rejected the request
public record TakeOverRequest(
        long recovery,
        List<String> lost,
        long usersVersion,
        Optional<String> followed,
        Optional<String> failure) {}
