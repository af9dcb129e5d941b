package io.kvasir.access.role;

import io.kvasir.access.policy.Identity;
import java.time.Instant;

/// A verified session of a role.
///
/// @param identity has the role's current policies
public record Session(
        SessionCredentials credentials, Identity identity, Instant start, Instant expiry) {}
