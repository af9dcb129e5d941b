package io.kvasir.router.dynamodb.operation.query;

import io.kvasir.router.dynamodb.operation.AccessRule;
import io.kvasir.router.dynamodb.operation.Core;
import io.kvasir.router.dynamodb.operation.Operation;
import io.kvasir.router.dynamodb.validation.ParameterCheck;
import java.util.List;

/// The list of the operations that read many items: queries, scans and searches.
public final class QueryOperations {
    private QueryOperations() {}

    public static List<Operation> all(Core core) {
        return List.of(
                Operation.blocking(QueryHandler.INPUT, AccessRule.PRECHECK, new QueryHandler(core))
                        .checkingFirst(request -> ParameterCheck.operator(request, ""))
                        .costing(Operation.Cost.LARGE_READ),
                Operation.blocking(ScanHandler.INPUT, AccessRule.PRECHECK, new ScanHandler(core))
                        .costing(Operation.Cost.LARGE_READ),
                Operation.blocking(
                                SearchVectorsHandler.INPUT,
                                AccessRule.PRECHECK,
                                new SearchVectorsHandler(core))
                        .costing(Operation.Cost.LARGE_READ));
    }
}
