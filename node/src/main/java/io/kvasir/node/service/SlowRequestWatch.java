package io.kvasir.node.service;

import io.kvasir.model.partition.PartitionId;
import io.kvasir.proto.RequestKeyspaces;
import io.kvasir.proto.internal.v1.PartitionRef;
import io.kvasir.proto.internal.v1.ReadRequest;
import io.kvasir.runtime.diagnostics.SlowRequests;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;

/// The source of a node's entries in the slow-request log.
///
/// @param tables names the table of a keyspace
/// @param syncNanos the duration of the node's latest log sync
public record SlowRequestWatch(
        SlowRequests log, IntFunction<String> tables, LongSupplier syncNanos) {
    public static final SlowRequestWatch OFF =
            new SlowRequestWatch(SlowRequests.OFF, _ -> "", () -> 0);

    /// @return `response`
    <T> CompletableFuture<T> watch(
            String operation,
            Object request,
            PartitionRef partition,
            IncomingCall caller,
            CompletableFuture<T> response) {
        if (response.isDone() && !log.isSlow(caller.now() - caller.times().begunNanos)) {
            return response;
        }
        var _ =
                response.whenComplete((_, _) -> {
                    long nanos = caller.now() - caller.times().begunNanos;
                    if (log.isSlow(nanos)) {
                        log.record(
                                nanos,
                                entry -> {
                                    int keyspace = RequestKeyspaces.of(request);
                                    entry.setTable(
                                                    keyspace == RequestKeyspaces.NONE
                                                            ? ""
                                                            : tables.apply(keyspace))
                                            .setOperation(operation)
                                            .setPartition(
                                                    new PartitionId(partition.getId()).toString())
                                            .setNode(entry.getServer());
                                    caller.times()
                                            .describe(
                                                    entry,
                                                    nanos,
                                                    request instanceof ReadRequest,
                                                    syncNanos.getAsLong());
                                });
                    }
                });
        return response;
    }
}
