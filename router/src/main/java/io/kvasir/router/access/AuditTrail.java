package io.kvasir.router.access;

import io.kvasir.access.audit.AuditEvent;
import io.kvasir.access.audit.AuditLog;
import io.kvasir.access.policy.Account;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.routing.Guard;
import io.kvasir.routing.request.BatchWrite;
import io.kvasir.routing.request.BatchWriteReply;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The audit events of one request. A denial is logged at once, and a grant when its outcome is
/// known.
final class AuditTrail {
    private record Grant(Permission permission, Account account) {}

    private final AuditLog log;
    private final Origin origin;
    private final String user;
    private final String accessKeyId;

    // Null while empty, as they are for nearly all requests.
    private @Nullable List<Grant> grants;
    private @Nullable List<AuditTrail> parts;

    private volatile Supplier<Map<String, ?>> parameters = Map::of;

    /// The permission of a statement that is not yet granted or denied. It is kept so that the
    /// statement is audited even if it fails before that decision.
    private volatile @Nullable Grant undecided;

    AuditTrail(AuditLog log, Origin origin, String user, String accessKeyId) {
        this.log = log;
        this.origin = origin;
        this.user = user;
        this.accessKeyId = accessKeyId;
    }

    /// Returns the trail of a part of the request. If it has not ended by the time this trail ends,
    /// it ends then.
    synchronized AuditTrail part() {
        AuditTrail part = new AuditTrail(log, origin, user, accessKeyId);
        parts = parts == null ? new ArrayList<>() : parts;
        parts.add(part);
        return part;
    }

    void parameters(Supplier<Map<String, ?>> ofRequest) {
        parameters = ofRequest;
    }

    void attempted(Permission permission, Account account) {
        undecided = new Grant(permission, account);
    }

    void granted(Permission permission, Account account) {
        undecided = null;
        if (log.records(permission.auditKind())) {
            add(new Grant(permission, account));
        }
    }

    private synchronized void add(Grant grant) {
        grants = grants == null ? new ArrayList<>() : grants;
        grants.add(grant);
    }

    private synchronized List<Grant> takeGrants() {
        List<Grant> taken = grants == null ? Collections.emptyList() : grants;
        grants = null;
        return taken;
    }

    private synchronized List<AuditTrail> takeParts() {
        List<AuditTrail> taken = parts == null ? Collections.emptyList() : parts;
        parts = null;
        return taken;
    }

    void denied(Permission permission, Account account) {
        undecided = null;
        write(
                AuditEvent.Kind.DENIAL,
                new Grant(permission, account),
                ErrorCode.PERMISSION_DENIED.name(),
                permission.partitionKeys());
    }

    void end(String outcome) {
        @Nullable Grant failedEarly = undecided;
        if (failedEarly != null) {
            granted(failedEarly.permission, failedEarly.account);
        }
        for (Grant each : takeGrants()) {
            write(each.permission.auditKind(), each, outcome, each.permission.partitionKeys());
        }
        for (AuditTrail each : takeParts()) {
            each.end(outcome);
        }
    }

    /// Logs a line for each table and outcome. A table's grant has its keys in the batch's order.
    void end(BatchWrite batch, BatchWriteReply reply) {
        List<String> outcomes =
                new ArrayList<>(Collections.nCopies(batch.entries().size(), Guard.DONE));
        reply.unprocessed()
                .forEach(failed -> outcomes.set(failed.index(), failed.failure().code().name()));
        for (Grant grant : takeGrants()) {
            Iterator<String> keys = grant.permission.partitionKeys().iterator();
            Map<String, List<String>> keysByOutcome = new LinkedHashMap<>();
            for (int i = 0; i < outcomes.size(); i++) {
                if (grant.permission
                        .resource()
                        .table()
                        .equals(Optional.of(batch.entries().get(i).table()))) {
                    List<String> ofOutcome =
                            keysByOutcome.computeIfAbsent(outcomes.get(i), _ -> new ArrayList<>());
                    if (keys.hasNext()) {
                        ofOutcome.add(keys.next());
                    }
                }
            }
            keysByOutcome.forEach((outcome, ofOutcome) ->
                    write(AuditEvent.Kind.WRITE, grant, outcome, ofOutcome));
        }
    }

    private void write(AuditEvent.Kind kind, Grant grant, String outcome, List<String> keys) {
        log.record(
                new AuditEvent(
                        kind,
                        user,
                        accessKeyId,
                        origin.peer().address(),
                        origin.api(),
                        grant.permission.action(),
                        grant.permission.resource().arn(grant.account),
                        outcome,
                        keys,
                        kind == AuditEvent.Kind.ADMINISTRATION ? parameters.get() : Map.of()));
    }
}
