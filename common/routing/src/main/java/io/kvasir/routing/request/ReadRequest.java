package io.kvasir.routing.request;

/// A request that changes no item.
public sealed interface ReadRequest<R> extends DataRequest<R>
        permits GetItem, Query, Scan, SearchVectors, BatchGet, TransactGet {}
