package io.kvasir.routing.wire;

import io.kvasir.routing.DataPlane;

/// The services that run the methods of [DataMethods], in a router or in a direct client.
public record DataBackend(DataPlane data, Statements statements) {}
