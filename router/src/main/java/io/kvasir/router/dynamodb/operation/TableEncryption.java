package io.kvasir.router.dynamodb.operation;

import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.table.Table;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.router.dynamodb.json.Structure;
import java.util.function.BooleanSupplier;

/// The rule for requests for encryption. Kvasir does not encrypt its files, so a router accepts and
/// reports encryption only where the volumes provide it, or in a cluster for tests.
///
/// @param isAvailable can change while the router runs
public record TableEncryption(BooleanSupplier isAvailable) {
    private static final String NOT_ENCRYPTED =
            "%s requests encryption, but Kvasir does not encrypt its files. Put all data directories and exports on encrypted volumes and set encrypted-volumes=true, or omit %1$s";

    /// A cluster for tests accepts encryption on any volume.
    public static TableEncryption of(Emulation emulation, BooleanSupplier encryptedVolumes) {
        return new TableEncryption(() ->
                emulation.isLenient() || emulation.isTrial() || encryptedVolumes.getAsBoolean());
    }

    /// Rejects a request that enables encryption, unless that is available.
    public void require(Structure request) {
        Structure wanted = request.structure("SSESpecification");
        requireIf(wanted != null && wanted.flag("Enabled"), "SSESpecification");
    }

    /// The same for an export, or for the report of a bulk put.
    public void requireForOutput(Structure output) {
        requireIf(output.has("S3SseAlgorithm"), "S3SseAlgorithm");
    }

    private void requireIf(boolean isWanted, String member) {
        if (isWanted && !isAvailable.getAsBoolean()) {
            throw DynamoDbException.validation(NOT_ENCRYPTED.formatted(member));
        }
    }

    /// The same for a gRPC request.
    ///
    /// @throws InvalidArgumentException with the remedy
    public void requireForGrpc(boolean isWanted) {
        if (isWanted && !isAvailable.getAsBoolean()) {
            throw new InvalidArgumentException(NOT_ENCRYPTED.formatted("server_side_encryption"));
        }
    }

    /// Returns a table as it may be described. It can have requested encryption earlier, in a
    /// backup, or in another region.
    public Table described(Table table) {
        return table.settings().serverSideEncryption() && !isAvailable.getAsBoolean()
                ? table.with(table.settings().withServerSideEncryption(false))
                : table;
    }
}
