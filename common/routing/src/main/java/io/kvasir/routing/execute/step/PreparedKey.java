package io.kvasir.routing.execute.step;

import io.kvasir.model.Bytes;

/// A locked key, as the prepare step reported it.
///
/// @param version 0 if unknown
public record PreparedKey(Bytes key, long version) {}
