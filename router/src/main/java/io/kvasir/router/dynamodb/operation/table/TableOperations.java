package io.kvasir.router.dynamodb.operation.table;

import io.kvasir.router.dynamodb.operation.Core;
import io.kvasir.router.dynamodb.operation.Operation;
import io.kvasir.router.dynamodb.operation.TableArn;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.Stream;

/// The list of table operations.
public final class TableOperations {
    private TableOperations() {}

    public static List<Operation> all(
            Core core, ReplicaUpdates replicas, TableArn arn, InstantSource clock) {
        List<Operation> managing =
                List.of(
                        new CreateTableOperation(core, arn, clock),
                        new DescribeTableOperation(core, arn, clock),
                        new DeleteTableOperation(core, replicas, arn, clock),
                        new ListTablesOperation(core),
                        new UpdateTableOperation(core, replicas, arn, clock),
                        new TagResourceOperation(core, arn),
                        new UntagResourceOperation(core, arn),
                        new ListTagsOfResourceOperation(core, arn),
                        new UpdateTimeToLiveOperation(core),
                        new DescribeTimeToLiveOperation(core));
        return Stream.of(
                        managing,
                        new PolicyOperations(core, arn).all(),
                        new DisabledFeatures(core).all())
                .flatMap(List::stream)
                .toList();
    }
}
