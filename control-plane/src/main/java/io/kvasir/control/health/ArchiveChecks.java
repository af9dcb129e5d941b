package io.kvasir.control.health;

import io.kvasir.model.cluster.ClusterId;
import io.kvasir.proto.HealthReports;
import io.kvasir.proto.internal.v1.ArchiveView;
import io.kvasir.proto.internal.v1.RecoveryGap;
import io.kvasir.proto.v1.HealthProblem;
import io.kvasir.proto.v1.HealthReport;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The problems that the routers' views of their archives show. They are warnings, unless `kvasir
/// backup setup` was used. Pure.
final class ArchiveChecks {
    private static final int VARIANTS_NAMED_MAX = 4;

    private record Seen(CheckedServer router, ArchiveView view) {}

    private final List<CheckedServer> routers;
    private final Map<String, List<Seen>> byArchive;
    private final boolean isSetUp;

    ArchiveChecks(List<CheckedServer> servers) {
        routers = servers.stream().filter(each -> each.server().getAlive()).toList();
        List<Seen> all =
                routers.stream()
                        .flatMap(router ->
                                router.check().getArchivesList().stream()
                                        .map(view -> new Seen(router, view)))
                        .toList();
        byArchive =
                all.stream()
                        .collect(
                                Collectors.groupingBy(
                                        each -> each.view.getName(),
                                        TreeMap::new,
                                        Collectors.toList()));
        isSetUp = all.stream().anyMatch(each -> each.view.getIsHeld());
    }

    List<HealthProblem> problems() {
        return Stream.of(
                        first(this::unusable).map(each -> isSetUp ? each : warning(each)),
                        first(this::differing).map(each -> isSetUp ? each : warning(each)),
                        first(this::replaced).map(ArchiveChecks::warning),
                        gaps())
                .flatMap(Optional::stream)
                .toList();
    }

    private Optional<HealthProblem> first(Function<List<Seen>, Optional<HealthProblem>> check) {
        return byArchive.values().stream()
                .flatMap(views -> check.apply(views).stream())
                .findFirst();
    }

    private Optional<HealthProblem> unusable(List<Seen> views) {
        ArchiveView any = views.getFirst().view;
        return variants(
                        views,
                        view -> view.getMismatch().isEmpty() ? view.getError() : view.getMismatch())
                .entrySet()
                .stream()
                .findFirst()
                .map(affected ->
                        HealthReports.degraded(
                                "archive-unusable",
                                "%s cannot use the archive %s: %s"
                                        .formatted(
                                                CheckedServer.named(affected.getValue()),
                                                any.getName(),
                                                affected.getKey()),
                                any.getIsHeld()
                                        ? "mount its directory, or restore access to the store; then repeat `kvasir backup setup`"
                                        : "add that key to the router's key file, and restart it; to do without that key and its backups, delete that directory of the archive"));
    }

    private Optional<HealthProblem> differing(List<Seen> views) {
        return differing(
                        views,
                        ArchiveView::getIdentity,
                        "is not the same store",
                        "give all routers the same location, and mount a directory on all their machines")
                .or(() ->
                        differing(
                                views,
                                view -> view.getKeyIdsList().toString(),
                                "has different keys",
                                "give every router all keys, and restart them one at a time"));
    }

    private static Optional<HealthProblem> differing(
            List<Seen> views,
            Function<ArchiveView, String> value,
            String finding,
            String nextStep) {
        Map<String, List<CheckedServer>> variants = variants(views, value);
        if (variants.size() < 2) {
            return Optional.empty();
        }
        return Optional.of(
                HealthReports.degraded(
                        "archives-differ",
                        "the archive %s %s on %s"
                                .formatted(
                                        views.getFirst().view.getName(),
                                        finding,
                                        variants.values().stream()
                                                .limit(VARIANTS_NAMED_MAX)
                                                .map(CheckedServer::named)
                                                .collect(Collectors.joining(" versus "))),
                        nextStep));
    }

    /// Groups the routers by a value, and leaves out those for which it is empty.
    private static Map<String, List<CheckedServer>> variants(
            List<Seen> views, Function<ArchiveView, String> value) {
        return views.stream()
                .filter(each -> !value.apply(each.view).isEmpty())
                .collect(
                        Collectors.groupingBy(
                                each -> value.apply(each.view),
                                LinkedHashMap::new,
                                Collectors.mapping(Seen::router, Collectors.toList())));
    }

    private Optional<HealthProblem> replaced(List<Seen> views) {
        return views.stream()
                .flatMap(each -> each.view.getSuccessorsList().stream())
                .filter(id -> id != 0)
                .findFirst()
                .map(id ->
                        HealthReports.degraded(
                                "cluster-replaced",
                                "cluster %s was rebuilt from this cluster's backups, and lacks the writes that this one accepts"
                                        .formatted(new ClusterId(id)),
                                "stop one of the two; to keep this one, delete the archive's object maps/*/successor-"
                                        + new ClusterId(id)));
    }

    /// A gap that has ended cannot be repaired, so it never keeps a script waiting.
    private Optional<HealthProblem> gaps() {
        return routers.stream()
                .map(each -> each.check().getRecoveryGapsList())
                .filter(gaps -> !gaps.isEmpty())
                .findFirst()
                .map(gaps -> {
                    RecoveryGap first = gaps.getFirst();
                    HealthProblem problem =
                            HealthReports.degraded(
                                    "recovery-gap",
                                    "table %s cannot be restored to the times from %s %s%s"
                                            .formatted(
                                                    first.getTable(),
                                                    Instant.ofEpochMilli(first.getFromMs()),
                                                    first.hasToMs()
                                                            ? "to "
                                                                    + Instant.ofEpochMilli(
                                                                            first.getToMs())
                                                            : "until its running scan ends",
                                                    gaps.size() > 1
                                                            ? ", and other tables have gaps too"
                                                            : ""),
                                    "`kvasir backup list` shows the restorable times; check why archiving was interrupted");
                    return isSetUp && !first.hasToMs() ? problem : warning(problem);
                });
    }

    private static HealthProblem warning(HealthProblem problem) {
        return problem.toBuilder()
                .setVerdict(HealthReport.Verdict.HEALTHY)
                .setReason("warning: " + problem.getReason())
                .build();
    }
}
