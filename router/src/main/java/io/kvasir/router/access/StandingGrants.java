package io.kvasir.router.access;

import io.kvasir.access.policy.Account;
import io.kvasir.access.policy.Identity;
import io.kvasir.model.table.TableSettings;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// A cache of the item actions that callers may perform whatever their requests contain.
///
/// Most policies have no condition on keys, attributes, addresses or the time. Their decision
/// depends only on its [Basis], all of which is immutable.
///
/// Nothing invalidates an entry, and none expires. Instead each request authenticates its caller
/// and looks its table up, and an entry counts only if it was made from the very objects that the
/// request has found. A change of the users, a role, or a table's tags or policy replaces those
/// objects, so it applies to the next request, as it would without this cache.
final class StandingGrants {
    /// A full cache is cleared. Only a request that is allowed adds an entry.
    private static final int GRANTS_MAX = 16_384;

    record Subject(String accessKeyId, String action, Resource resource) {}

    /// The inputs of a decision, besides its subject.
    ///
    /// @param renamed the account that the cluster holds
    /// @param regions those of a stretched cluster
    record Basis(
            Identity identity,
            TableSettings table,
            Account account,
            Account renamed,
            Collection<String> regions) {
        @SuppressWarnings("ReferenceEquality") // An equal copy only costs a new decision.
        boolean isSame(Basis other) {
            return identity == other.identity
                    && table == other.table
                    && account == other.account
                    && renamed == other.renamed
                    && regions == other.regions;
        }
    }

    private final Map<Subject, Basis> grants = new ConcurrentHashMap<>();

    boolean contains(Subject subject, Basis current) {
        @Nullable Basis granted = grants.get(subject);
        return granted != null && granted.isSame(current);
    }

    void add(Subject subject, Basis basis) {
        if (grants.size() >= GRANTS_MAX) {
            grants.clear();
        }
        grants.put(subject, basis);
    }
}
