package io.kvasir.routing.request;

/// A request that may change items.
public sealed interface WriteRequest<R> extends DataRequest<R>
        permits PutItem, UpdateItem, DeleteItem, BatchWrite, TransactWrite {}
