package io.kvasir.bench.servers;

import io.kvasir.runtime.port.LoopbackPorts;
import java.nio.file.Path;

/// The environment in which servers are started.
///
/// @param directory the directory for all their data and logs
/// @param ports free loopback ports
/// @param tokens whether Kvasir's writes carry idempotency tokens
/// @param valueBytes the value size of an item
public record Site(Path directory, LoopbackPorts ports, boolean tokens, int valueBytes) {}
