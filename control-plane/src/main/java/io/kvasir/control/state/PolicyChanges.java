package io.kvasir.control.state;

import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.table.ChangeStream;
import io.kvasir.model.table.ResourcePolicyChange;
import io.kvasir.model.table.Table;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.stream.Stream;

/// The evaluation of resource policy changes. Policies reach routers with the map.
final class PolicyChanges {
    /// Keeps the map within the size limit of one message.
    static final int CLUSTER_BYTES_MAX = 4 << 20;

    private PolicyChanges() {}

    static TableEntry applied(
            ClusterState state, TableEntry entry, Optional<ResourcePolicyChange> change) {
        if (change.isEmpty()) {
            return entry;
        }
        Table changed = change.get().appliedTo(entry.table());
        check(state, changed);
        return entry.with(changed);
    }

    /// Throws if the cluster's size limit does not allow the table's policies.
    static void check(ClusterState state, Table table) {
        long bytes = policyBytes(table);
        if (bytes == 0) {
            return;
        }

        bytes += state.catalog().policyBytes();
        bytes -= state.table(table.name()).map(old -> policyBytes(old.table())).orElse(0L);
        if (bytes > CLUSTER_BYTES_MAX) {
            throw new RequestFailedException(
                    ErrorCode.LIMIT_EXCEEDED,
                    "the cluster's resource policies would have "
                            + bytes
                            + " bytes; the limit is "
                            + CLUSTER_BYTES_MAX);
        }
    }

    static long policyBytes(Table table) {
        return Stream.concat(
                        Stream.of(table.settings().resourcePolicy()),
                        table.streams().stream().map(ChangeStream::resourcePolicy))
                .flatMap(Optional::stream)
                .mapToLong(policy -> policy.document().getBytes(StandardCharsets.UTF_8).length)
                .sum();
    }
}
