package io.kvasir.routing.request;

import io.kvasir.model.table.TableName;
import java.util.List;

/// A request to the data plane.
///
/// @param <R> the type of its reply
public sealed interface DataRequest<R> permits ReadRequest, WriteRequest {
    /// The distinct tables that the request names, in order of first use.
    List<TableName> tables();

    default boolean isWrite() {
        return this instanceof WriteRequest;
    }
}
