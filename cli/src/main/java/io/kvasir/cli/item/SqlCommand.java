package io.kvasir.cli.item;

import io.kvasir.cli.option.CapacityOption;
import io.kvasir.cli.option.Connection;
import io.kvasir.cli.option.ConsistencyOptions;
import io.kvasir.cli.option.Contexts;
import io.kvasir.cli.option.Output;
import io.kvasir.cli.option.StatementParameters;
import io.kvasir.cli.sql.ClusterCatalog;
import io.kvasir.cli.sql.SqlScript;
import io.kvasir.cli.sql.SqlShell;
import io.kvasir.cli.sql.SqlText;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.ConditionFailedException;
import io.kvasir.client.Cursor;
import io.kvasir.client.ExecuteStatement;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.PageResult;
import io.kvasir.client.ReadSettings;
import io.kvasir.client.Statement;
import io.kvasir.client.StatementPage;
import io.kvasir.client.StatementResult;
import io.kvasir.client.TransactResult;
import io.kvasir.client.TransactionCanceledException;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.Item;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The `sql` command, which runs PartiQL statements.
@Command(
        name = "sql",
        description = {
            "Run PartiQL statements: SELECT, INSERT, UPDATE or DELETE.",
            "Without a statement, start an interactive shell, or run piped standard input.",
            "Example: kvasir sql 'SELECT * FROM \"Music\" WHERE \"Artist\" = ?' --param Miles"
        },
        mixinStandardHelpOptions = true)
public final class SqlCommand implements Callable<Integer> {
    private final Screen screen;
    @Mixin private Connection connection;
    @Mixin private Output output;
    @Mixin private ConsistencyOptions reading;
    @Mixin private CapacityOption consumption;

    @Option(
            names = "--param",
            paramLabel = "VALUE",
            description =
                    "The value of the next ? placeholder: JSON, or bare text. A value for a key takes the key's type.")
    private List<String> parameters = List.of();

    @Option(
            names = "--limit",
            paramLabel = "N",
            defaultValue = "0",
            description = "Maximum items to evaluate per page (default: up to 1 MB).")
    private int limit;

    @Option(names = "--all", description = "Fetch all pages.")
    private boolean all;

    @Option(
            names = "--cursor",
            paramLabel = "TEXT",
            description = "Resume from the cursor of an earlier page.")
    private @Nullable String cursor;

    @Option(
            names = "--return-on-failure",
            description = "Print the current item if a condition fails.")
    private boolean returnOnFailure;

    @Option(names = "--batch", description = "Run several statements independently.")
    private boolean batch;

    @Option(names = "--transaction", description = "Run several statements atomically.")
    private boolean transaction;

    @Parameters(
            index = "0..*",
            arity = "0..*",
            paramLabel = "STATEMENT",
            description = "More than one requires --batch or --transaction.")
    private List<String> statements = List.of();

    public SqlCommand(Screen screen) {
        this.screen = screen.isTerminal() ? screen.escapingControls() : screen;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (statements.isEmpty()) {
            return fromInput();
        }
        if (batch && transaction) {
            throw new InvalidArgumentException("--batch and --transaction are mutually exclusive");
        }
        if (statements.size() > 1 && !batch && !transaction) {
            throw new InvalidArgumentException("several statements need --batch or --transaction");
        }
        try (KvasirClient client = connection.open()) {
            List<Statement> parsed = parsed(client);
            if (transaction) {
                return transaction(client, parsed);
            }
            return batch ? batch(client, parsed) : single(client, parsed.getFirst());
        }
    }

    private int fromInput() throws IOException, InterruptedException {
        if (batch || transaction || cursor != null || !parameters.isEmpty()) {
            throw new InvalidArgumentException(
                    "--batch, --transaction, --cursor and --param need a STATEMENT argument");
        }
        if (Screen.isInputTerminal()) {
            Path history = Contexts.ofUser().directory().resolve("sql-history");
            try (KvasirClient client = connection.open()) {
                new SqlShell(
                                screen,
                                history,
                                new ClusterCatalog(client),
                                (text, to) -> allPages(client, text, to))
                        .run();
            }
        } else {
            script(new SqlScript(System.in));
        }
        reading.session().printToken(screen);
        return 0;
    }

    /// Runs statements until one fails.
    private void script(SqlScript script) throws IOException {
        Optional<String> next = script.next();
        if (next.isEmpty()) {
            throw new InvalidArgumentException(
                    "no STATEMENT argument, and no statement on standard input");
        }
        try (KvasirClient client = connection.open()) {
            for (; next.isPresent(); next = script.next()) {
                allPages(client, next.get(), screen);
            }
        }
    }

    /// Runs a statement of the shell or of a script.
    private void allPages(KvasirClient client, String text, Screen to) {
        ExecuteStatement request =
                reading.apply(
                        ExecuteStatement.of(new Statement(text, List.of(), returnOnFailure))
                                .limit(limit));
        Optional<String> next = Optional.empty();
        boolean printed = false;
        do {
            StatementPage page = page(client, request, next, to);
            next = page.next();
            int count = page.items().size();
            if (count == 0 && printsDone(text)) {
                to.err().println("done");
            } else if (count > 0 || (next.isEmpty() && !printed)) {
                output.page(
                        to,
                        new PageResult(page.items(), count, count, Optional.empty(), page.info()),
                        List.of());
                printed = true;
            }
            consumption.print(to, page.info());
            to.requireWritten();
        } while (next.isPresent());
    }

    private StatementPage page(
            KvasirClient client, ExecuteStatement request, Optional<String> from, Screen to) {
        try {
            return client.execute(from.map(request::startingAt).orElse(request));
        } catch (ConditionFailedException failed) {
            failed.item().ifPresent(item -> output.item(to, item));
            throw failed;
        }
    }

    /// Assigns the parameters to the statements' `?` placeholders in order.
    private List<Statement> parsed(KvasirClient client) {
        StatementParameters parser = new StatementParameters(screen, client, reading);
        List<String> left = new ArrayList<>(parameters);
        List<Statement> parsed = new ArrayList<>();
        for (int i = 0; i < statements.size(); i++) {
            boolean isLast = i == statements.size() - 1;
            int marks = isLast ? left.size() : SqlText.placeholders(statements.get(i));
            List<String> own = left.subList(0, Math.min(marks, left.size()));
            parsed.add(
                    new Statement(
                            statements.get(i), parser.of(statements.get(i), own), returnOnFailure));
            own.clear();
        }
        return parsed;
    }

    private int single(KvasirClient client, Statement statement) {
        ExecuteStatement request = reading.apply(ExecuteStatement.of(statement).limit(limit));
        Optional<String> next = Optional.ofNullable(cursor);
        do {
            StatementPage page = page(client, request, next, screen);
            next = page.next();
            if (page.items().isEmpty() && printsDone(statement.text())) {
                screen.err().println("done");
            } else {
                output.page(screen, asPage(page), List.of());
            }
            consumption.print(screen, page.info());
        } while (all && next.isPresent());
        Output.more(screen, next.map(Cursor::new));
        reading.session().printToken(screen);
        return 0;
    }

    private int transaction(KvasirClient client, List<Statement> parsed) {
        TransactResult done;
        try {
            done = client.executeTransaction(parsed);
        } catch (TransactionCanceledException canceled) {
            return Cancellation.report(screen, output, canceled);
        }
        consumption.print(screen, done.info());
        if (done.items().isEmpty()) {
            screen.warn("the transaction committed, but its RETURNING values are unavailable");
        } else if (!output.isJson() || done.items().stream().anyMatch(Optional::isPresent)) {
            done.items().forEach(item -> print(parsed.getFirst(), item));
        }
        return 0;
    }

    private int batch(KvasirClient client, List<Statement> parsed) {
        ReadSettings read = reading.apply(ExecuteStatement.of(parsed.getFirst())).read();
        BatchFailures failures = new BatchFailures(screen);
        for (StatementResult result : client.executeBatch(parsed, read)) {
            if (result.failure().isPresent()) {
                failures.add("a statement", result.failure().get());
            } else {
                print(parsed.getFirst(), result.item());
            }
        }
        return failures.status();
    }

    /// Whether an empty result is reported as "done", because it does not mean that nothing
    /// matched.
    private boolean printsDone(String statement) {
        return !output.isJson() && !SqlText.isSelect(statement);
    }

    /// @param first the first of several statements, which all read or all write
    private void print(Statement first, Optional<Item> item) {
        if (item.isPresent()) {
            output.item(screen, item.get());
        } else if (printsDone(first.text())) {
            screen.err().println("done");
        } else {
            screen.out().println(output.isJson() ? "null" : "no item");
        }
    }

    private static PageResult asPage(StatementPage page) {
        int count = page.items().size();
        return new PageResult(
                page.items(), count, count, page.next().map(Cursor::new), page.info());
    }
}
