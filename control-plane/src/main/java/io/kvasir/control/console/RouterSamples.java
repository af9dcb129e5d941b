package io.kvasir.control.console;

import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.internal.v1.ConsoleCall;
import io.kvasir.proto.internal.v1.ConsoleResult;
import io.kvasir.proto.internal.v1.LoadSamples;
import io.kvasir.proto.internal.v1.RouterLoadGrpc;
import io.kvasir.proto.internal.v1.SampleLoadRequest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// The relay of one router's load query to all routers. It keeps and logs nothing, because samples
/// can contain keys.
final class RouterSamples {
    /// The entries of all samples together, which must fit into one message.
    private static final int ENTRIES_MAX = 2000;

    private static final int ROUTER_ENTRIES_MIN = 10;
    private static final Duration LATE_MAX = Duration.ofSeconds(1);

    interface Router {
        String name();

        /// @throws RequestFailedException if the router has disconnected
        CompletableFuture<ConsoleResult> call(ConsoleCall.Builder call, Duration timeout);
    }

    private RouterSamples() {}

    /// Never fails: a router without a sample leaves a gap.
    static CompletableFuture<LoadSamples> collect(
            SampleLoadRequest request, List<? extends Router> routers) {
        int share = Math.max(ROUTER_ENTRIES_MIN, ENTRIES_MAX / Math.max(1, routers.size()));
        SampleLoadRequest each = request.toBuilder().setEntriesMax(share).build();
        var all = CompletableFuture.completedFuture(LoadSamples.newBuilder());
        for (Router router : routers) {
            all = all.thenCombine(sample(each, router), LoadSamples.Builder::mergeFrom);
        }
        return all.thenApply(LoadSamples.Builder::build);
    }

    private static CompletableFuture<LoadSamples> sample(SampleLoadRequest request, Router router) {
        var method = RouterLoadGrpc.getSampleLoadMethod();
        var call =
                ConsoleCall.newBuilder()
                        .setMethod(method.getFullMethodName())
                        .setRequest(request.toByteString());
        return CompletableFuture.completedFuture(call)
                .thenCompose(_ ->
                        router.call(call, LATE_MAX.plusMillis(request.getQuery().getDurationMs())))
                .thenApply(result ->
                        result.hasError()
                                ? gap(router, result.getError().getMessage())
                                : LoadSamples.newBuilder()
                                        .addSamples(
                                                method.parseResponse(
                                                        result.getResponse().newInput()))
                                        .build())
                .exceptionally(_ -> gap(router, "the router has disconnected"));
    }

    private static LoadSamples gap(Router router, String reason) {
        return LoadSamples.newBuilder().addGaps(router.name() + ": " + reason).build();
    }
}
