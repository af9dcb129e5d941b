package io.kvasir.router.console;

import com.google.protobuf.ByteString;
import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.proto.Errors;
import io.kvasir.proto.internal.v1.ConsoleCall;
import io.kvasir.proto.internal.v1.ConsoleResult;
import io.kvasir.router.grpc.AccessInterceptor;
import io.kvasir.routing.DataPlane;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A console call to one of the router's gRPC services. It passes the same authorization, audit and
/// limits as a client's call.
final class LocalCall<Q, R> extends ServerCall<Q, R> {
    private static final long TIMEOUT_SECONDS = 60;

    private final ServerMethodDefinition<Q, R> method;
    private final ConsoleCall call;
    private final CompletableFuture<ByteString> response = new CompletableFuture<>();

    private LocalCall(ServerMethodDefinition<Q, R> method, ConsoleCall call) {
        this.method = method;
        this.call = call;
    }

    /// @param method null if the router lacks it
    static ConsoleResult run(
            @Nullable ServerMethodDefinition<?, ?> method, ConsoleCall call, boolean hasUsers) {
        ConsoleResult.Builder result = ConsoleResult.newBuilder().setId(call.getId());
        try {
            if (method == null
                    || method.getMethodDescriptor().getType()
                            != MethodDescriptor.MethodType.UNARY) {
                throw new RequestFailedException(
                        ErrorCode.UNSUPPORTED, "the router does not support " + call.getMethod());
            }
            if (!hasUsers && !call.getAccessKeyId().isEmpty()) {
                throw new RequestFailedException(
                        ErrorCode.PERMISSION_DENIED,
                        "the router cannot check your policies, because it lacks the setting users");
            }
            result.setResponse(new LocalCall<>(method, call).await());
        } catch (RuntimeException e) {
            RequestFailure failure = Errors.of(e);
            result.getErrorBuilder().setCode(failure.code().number()).setMessage(failure.message());
        }
        return result.build();
    }

    private ByteString await() {
        Listener<Q> listener = method.getServerCallHandler().startCall(this, new Metadata());
        listener.onMessage(getMethodDescriptor().parseRequest(call.getRequest().newInput()));
        listener.onHalfClose();
        try {
            return DataPlane.await(response.orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS));
        } finally {
            listener.onComplete();
        }
    }

    @Override
    public void sendMessage(R message) {
        try (InputStream bytes = getMethodDescriptor().streamResponse(message)) {
            response.complete(ByteString.readFrom(bytes));
        } catch (IOException e) {
            response.completeExceptionally(e);
        }
    }

    @Override
    public void close(Status status, Metadata trailers) {
        if (!response.isDone()) {
            response.completeExceptionally(
                    Errors.fromStatus(status.asRuntimeException(trailers))
                            .orElseGet(
                                    () -> RequestFailure.of(ErrorCode.INTERNAL, status.toString()))
                            .toException());
        }
    }

    @Override
    public Attributes getAttributes() {
        return Attributes.newBuilder().set(AccessInterceptor.CONSOLE, call).build();
    }

    @Override
    public MethodDescriptor<Q, R> getMethodDescriptor() {
        return method.getMethodDescriptor();
    }

    @Override
    public boolean isCancelled() {
        return false;
    }

    @Override
    public void request(int messages) {}

    @Override
    public void sendHeaders(Metadata headers) {}
}
