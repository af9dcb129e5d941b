package io.kvasir.router.dynamodb.operation;

import io.kvasir.model.table.Table;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.router.dynamodb.json.Structure;
import java.util.function.BooleanSupplier;

/// The rule for `SSESpecification`. Kvasir does not encrypt its files, so the endpoint accepts and
/// reports encryption only where the volumes provide it, or in a cluster for tests.
///
/// @param isAvailable can change while the router runs
public record TableEncryption(BooleanSupplier isAvailable) {
    /// Rejects a request that enables encryption, unless that is available.
    public void require(Structure request) {
        Structure wanted = request.structure("SSESpecification");
        if (wanted != null && wanted.flag("Enabled") && !isAvailable.getAsBoolean()) {
            throw DynamoDbException.validation(
                    "SSESpecification enables encryption, but Kvasir does not encrypt its files. Put all data directories on encrypted volumes and set encrypted-volumes=true, or omit SSESpecification");
        }
    }

    /// Returns a table as it may be described. It can have requested encryption earlier, in a
    /// backup, in another region, or over gRPC.
    public Table described(Table table) {
        return table.settings().serverSideEncryption() && !isAvailable.getAsBoolean()
                ? table.with(table.settings().withServerSideEncryption(false))
                : table;
    }
}
