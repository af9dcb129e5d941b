package io.kvasir.cli.trigger;

import io.kvasir.cli.option.ClientSecurity;
import io.kvasir.cli.option.Connection;
import io.kvasir.cli.server.ShutdownHook;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.AccessDeniedException;
import io.kvasir.client.ChangeGroup;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.KvasirException;
import io.kvasir.engines.trigger.Attempts;
import io.kvasir.engines.trigger.FailedChanges;
import io.kvasir.engines.trigger.HttpTarget;
import io.kvasir.engines.trigger.ProcessTarget;
import io.kvasir.engines.trigger.Target;
import io.kvasir.engines.trigger.Trigger;
import io.kvasir.model.error.ErrorText;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.v1.TableResponse;
import io.kvasir.router.dynamodb.operation.TableArn;
import io.kvasir.runtime.http.AdminServer;
import io.kvasir.runtime.http.Metrics;
import io.kvasir.runtime.lifecycle.Closing;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The `stream run` command, which delivers a table's changes to a command or URL.
@Command(
        name = "run",
        description = {
            "Deliver a table's changes to a command or URL, as AWS Lambda JSON events.",
            "Delivery is at least once, and in order per item. Processes with the same"
                    + " --group share the work."
        },
        mixinStandardHelpOptions = true)
public final class RunCommand implements Callable<Integer> {
    private static final double MILLIS = 1000;
    private static final int PARALLEL_MAX = 64;

    private final Screen screen;
    @Mixin private Connection connection;

    @Parameters(paramLabel = "TABLE", description = "A table with a stream.")
    private String table;

    @Option(
            names = "--group",
            required = true,
            paramLabel = "NAME",
            description = "The consumer group; created if it does not exist.")
    private String group;

    @ArgGroup(multiplicity = "1")
    private Receiver receiver = new Receiver();

    /// The target options, of which exactly one is required.
    private static final class Receiver {
        @Option(
                names = "--exec",
                paramLabel = "COMMAND",
                description =
                        "A shell command that reads each event from standard input;"
                                + " exit status 0 is success, unless it prints batchItemFailures.")
        private @Nullable String exec;

        @Option(
                names = "--url",
                paramLabel = "URL",
                description =
                        "POST each event to this URL; status 200 to 299 is success,"
                                + " unless the response has batchItemFailures or a Lambda"
                                + " function error.")
        private @Nullable String url;
    }

    @Option(
            names = "--from-now",
            description =
                    "Start a new group at the next change instead of the oldest retained one.")
    private boolean fromNow;

    @Option(
            names = "--filter",
            paramLabel = "PATTERN",
            description =
                    "Deliver only the changes that match this Lambda filter pattern, such as"
                            + " '{\"eventName\":[\"INSERT\"]}'. Repeat it for alternatives.")
    private List<String> filters = new ArrayList<>();

    @Option(
            names = "--batch",
            paramLabel = "CHANGES",
            defaultValue = "100",
            description = "Maximum changes per event, 1 to 1000 (default: 100).")
    private int batch;

    @Option(
            names = "--parallel",
            paramLabel = "EVENTS",
            defaultValue = "1",
            description =
                    "Maximum concurrent deliveries, each from a different shard (default: 1).")
    private int parallel;

    @Option(
            names = "--attempts",
            paramLabel = "TIMES",
            defaultValue = "5",
            description =
                    "Failed attempts before a batch is bisected, or a single change is"
                            + " dead-lettered (default: 5).")
    private int attempts;

    @Option(
            names = "--pause",
            paramLabel = "SECONDS",
            defaultValue = "1",
            description = "The initial retry delay; it doubles each time, up to 60 (default: 1).")
    private double pauseSeconds;

    @Option(
            names = "--time-limit",
            paramLabel = "SECONDS",
            defaultValue = "60",
            description = "The timeout of one attempt, including the whole response (default: 60).")
    private double limitSeconds;

    @Option(
            names = "--region",
            paramLabel = "REGION",
            description = "The AWS region reported in events (default: the cluster's).")
    private @Nullable String region;

    @Option(
            names = "--metrics-port",
            paramLabel = "PORT",
            description = "Serve metrics and health checks on this port.")
    private @Nullable Integer metricsPort;

    @Option(
            names = "--metrics-host",
            paramLabel = "HOST",
            defaultValue = "127.0.0.1",
            description = "The address that the metrics port listens on (default: 127.0.0.1).")
    private String metricsHost;

    public RunCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() throws Exception {
        requireWithin("--batch", batch, 1000);
        requireWithin("--parallel", parallel, PARALLEL_MAX);
        requireWithin("--attempts", attempts, 1000);
        Duration limit = duration("--time-limit", limitSeconds);
        Duration pause = duration("--pause", pauseSeconds);
        var filter =
                Optional.of(filters).filter(given -> !given.isEmpty()).map(FilterPatterns::anyOf);
        // An interrupted command releases its leases before the process exits.
        try (var _ = new ShutdownHook(Thread.currentThread()::interrupt);
                Closing parts = new Closing()) {
            Target target = target(limit, parts);
            KvasirClient client = parts.add(connection.open());
            run(
                    client,
                    new LambdaEvents(client, client.describeTable(table), arns(client), filter),
                    target,
                    pause);
            return 0;
        }
    }

    private TableArn arns(KvasirClient client) {
        TableResponse described = client.admin().table(table);
        return new TableArn(
                region == null ? described.getRegion() : region, described.getAccount());
    }

    private Target target(Duration limit, Closing parts) {
        return receiver.url == null
                ? new ProcessTarget(
                        String.valueOf(receiver.exec),
                        limit,
                        screen.out(),
                        ClientSecurity::withoutCredentials)
                : parts.add(new HttpTarget(receiver.url, limit));
    }

    private static void requireWithin(String option, int value, int max) {
        if (value < 1 || value > max) {
            throw new InvalidArgumentException(
                    option + " is " + value + "; it must be 1 to " + max);
        }
    }

    private static Duration duration(String option, double seconds) {
        if (!(seconds > 0 && seconds <= Duration.ofDays(1).toSeconds())) {
            throw new InvalidArgumentException(
                    option + " is " + seconds + " s; it must be above 0 and at most a day");
        }
        return Duration.ofMillis(Math.max(1, (long) (seconds * MILLIS)));
    }

    private void run(KvasirClient client, LambdaEvents events, Target target, Duration pause)
            throws Exception {
        FailedChanges failed = new FailedChanges(client, table, group);
        announceIfNew(failed);
        Trigger trigger =
                new Trigger(
                        new Attempts(
                                target,
                                attempts,
                                pause,
                                line -> screen.err().println(ErrorText.line(line))),
                        failed,
                        events::formatOf);
        List<ChangeGroup> members = new ArrayList<>();
        for (int i = 0; i < parallel; i++) {
            ChangeGroup member = client.group(table, group).limit(batch);
            members.add(fromNow ? member.startingNow() : member);
        }
        try (Closing parts = new Closing()) {
            if (metricsPort != null) {
                serveMetrics(metricsPort, trigger, members, parts);
            }
            trigger.run(members);
        }
    }

    /// Says so if the group does not exist yet. A misspelled name would otherwise create a new
    /// group without anybody noticing.
    private void announceIfNew(FailedChanges failed) {
        try {
            if (!failed.groupExists()) {
                screen.err()
                        .printf(
                                "table %s has no group '%s' yet: creating it, starting with the %s change%n",
                                table, group, fromNow ? "next" : "oldest retained");
            }
        } catch (AccessDeniedException denied) {
            // Without its dead-letter queue, the group would stall at the first failed change.
            throw denied;
        } catch (KvasirException e) {
            // The members retry and report an unavailable cluster themselves.
        }
    }

    private void serveMetrics(int port, Trigger trigger, List<ChangeGroup> members, Closing parts) {
        PrometheusMeterRegistry registry = Metrics.registry("stream", table + "/" + group);
        parts.add(registry::close);
        Gauge.builder("kvasir.stream.lag", members, RunCommand::lagSeconds)
                .description("Age of the oldest change that was received but not yet processed")
                .baseUnit("seconds")
                .strongReference(true)
                .register(registry);
        FunctionCounter.builder("kvasir.stream.changes.processed", trigger, Trigger::processed)
                .description("Changes that were processed")
                .register(registry);
        FunctionCounter.builder("kvasir.stream.changes.set.aside", trigger, Trigger::deadLettered)
                .description("Changes dead-lettered after repeated failures")
                .register(registry);
        AdminServer server = AdminServer.start(metricsHost, port, registry, Optional::empty);
        parts.add(server);
        screen.err()
                .println("metrics are at http://" + metricsHost + ":" + server.port() + "/metrics");
    }

    private static double lagSeconds(List<ChangeGroup> members) {
        return members.stream()
                .mapToDouble(member -> member.lag().toMillis() / MILLIS)
                .max()
                .orElse(0);
    }
}
