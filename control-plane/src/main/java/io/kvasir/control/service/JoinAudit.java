package io.kvasir.control.service;

import io.kvasir.access.audit.AuditEvent;
import io.kvasir.access.audit.AuditLog;
import io.kvasir.control.machine.Admissions;
import io.kvasir.control.machine.Fleet;
import io.kvasir.control.machine.JoinTokens;
import io.kvasir.control.machine.ListedAdmissions;
import io.kvasir.control.state.Registry;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.ErrorText;
import io.kvasir.proto.Errors;
import io.kvasir.proto.internal.v1.AdmitRequest;
import io.kvasir.proto.internal.v1.Machine;
import io.kvasir.proto.internal.v1.MemberList;
import io.kvasir.proto.internal.v1.StoredRegistry;
import io.kvasir.proto.v1.TokenCreator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The audit line of one attempt to join. Its user is the creator of the token, even if that token
/// is no longer valid, as long as the registry still has it.
record JoinAudit(AuditLog log, Registry registry, AdmitRequest request) {
    /// A join with the cluster's join secret can replace a machine, which the line names too.
    void admitted(Machine machine, MemberList after) {
        Map<String, String> result = new TreeMap<>(Map.of("machine", machine.getId()));
        if (ListedAdmissions.appliesTo(registry, request)) {
            after.getMachinesList().stream()
                    .filter(each -> !Fleet.isMember(each))
                    .filter(each ->
                            registry.machine(each.getId()).filter(Fleet::isMember).isPresent())
                    .forEach(each -> result.put("replaced", each.getId()));
        }
        write(AuditEvent.Kind.ADMINISTRATION, "done", result);
    }

    /// A failure with a valid token counts as administration, because it may have taken effect.
    void failed(RuntimeException failure) {
        ErrorCode code = Errors.of(failure).code();
        write(
                code == ErrorCode.UNAUTHENTICATED
                        ? AuditEvent.Kind.DENIAL
                        : AuditEvent.Kind.ADMINISTRATION,
                code.name(),
                Map.of());
    }

    private void write(AuditEvent.Kind kind, String outcome, Map<String, String> result) {
        Optional<StoredRegistry.Token> token = JoinTokens.find(registry, request.getSecret());
        TokenCreator creator =
                token.map(StoredRegistry.Token::getCreator)
                        .orElse(TokenCreator.getDefaultInstance());
        Map<String, String> parameters = new TreeMap<>(result);
        parameters.put("address", ErrorText.value(Admissions.agent(request.getAddress())));
        token.ifPresent(known -> parameters.put("token", JoinTokens.id(known)));
        if (ListedAdmissions.appliesTo(registry, request)) {
            parameters.put("token", "join-secret");
        }
        log.record(
                new AuditEvent(
                        kind,
                        creator.getUser(),
                        creator.getAccessKeyId(),
                        // The agent sends the text of a socket address, such as `/10.0.0.2:50000`.
                        request.getSource().replaceAll("^.*/\\[?|]?:\\d+$", ""),
                        "grpc",
                        "JoinMachine",
                        "*",
                        outcome,
                        List.of(),
                        parameters));
    }
}
