package io.kvasir.routing.wire;

import io.kvasir.proto.v1.BatchExecuteStatementRequest;
import io.kvasir.proto.v1.BatchExecuteStatementResponse;
import io.kvasir.proto.v1.ExecuteStatementRequest;
import io.kvasir.proto.v1.ExecuteStatementResponse;
import io.kvasir.proto.v1.ExecuteTransactionRequest;
import io.kvasir.proto.v1.ExecuteTransactionResponse;
import io.kvasir.routing.Caller;
import java.util.concurrent.CompletableFuture;

/// The PartiQL methods of `kvasir.v1.Data`, which are implemented on top of the data plane.
public interface Statements {
    CompletableFuture<ExecuteStatementResponse> execute(
            ExecuteStatementRequest request, Caller caller);

    CompletableFuture<BatchExecuteStatementResponse> executeBatch(
            BatchExecuteStatementRequest request, Caller caller);

    CompletableFuture<ExecuteTransactionResponse> executeTransaction(
            ExecuteTransactionRequest request, Caller caller);
}
