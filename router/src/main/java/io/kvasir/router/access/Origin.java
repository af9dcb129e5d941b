package io.kvasir.router.access;

import io.kvasir.router.http.RemoteEnd;

/// The API, operation and connection by which a request arrived.
///
/// @param api `grpc` or `dynamodb`
public record Origin(String api, String operation, RemoteEnd peer) {}
