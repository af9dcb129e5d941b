package io.kvasir.router.dynamodb.operation.query;

import io.kvasir.router.dynamodb.operation.AccessRule;
import io.kvasir.router.dynamodb.operation.ApiOperation;
import io.kvasir.router.dynamodb.operation.Core;
import io.kvasir.router.dynamodb.validation.ParameterCheck;
import java.util.List;

/// The list of the operations that read many items: queries, scans and searches.
public final class QueryOperations {
    private QueryOperations() {}

    public static List<ApiOperation> all(Core core) {
        return List.of(
                ApiOperation.async(QueryHandler.INPUT, AccessRule.PRECHECK, new QueryHandler(core))
                        .checkingFirst(request -> ParameterCheck.operator(request, ""))
                        .costing(ApiOperation.Cost.LARGE_READ),
                ApiOperation.blocking(ScanHandler.INPUT, AccessRule.PRECHECK, new ScanHandler(core))
                        .costing(ApiOperation.Cost.LARGE_READ),
                ApiOperation.blocking(
                                SearchVectorsHandler.INPUT,
                                AccessRule.PRECHECK,
                                new SearchVectorsHandler(core))
                        .costing(ApiOperation.Cost.LARGE_READ));
    }
}
