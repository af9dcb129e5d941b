package io.kvasir.router.access;

import io.kvasir.model.error.ErrorText;
import io.kvasir.model.table.ResourcePolicy;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.routing.map.ClusterMap;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The warnings about protections that a table requests and this router's settings do not provide.
public final class TableWarnings {
    private static final Logger LOG = LoggerFactory.getLogger(TableWarnings.class);

    private final BooleanSupplier encryptedVolumes;
    private final Optional<AccessControl> enforcing;
    private final Map<TableName, List<String>> logged = new HashMap<>();
    private ClusterMap checked = ClusterMap.EMPTY;
    private List<String> checkedSubjectKeys = List.of();

    public TableWarnings(BooleanSupplier encryptedVolumes, Optional<AccessControl> access) {
        this.encryptedVolumes = encryptedVolumes;
        this.enforcing = access.filter(control -> control.principals().isPresent());
    }

    public List<String> of(Table table) {
        List<String> warnings = new ArrayList<>();
        if (!encryptedVolumes.getAsBoolean() && table.settings().serverSideEncryption()) {
            warnings.add(unencrypted(table.name().value()));
        }
        if (enforcing.isEmpty() && policies(table).findAny().isPresent()) {
            warnings.add(unenforced(table.name().value()));
        }
        enforcing.ifPresent(control ->
                policies(table)
                        .flatMap(policy ->
                                control
                                        .parsed(policy)
                                        .warnings(
                                                subjectKeys(control),
                                                control.account,
                                                table.name().value())
                                        .stream())
                        .forEach(warning ->
                                warnings.add(
                                        "Table "
                                                + table.name()
                                                + ", "
                                                + ErrorText.value(warning))));
        return warnings;
    }

    private static List<String> subjectKeys(AccessControl control) {
        return control.principals().orElseThrow().users().roles().subjectKeys();
    }

    /// The possible warnings about a table that reveal nothing of its resource policies. Any other
    /// warning counts as confidential, however it is worded.
    public static List<String> harmless(String table) {
        return List.of(unencrypted(table), unenforced(table));
    }

    private static String unencrypted(String table) {
        return "Table "
                + table
                + " requests encryption at rest (SSESpecification), but Kvasir does not"
                + " encrypt its files. Put all data directories on encrypted volumes,"
                + " then set encrypted-volumes on the routers.";
    }

    private static String unenforced(String table) {
        return "Table "
                + table
                + " has a resource policy, which is not enforced. Set users on the routers.";
    }

    private static Stream<ResourcePolicy> policies(Table table) {
        return Stream.concat(
                table.settings().resourcePolicy().stream(),
                table.streams().stream().flatMap(each -> each.resourcePolicy().stream()));
    }

    /// Logs the warnings that are new since the previous call.
    public synchronized void log(ClusterMap map) {
        List<String> subjectKeys = enforcing.map(TableWarnings::subjectKeys).orElse(List.of());
        Set<TableName> changed = new TreeSet<>(map.tablesChangedSince(checked));
        if (!subjectKeys.equals(checkedSubjectKeys)) {
            map.tables().forEach(table -> changed.add(table.name()));
        }
        checked = map;
        checkedSubjectKeys = subjectKeys;
        for (TableName name : changed) {
            List<String> before = Objects.requireNonNullElse(logged.remove(name), List.of());
            List<String> current = map.table(name).map(this::of).orElse(List.of());
            current.stream().distinct().filter(each -> !before.contains(each)).forEach(LOG::warn);
            if (!current.isEmpty()) {
                logged.put(name, current);
            }
        }
    }
}
