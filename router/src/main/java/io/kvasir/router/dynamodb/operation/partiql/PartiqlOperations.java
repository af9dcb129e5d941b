package io.kvasir.router.dynamodb.operation.partiql;

import io.kvasir.router.dynamodb.operation.AccessRule;
import io.kvasir.router.dynamodb.operation.ApiOperation;
import io.kvasir.router.dynamodb.operation.Core;
import java.util.List;

/// The list of PartiQL operations.
public final class PartiqlOperations {
    private PartiqlOperations() {}

    public static List<ApiOperation> all(Core core) {
        // The guard prechecks each statement once it is parsed, before its table is looked up.
        AccessRule rule = AccessRule.IN_DATA_PLANE;
        return List.of(
                ApiOperation.blocking(
                        ExecuteStatementHandler.INPUT, rule, new ExecuteStatementHandler(core)),
                ApiOperation.blocking(
                        BatchExecuteStatementHandler.INPUT,
                        rule,
                        new BatchExecuteStatementHandler(core)),
                ApiOperation.blocking(
                        ExecuteTransactionHandler.INPUT,
                        rule,
                        new ExecuteTransactionHandler(core)));
    }
}
