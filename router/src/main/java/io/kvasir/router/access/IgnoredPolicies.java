package io.kvasir.router.access;

import io.kvasir.access.policy.IneffectiveDeny;
import io.kvasir.proto.HealthReports;
import io.kvasir.proto.v1.HealthProblem;
import io.kvasir.proto.v1.HealthReport;
import io.kvasir.routing.TableAdmin;
import java.util.List;
import java.util.Optional;

/// The health warning about stored policies that do not protect what they name. Not thread-safe.
public final class IgnoredPolicies {
    private final Optional<DenyReview> review;
    private final boolean isTrial;
    private final TableAdmin tables;
    private Optional<DenyReview.Subject> searched = Optional.empty();
    private List<IneffectiveDeny> found = List.of();

    /// @param review empty if the router has no users
    /// @param isTrial whether a router without users is expected to ignore policies
    public IgnoredPolicies(Optional<DenyReview> review, boolean isTrial, TableAdmin tables) {
        this.review = review;
        this.isTrial = isTrial;
        this.tables = tables;
    }

    public Optional<HealthProblem> problem() {
        if (review.isEmpty()) {
            return isTrial ? Optional.empty() : withoutUsers();
        }
        Optional<DenyReview.Subject> subject = review.map(DenyReview::subject);
        if (!subject.equals(searched)) {
            found = review.get().find(subject.orElseThrow());
            searched = subject;
        }
        return found.isEmpty()
                ? Optional.empty()
                : warning(
                        "the " + DenyReview.named(found) + " cannot apply",
                        "correct the region, account or condition keys there; `kvasir user can` and `kvasir table describe` show the mismatch");
    }

    private Optional<HealthProblem> withoutUsers() {
        List<String> names =
                DenyReview.Attached.in(tables.cached()).stream()
                        .map(each -> each.resource().table().orElseThrow().value())
                        .distinct()
                        .toList();
        return names.isEmpty()
                ? Optional.empty()
                : warning(
                        "a router without users ignores the resource policy of "
                                + HealthReports.named("table", names),
                        "set users or cluster-config on all routers, or delete the policy");
    }

    private static Optional<HealthProblem> warning(String reason, String nextStep) {
        return Optional.of(
                HealthReports.degraded("policy-ignored", "warning: " + reason, nextStep).toBuilder()
                        .setVerdict(HealthReport.Verdict.HEALTHY)
                        .build());
    }
}
