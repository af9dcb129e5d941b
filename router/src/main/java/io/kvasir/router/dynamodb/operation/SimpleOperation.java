package io.kvasir.router.dynamodb.operation;

import io.kvasir.router.dynamodb.json.Structure;
import io.kvasir.router.dynamodb.shape.Shape;
import io.kvasir.router.dynamodb.validation.ConstraintCheck;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/// A blocking operation that consists of its request shape and one function.
///
/// @param input named after the operation, with the suffix `Input`
/// @param handler implements [#execute]
/// @param firstCheck runs before the shape's constraints
public record SimpleOperation(
        Shape.Structure input,
        BiFunction<Structure, Call, byte[]> handler,
        Consumer<Structure> firstCheck)
        implements BlockingOperation {
    public SimpleOperation(Shape.Structure input, BiFunction<Structure, Call, byte[]> handler) {
        this(input, handler, _ -> {});
    }

    @Override
    public void checkConstraints(Structure request) {
        firstCheck.accept(request);
        ConstraintCheck.check(request);
    }

    @Override
    public String name() {
        return input.name().substring(0, input.name().lastIndexOf("Input"));
    }

    @Override
    public byte[] execute(Structure request, Call call) {
        return handler.apply(request, call);
    }
}
