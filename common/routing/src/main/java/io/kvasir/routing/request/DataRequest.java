package io.kvasir.routing.request;

import io.kvasir.model.table.TableName;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/// A request to the data plane.
///
/// @param <R> the type of its reply
public sealed interface DataRequest<R> permits ReadRequest, WriteRequest {
    /// The distinct tables that the request names, in order of first use.
    List<TableName> tables();

    default boolean isWrite() {
        return this instanceof WriteRequest;
    }

    /// The result of [#tables] for a request of several parts, which mostly have the same table.
    static <P> List<TableName> tablesOf(List<P> parts, Function<P, TableName> table) {
        for (int i = 1; i < parts.size(); i++) {
            if (!table.apply(parts.get(i)).equals(table.apply(parts.getFirst()))) {
                Set<TableName> distinct = new LinkedHashSet<>();
                parts.forEach(part -> distinct.add(table.apply(part)));
                return List.copyOf(distinct);
            }
        }
        return parts.isEmpty() ? List.of() : List.of(table.apply(parts.getFirst()));
    }
}
