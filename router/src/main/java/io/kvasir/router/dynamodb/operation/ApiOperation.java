package io.kvasir.router.dynamodb.operation;

import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.Errors;
import io.kvasir.router.access.RequestGuard;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.router.dynamodb.error.ErrorMapping;
import io.kvasir.router.dynamodb.json.Structure;
import io.kvasir.router.dynamodb.shape.Shape;
import io.kvasir.router.dynamodb.validation.ConstraintCheck;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/// The declaration of an operation of the DynamoDB API. A request is parsed by the shape, checked
/// against the constraints, authorized by the rule and then passed to the handler.
///
/// @param service the part of `X-Amz-Target` before the dot
/// @param name the part of `X-Amz-Target` after the dot
/// @param constraints the checks that DynamoDB's framework applies before the operation
/// @param blocks whether the rule or the handler may block, and therefore needs its own thread
/// @param cost how the operation is throttled under overload
public record ApiOperation(
        String service,
        String name,
        Shape.Structure input,
        Consumer<Structure> constraints,
        AccessRule rule,
        Handler<CompletableFuture<byte[]>> handler,
        boolean blocks,
        Function<Structure, Forwarding> forwarding,
        Cost cost) {
    /// The service of all operations except those of the Streams API.
    public static final String DYNAMODB = "DynamoDB_20120810";

    /// What makes an operation expensive.
    public enum Cost {
        NORMAL,
        /// It has no effect and its response can be large, so it is throttled while the memory for
        /// unsent responses is full.
        LARGE_READ
    }

    /// The implementation of an operation.
    ///
    /// @param <R> the response JSON, or a future of it
    @FunctionalInterface
    public interface Handler<R> {
        /// Completes validation and executes the request.
        ///
        /// @throws DynamoDbException if the request is invalid or fails
        R handle(Structure request, Call call);
    }

    public ApiOperation {
        Objects.requireNonNull(rule, name + " has no access rule");
    }

    /// Declares an operation that runs on its own thread, because it has several steps or is
    /// infrequent.
    ///
    /// @param input named after the operation, with the suffix `Input` or `Request`
    public static ApiOperation blocking(
            Shape.Structure input, AccessRule rule, Handler<byte[]> handler) {
        return of(
                input,
                rule,
                (request, call) -> CompletableFuture.completedFuture(handler.handle(request, call)),
                true);
    }

    /// Declares an operation that runs on the event loop. Neither the rule nor the handler may
    /// block.
    ///
    /// @param input as for [#blocking]
    public static ApiOperation async(
            Shape.Structure input, AccessRule rule, Handler<CompletableFuture<byte[]>> handler) {
        return of(input, rule, handler, false);
    }

    private static ApiOperation of(
            Shape.Structure input,
            AccessRule rule,
            Handler<CompletableFuture<byte[]>> handler,
            boolean blocks) {
        String name = input.name().replaceFirst("(Input|Request)$", "");
        return new ApiOperation(
                DYNAMODB,
                name,
                input,
                ConstraintCheck::check,
                rule,
                handler,
                blocks,
                _ -> Forwarding.NONE,
                Cost.NORMAL);
    }

    public ApiOperation inService(String other) {
        return new ApiOperation(
                other, name, input, constraints, rule, handler, blocks, forwarding, cost);
    }

    /// Replaces the check of the shape's constraints.
    public ApiOperation withConstraints(Consumer<Structure> check) {
        return new ApiOperation(
                service, name, input, check, rule, handler, blocks, forwarding, cost);
    }

    /// Adds a check that runs before the constraints.
    public ApiOperation checkingFirst(Consumer<Structure> check) {
        return withConstraints(check.andThen(constraints));
    }

    /// Only blocking operations can be forwarded.
    public ApiOperation forwardedAs(Function<Structure, Forwarding> kind) {
        return new ApiOperation(
                service, name, input, constraints, rule, handler, blocks, kind, cost);
    }

    public ApiOperation costing(Cost kind) {
        return new ApiOperation(
                service, name, input, constraints, rule, handler, blocks, forwarding, kind);
    }

    /// Applies the rule.
    ///
    /// @throws DynamoDbException if the request is denied or names an invalid resource
    public void authorize(Structure request, RequestGuard guard) {
        try {
            rule.check(name, request, guard);
        } catch (RequestFailedException | InvalidArgumentException e) {
            throw ErrorMapping.exception(Errors.of(e));
        }
    }
}
