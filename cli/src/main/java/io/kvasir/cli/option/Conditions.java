package io.kvasir.cli.option;

import io.kvasir.cli.option.ValueText.Assignment;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.ConditionFailedException;
import io.kvasir.client.Expression;
import io.kvasir.client.WriteRequest;
import io.kvasir.model.key.KeySchema;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Options for a write's condition and client request token.
public final class Conditions {
    @Option(names = "--if-not-exists", description = "Write only if the item does not exist.")
    private boolean ifNotExists;

    @Option(names = "--if-exists", description = "Write only if the item exists.")
    private boolean ifExists;

    @Option(
            names = "--if",
            paramLabel = "ATTRIBUTE=VALUE",
            description = "Write only if the attribute has this value: JSON, or bare text.")
    private List<String> equal = List.of();

    @Option(
            names = "--condition",
            paramLabel = "EXPRESSION",
            description = "Write only if this condition expression is true.")
    private @Nullable String condition;

    @Option(
            names = "--token",
            paramLabel = "TEXT",
            description =
                    "Client request token: repeating the command with the same token"
                            + " within 10 minutes applies it only once.")
    private @Nullable String token;

    @Option(
            names = "--return-on-failure",
            description = "Print the current item if the condition fails.")
    private boolean returnOnFailure;

    @Mixin private SessionOption session;

    private final ValueText parser;

    public Conditions(Screen screen) {
        this.parser = new ValueText(screen);
    }

    public <T extends WriteRequest<T>> T apply(
            T request, KeySchema schema, PlaceholderOptions placeholders) {
        T write = request;
        String key = schema.partitionKey().name();
        if (ifNotExists) {
            write = write.onlyIfAbsent(key);
        }
        if (ifExists) {
            write = write.onlyIfExists(key);
        }
        for (String each : equal) {
            Assignment assignment = Assignment.parse(each);
            write =
                    write.onlyIf(
                            Expression.equalTo(
                                    assignment.name(),
                                    parser.value(assignment.name(), assignment.value())));
        }
        if (condition != null) {
            write = write.onlyIf(placeholders.in(condition));
        }
        if (token != null) {
            write = write.token(token);
        }
        if (returnOnFailure) {
            write = write.returningItemOnConditionFailure();
        }
        return session.open().map(write::in).orElse(write);
    }

    /// Runs the write. If its condition fails, prints the current item returned with the failure.
    public <R> R write(Screen screen, Output output, Supplier<R> call) {
        try {
            return call.get();
        } catch (ConditionFailedException failed) {
            failed.item().ifPresent(item -> output.item(screen, item));
            throw failed;
        }
    }

    public SessionOption session() {
        return session;
    }
}
