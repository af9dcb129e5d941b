package io.kvasir.control.console;

import com.google.common.net.InetAddresses;
import com.google.protobuf.ByteString;
import io.grpc.BindableService;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.kvasir.access.policy.Account;
import io.kvasir.control.health.CheckedServer;
import io.kvasir.control.health.RouterSightings;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.HealthReports;
import io.kvasir.proto.internal.v1.ConsoleCall;
import io.kvasir.proto.internal.v1.ConsoleHealthGrpc;
import io.kvasir.proto.internal.v1.ConsoleResult;
import io.kvasir.proto.internal.v1.GetLevelRequest;
import io.kvasir.proto.internal.v1.GetLevelResponse;
import io.kvasir.proto.internal.v1.LoadSamples;
import io.kvasir.proto.internal.v1.RouterLinkGrpc;
import io.kvasir.proto.internal.v1.RouterMessage;
import io.kvasir.proto.internal.v1.RouterReport;
import io.kvasir.proto.internal.v1.SampleLoadRequest;
import io.kvasir.proto.internal.v1.SelfCheck;
import io.kvasir.proto.v1.HealthProblem;
import io.kvasir.proto.v1.HealthReport;
import io.kvasir.proto.v1.ServerInfo;
import io.kvasir.runtime.config.ClusterSetting;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The routers that are attached to this control plane, with their traffic.
public final class RouterLinks
        implements RouterLinkGrpc.AsyncService, BindableService, AutoCloseable {
    private static final long SILENT_NANOS = RouterSightings.SILENCE_MAX.toNanos();
    private static final long FORGOTTEN_NANOS = Duration.ofMinutes(5).toNanos();
    private static final long CALL_SECONDS_MAX = 30;
    private static final int CALLS_MAX = 32;
    private static final String REGION = ClusterSetting.DYNAMODB_REGION.key();
    private static final String ACCOUNT = ClusterSetting.DYNAMODB_ACCOUNT.key();
    private static final Context.Key<String> HOST =
            Context.keyWithDefault("router-host", "0.0.0.0");
    private static final Pattern WILDCARD = Pattern.compile("^(0\\.0\\.0\\.0|\\[::]|::)(?=:\\d+$)");

    private final List<Link> links = new CopyOnWriteArrayList<>();
    private final TrafficHistory traffic = new TrafficHistory();
    private final RouterSightings sightings = new RouterSightings();
    private final AtomicLong ids = new AtomicLong();
    private final Semaphore calls = new Semaphore(CALLS_MAX);
    private final Supplier<Level> clusterLevel;
    private volatile boolean isClosed;
    private volatile List<Map<String, String>> lastSettings = List.of();

    public RouterLinks(Supplier<Level> clusterLevel) {
        this.clusterLevel = clusterLevel;
    }

    @Override
    public ServerServiceDefinition bindService() {
        return ServerInterceptors.intercept(
                RouterLinkGrpc.bindService(this),
                new ServerInterceptor() {
                    @Override
                    public <Q, R> ServerCall.Listener<Q> interceptCall(
                            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
                        return call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)
                                        instanceof InetSocketAddress peer
                                ? Contexts.interceptCall(
                                        Context.current()
                                                .withValue(
                                                        HOST,
                                                        InetAddresses.toUriString(
                                                                peer.getAddress())),
                                        call,
                                        headers,
                                        next)
                                : next.startCall(call, headers);
                    }
                });
    }

    @Override
    public StreamObserver<RouterMessage> attach(StreamObserver<ConsoleCall> stream) {
        Link link = new Link(stream, HOST.get());
        ((ServerCallStreamObserver<ConsoleCall>) stream).setOnCancelHandler(link::end);
        links.add(link);
        if (isClosed) {
            link.end();
        }
        return link;
    }

    @Override
    public void getLevel(GetLevelRequest request, StreamObserver<GetLevelResponse> reply) {
        int level =
                reports().stream()
                        .filter(report -> report.getServer().getAlive())
                        .mapToInt(RouterReport::getBuildLevel)
                        .reduce(clusterLevel.get().value(), Math::min);
        reply.onNext(GetLevelResponse.newBuilder().setLevel(level).build());
        reply.onCompleted();
    }

    @Override
    public void sampleRouters(SampleLoadRequest request, StreamObserver<LoadSamples> reply) {
        ((ServerCallStreamObserver<LoadSamples>) reply).setOnCancelHandler(() -> {});
        var _ =
                RouterSamples.collect(request, reporting().toList())
                        .thenAccept(samples -> {
                            reply.onNext(samples);
                            reply.onCompleted();
                        });
    }

    public List<CheckedServer> routers() {
        return reporting()
                .map(link ->
                        new CheckedServer(link.shown().getServer(), link.report.getSelfCheck()))
                .toList();
    }

    /// The regions and accounts in the cluster's ARNs: those that it holds, and those of the
    /// routers that have reported last. Empty if it holds none, and no router has reported yet.
    ///
    /// @param shared the cluster's settings, which a router omits from its report once it uses them
    public List<Account> accounts(Map<String, String> shared) {
        return Stream.concat(Stream.of(shared), settings().stream())
                .map(own ->
                        new Account(
                                own.getOrDefault(REGION, shared.getOrDefault(REGION, "")),
                                own.getOrDefault(ACCOUNT, shared.getOrDefault(ACCOUNT, ""))))
                .filter(account -> !account.region().isEmpty() && !account.id().isEmpty())
                .distinct()
                .toList();
    }

    /// Whether any of the routers that have reported last authenticates its callers.
    public boolean haveUsers() {
        return settings().stream().anyMatch(own -> "true".equals(own.get("users")));
    }

    private List<Map<String, String>> settings() {
        List<Map<String, String>> reported =
                reporting().map(link -> link.report.getSelfCheck().getSettingsMap()).toList();
        if (!reported.isEmpty()) {
            lastSettings = reported;
        }
        return lastSettings;
    }

    /// Adds the routers that this control plane has seen to its self-check.
    public void check(SelfCheck.Builder check) {
        check.addAllRouters(sightings.list(System.nanoTime()));
    }

    /// Returns the names of the live routers whose builds do not support a level.
    public List<String> below(Level needed) {
        return reports().stream()
                .filter(report -> !Level.ofWire(report.getBuildLevel()).has(needed))
                .map(RouterReport::getServer)
                .filter(ServerInfo::getAlive)
                .map(ServerInfo::getId)
                .toList();
    }

    /// The problems that running routers report or have, one of each kind.
    public Collection<HealthProblem> problems() {
        Map<String, HealthProblem> byCode = new TreeMap<>();
        reports().stream()
                .filter(report -> report.getServer().getAlive())
                .flatMap(report -> report.getProblemsList().stream())
                .forEach(problem -> byCode.putIfAbsent(problem.getCode(), problem));
        List<String> tooOld = below(Level.MINIMUM);
        if (!tooOld.isEmpty()) {
            HealthProblem problem =
                    HealthReports.degraded(
                            "router-too-old",
                            HealthReports.named("router", tooOld)
                                    + " with a release before "
                                    + Level.MINIMUM_RELEASE
                                    + ", which this cluster does not support",
                            "stop or upgrade it now; it can drop newer settings from backups, jobs and global tables");
            byCode.put(problem.getCode(), problem);
        }
        return byCode.values();
    }

    /// The latest report of each router, by name.
    List<RouterReport> reports() {
        return reporting().map(Link::shown).toList();
    }

    private Stream<Link> reporting() {
        links.stream().filter(link -> link.silentNanos() > FORGOTTEN_NANOS).forEach(Link::end);
        return links.stream()
                .filter(link -> link.report.hasServer())
                .sorted(Comparator.comparing(link -> link.report.getServer().getId()));
    }

    TrafficHistory traffic() {
        return traffic;
    }

    /// Sends a call to a router, without retries. Calls go to the same router while that keeps
    /// reporting, so that a call sees the changes that the console's earlier calls made.
    ///
    /// @throws RequestFailedException if the call fails or its outcome is unknown
    ByteString call(ConsoleCall.Builder call) {
        Link link =
                links.stream()
                        .min(Comparator.comparingLong(each -> each.silentNanos() / SILENT_NANOS))
                        .orElseThrow(() ->
                                new RequestFailedException(
                                        ErrorCode.UNAVAILABLE,
                                        "no router is connected to this control plane"));
        if (!calls.tryAcquire()) {
            throw new RequestFailedException(
                    ErrorCode.REJECTED,
                    "the console has " + CALLS_MAX + " requests in flight; retry");
        }
        try {
            ConsoleResult result =
                    link.send(call.setId(ids.incrementAndGet()).build())
                            .completeOnTimeout(unknown(), CALL_SECONDS_MAX, TimeUnit.SECONDS)
                            .join();
            if (result.hasError()) {
                throw new RequestFailedException(
                        ErrorCode.of(result.getError().getCode()), result.getError().getMessage());
            }
            return result.getResponse();
        } finally {
            link.pending.remove(call.getId());
            calls.release();
        }
    }

    /// Has a router check the cluster's health.
    ///
    /// @throws RequestFailedException if none does
    HealthReport checkHealth() {
        var method = ConsoleHealthGrpc.getCheckHealthMethod();
        return method.parseResponse(
                call(ConsoleCall.newBuilder().setMethod(method.getFullMethodName())).newInput());
    }

    private static ConsoleResult unknown() {
        ConsoleResult.Builder result = ConsoleResult.newBuilder();
        result.getErrorBuilder()
                .setCode(ErrorCode.OUTCOME_UNKNOWN.number())
                .setMessage("the router did not respond");
        return result.build();
    }

    /// Ends the streams, for which the gRPC server would wait.
    @Override
    public void close() {
        isClosed = true;
        links.forEach(Link::end);
    }

    private final class Link implements StreamObserver<RouterMessage>, RouterSamples.Router {
        private final long id = ids.incrementAndGet();
        private final StreamObserver<ConsoleCall> stream;
        private final String host;
        private final Map<Long, CompletableFuture<ConsoleResult>> pending =
                new ConcurrentHashMap<>();
        private volatile RouterReport report = RouterReport.getDefaultInstance();
        private volatile long reportedNanos = System.nanoTime();

        Link(StreamObserver<ConsoleCall> stream, String host) {
            this.stream = stream;
            this.host = host;
        }

        long silentNanos() {
            return System.nanoTime() - reportedNanos;
        }

        /// A router that listens on all addresses is shown with the one that it connected from.
        RouterReport shown() {
            RouterReport.Builder shown = report.toBuilder().clearSelfCheck();
            ServerInfo.Builder server = shown.getServerBuilder();
            String from = Matcher.quoteReplacement(host);
            server.setAlive(silentNanos() < SILENT_NANOS)
                    .setGrpcAddress(WILDCARD.matcher(server.getGrpcAddress()).replaceFirst(from))
                    .setAdminAddress(WILDCARD.matcher(server.getAdminAddress()).replaceFirst(from));
            return shown.build();
        }

        @Override
        public String name() {
            return report.getServer().getId();
        }

        @Override
        public CompletableFuture<ConsoleResult> call(ConsoleCall.Builder call, Duration timeout) {
            if (silentNanos() >= SILENT_NANOS) {
                return CompletableFuture.completedFuture(unknown());
            }
            return send(call.setId(ids.incrementAndGet()).build())
                    .completeOnTimeout(unknown(), timeout.toMillis(), TimeUnit.MILLISECONDS)
                    .whenComplete((_, _) -> pending.remove(call.getId()));
        }

        synchronized CompletableFuture<ConsoleResult> send(ConsoleCall call) {
            if (!links.contains(this)) {
                throw new RequestFailedException(
                        ErrorCode.UNAVAILABLE, "the router has disconnected; retry");
            }
            CompletableFuture<ConsoleResult> result = new CompletableFuture<>();
            pending.put(call.getId(), result);
            stream.onNext(call);
            return result;
        }

        @Override
        public void onNext(RouterMessage message) {
            if (message.hasReport()) {
                report = message.getReport().toBuilder().clearTraffic().build();
                reportedNanos = System.nanoTime();
                sightings.record(shown().getServer(), report.hasSelfCheck(), reportedNanos);
                traffic.add(id, message.getReport(), Instant.now());
            } else {
                Optional.ofNullable(pending.get(message.getResult().getId()))
                        .ifPresent(result -> result.complete(message.getResult()));
            }
        }

        @Override
        public void onError(Throwable cause) {
            end();
        }

        /// A router completes its stream only when it stops cleanly, so it is no longer expected.
        @Override
        public void onCompleted() {
            if (report.hasServer()) {
                sightings.record(shown().getServer(), false, System.nanoTime());
            }
            end();
        }

        synchronized void end() {
            if (links.remove(this)) {
                pending.values().forEach(result -> result.complete(unknown()));
                stream.onCompleted();
            }
        }
    }
}
