package io.kvasir.machine;

import io.kvasir.model.Bytes;
import io.kvasir.runtime.http.Page;
import io.kvasir.runtime.http.ServerHost;
import io.kvasir.runtime.rpc.InProcessPort;
import io.kvasir.runtime.tls.MemberTls;
import io.kvasir.runtime.tls.PortTls;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// The pages of a machine's HTTP port, combined from those of its servers.
final class MachinePages {
    /// A server of the machine.
    enum Part {
        AGENT,
        CONTROL_PLANE,
        NODE,
        ROUTER
    }

    private record Served(
            PrometheusMeterRegistry registry,
            Supplier<Optional<String>> notReady,
            Page.Source pages) {}

    private static final String STARTING = "the machine is starting or stopping";
    private static final Page OK = Page.text(200, "ok\n");
    private static final Page LOG_IN =
            new Page(
                    401,
                    OK.contentType(),
                    Bytes.utf8("log in with an access key id and its secret\n"),
                    Map.of("WWW-Authenticate", "Basic realm=\"Kvasir\""));

    private final Map<Part, Served> parts = new ConcurrentSkipListMap<>();
    private final Predicate<String> authenticates;
    private volatile Supplier<Optional<String>> cutOff = () -> Optional.of(STARTING);

    /// @param authenticates checks an `Authorization` header
    MachinePages(PrometheusMeterRegistry agent, Predicate<String> authenticates) {
        this.authenticates = authenticates;
        parts.put(Part.AGENT, new Served(agent, Optional::empty, Page.Source.NONE));
    }

    ServerHost host(Part part, MemberTls shared, InProcessPort inProcess, int sharedPort) {
        return new ServerHost() {
            @Override
            public Optional<MemberTls> memberTls() {
                return Optional.of(shared);
            }

            @Override
            public Optional<InProcessPort> inProcess() {
                return Optional.of(inProcess);
            }

            @Override
            public HttpPort serve(
                    String host,
                    int port,
                    PrometheusMeterRegistry registry,
                    Supplier<Optional<String>> notReady,
                    Page.Source pages,
                    PortTls tls) {
                parts.put(part, new Served(registry, notReady, pages));
                return new HttpPort(sharedPort, () -> parts.remove(part));
            }
        };
    }

    /// Makes `/readyz` depend on the other machines too. The machine's start does not.
    void watch(Readiness readiness) {
        cutOff = readiness::notReady;
    }

    /// The state of the local servers. It ignores the control plane, because clients are served
    /// without one.
    Optional<String> notReady() {
        return Stream.of(Part.NODE, Part.ROUTER)
                .flatMap(part ->
                        served(part)
                                .map(each -> each.notReady().get())
                                .orElse(Optional.of(STARTING))
                                .stream())
                .findFirst();
    }

    private Optional<Served> served(Part part) {
        return Optional.ofNullable(parts.get(part));
    }

    Optional<Page> get(Page.Request request) {
        return switch (request.path()) {
            case "/healthz" -> Optional.of(OK);
            case "/readyz" ->
                    Optional.of(
                            notReady()
                                    .or(cutOff)
                                    .map(why -> Page.text(503, why + "\n"))
                                    .orElse(OK));
            case "/metrics" -> guarded(request, () -> Page.text(200, metrics()));
            case "/readyz/replicas" ->
                    guarded(
                            request,
                            () ->
                                    served(Part.NODE)
                                            .flatMap(node -> node.pages().get(request))
                                            .orElse(Page.text(503, "the node is not running\n")));
            default ->
                    served(Part.CONTROL_PLANE)
                            .map(console -> console.pages().get(request))
                            .orElseGet(() ->
                                    guarded(
                                            request,
                                            () ->
                                                    Page.text(
                                                            404,
                                                            "the console runs on the voters of `kvasir machine list`\n")));
        };
    }

    private Optional<Page> guarded(Page.Request request, Supplier<Page> page) {
        boolean isAllowed =
                request.peer().isLoopbackAddress()
                        || request.authorization().filter(authenticates).isPresent();
        return Optional.of(isAllowed ? page.get() : LOG_IN);
    }

    /// The text format allows each metric only once, with all its samples together. The label
    /// `component` tells the servers' samples apart.
    private String metrics() {
        Map<String, StringBuilder> families = new LinkedHashMap<>();
        for (Served part : parts.values()) {
            Set<String> described = Set.copyOf(families.keySet());
            String family = "";
            for (String line : part.registry().scrape().lines().toList()) {
                boolean isHeader = line.startsWith("# ");
                family = isHeader ? line.split(" ", 4)[2] : family;
                if (!isHeader || !described.contains(family)) {
                    families.computeIfAbsent(family, _ -> new StringBuilder())
                            .append(line)
                            .append('\n');
                }
            }
        }
        return String.join("", families.values());
    }
}
