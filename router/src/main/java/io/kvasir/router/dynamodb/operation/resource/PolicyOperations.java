package io.kvasir.router.dynamodb.operation.resource;

import io.kvasir.access.policy.Policy;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.table.ChangeStream;
import io.kvasir.model.table.ResourcePolicy;
import io.kvasir.model.table.ResourcePolicyChange;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableChange;
import io.kvasir.proto.Errors;
import io.kvasir.router.access.DenyReview;
import io.kvasir.router.access.Permission;
import io.kvasir.router.access.RequestGuard;
import io.kvasir.router.access.Resource;
import io.kvasir.router.access.ResourcePolicyCheck;
import io.kvasir.router.dynamodb.error.DynamoDbErrorType;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.router.dynamodb.json.JsonReply;
import io.kvasir.router.dynamodb.json.Structure;
import io.kvasir.router.dynamodb.operation.AccessRule;
import io.kvasir.router.dynamodb.operation.ApiOperation;
import io.kvasir.router.dynamodb.operation.Call;
import io.kvasir.router.dynamodb.operation.Core;
import io.kvasir.router.dynamodb.operation.Emulation;
import io.kvasir.router.dynamodb.operation.TableArn;
import io.kvasir.router.dynamodb.shape.Shape;
import io.kvasir.router.dynamodb.shape.Shapes;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ThreadLocalRandom;

/// The operations that put, get and delete the resource policy of a table or stream.
public record PolicyOperations(Core core, TableArn here) {
    private static final Shape REVISION =
            Shape.text().lengths(1, ResourcePolicy.REVISION_CHARS_MAX);
    private static final Shape.Structure PUT =
            input("PutResourcePolicyInput")
                    .require("Policy", Shape.text())
                    .with("ExpectedRevisionId", REVISION)
                    .with("ConfirmRemoveSelfResourceAccess", Shape.flag());
    private static final Shape.Structure GET = input("GetResourcePolicyInput");
    private static final Shape.Structure DELETE =
            input("DeleteResourcePolicyInput").with("ExpectedRevisionId", REVISION);

    private static Shape.Structure input(String name) {
        return Shape.structure(name).require("ResourceArn", Shapes.RESOURCE_ARN);
    }

    public List<ApiOperation> all() {
        return List.of(
                ApiOperation.blocking(PUT, PolicyOperations::authorizePut, this::put),
                ApiOperation.blocking(GET, AccessRule.on(ResourceArn::resource), this::get),
                ApiOperation.blocking(DELETE, AccessRule.on(ResourceArn::resource), this::delete));
    }

    private static void authorizePut(String action, Structure request, RequestGuard guard) {
        Permission permission = Permission.dynamoDb(action, ResourceArn.resource(request));
        guard.require(permission);
        if (!request.flag("ConfirmRemoveSelfResourceAccess")) {
            guard.requireUnder(Policy.parseResource(request.text("Policy", "")), permission);
        }
    }

    /// @throws DynamoDbException ValidationException if the document is invalid or unsupported
    public static ResourcePolicy newRevision(
            String document, boolean isOfStream, Emulation emulation) {
        try {
            ResourcePolicy policy =
                    new ResourcePolicy(
                            document,
                            Long.toString(ThreadLocalRandom.current().nextLong(Long.MAX_VALUE)));
            var _ =
                    Policy.parseResource(
                            emulation.isLenient()
                                    ? ResourcePolicyCheck.withoutConditions(document)
                                    : document);
            ResourcePolicyCheck.requireValidActions(document, isOfStream);
            return policy;
        } catch (InvalidArgumentException e) {
            throw DynamoDbException.validation(String.valueOf(e.getMessage()));
        }
    }

    /// @param table the resource's, unless it is new
    /// @throws DynamoDbException ValidationException if the router would ignore the policy or a
    ///   Deny
    public static void requireEnforced(
            Core core, Call call, Resource resource, Optional<Table> table, ResourcePolicy policy) {
        try {
            ResourcePolicyCheck.requireEnforced(
                    DenyReview.of(call.guard()),
                    core.emulation().storesPolicies(),
                    resource,
                    table,
                    policy.document());
        } catch (InvalidArgumentException e) {
            throw DynamoDbException.validation(String.valueOf(e.getMessage()));
        }
    }

    private byte[] put(Structure request, Call call) {
        String arn = ResourceArn.requireArn(request, call.operation(), here);
        ResourcePolicy policy =
                newRevision(
                        request.text("Policy", ""),
                        ResourceArn.streamLabel(arn).isPresent(),
                        core.emulation());
        Table table = table(arn, call);
        requireEnforced(core, call, ResourceArn.resource(request), Optional.of(table), policy);
        return revision(policy(arn, change(request, call, table, Optional.of(policy))));
    }

    private byte[] get(Structure request, Call call) {
        String arn = ResourceArn.requireArn(request, call.operation(), here);
        ResourcePolicy policy = policy(arn, table(arn, call)).orElseThrow(() -> notFound(arn));
        return JsonReply.object(reply -> {
            reply.text("Policy", policy.document());
            reply.text("RevisionId", policy.revision());
        });
    }

    private byte[] delete(Structure request, Call call) {
        String arn = ResourceArn.requireArn(request, call.operation(), here);
        Table table = table(arn, call);
        change(request, call, table, Optional.empty());
        return revision(policy(arn, table));
    }

    private Table table(String arn, Call call) {
        return core.described(call, ResourceArn.requireTable(arn));
    }

    private Table change(
            Structure request, Call call, Table table, Optional<ResourcePolicy> policy) {
        String arn = request.text("ResourceArn", "");
        OptionalInt stream =
                ResourceArn.stream(arn, table).stream().mapToInt(ChangeStream::number).findFirst();
        Optional<String> expected = Optional.ofNullable(request.text("ExpectedRevisionId"));
        TableChange change =
                TableChange.builder()
                        .resourcePolicy(new ResourcePolicyChange(stream, policy, expected))
                        .build();
        return core.awaitTable(
                call,
                table.name(),
                by ->
                        core.tables()
                                .update(table.name(), change, by)
                                .exceptionally(thrown -> {
                                    throw failure(thrown, arn, expected, table);
                                }));
    }

    /// DynamoDB reports an unexpected revision as a missing policy.
    private static RuntimeException failure(
            Throwable thrown, String arn, Optional<String> expected, Table table) {
        RequestFailure failure = Errors.of(Errors.cause(thrown));
        if (failure.code() != ErrorCode.PRECONDITION_FAILED || expected.isEmpty()) {
            return failure.toException();
        }
        Optional<String> present = policy(arn, table).map(ResourcePolicy::revision);
        String target =
                (ResourceArn.streamLabel(arn).isPresent() ? "stream of table " : "table ")
                        + table.name();
        if (present.isPresent() && expected.get().equals(ResourcePolicy.NO_POLICY)) {
            return notFound(
                    "Requested policy update expecting none to be present for %s, but a policy exists with revision id %s."
                            .formatted(target, present.get()));
        }
        String found;
        if (present.orElse(ResourcePolicy.NO_POLICY).equals(expected.get())) {
            found = "the policy of " + target + " was changed concurrently";
        } else if (present.isPresent()) {
            found =
                    "the policy associated to target "
                            + target
                            + " has revision id "
                            + present.get();
        } else {
            found = target + " has no associated policy";
        }
        return notFound(
                "Requested update for policy with revision id "
                        + expected.get()
                        + ", but "
                        + found
                        + ".");
    }

    private static Optional<ResourcePolicy> policy(String arn, Table table) {
        return ResourceArn.stream(arn, table)
                .map(ChangeStream::resourcePolicy)
                .orElse(table.settings().resourcePolicy());
    }

    private static byte[] revision(Optional<ResourcePolicy> policy) {
        return JsonReply.object(reply -> {
            if (policy.isPresent()) {
                reply.text("RevisionId", policy.get().revision());
            }
        });
    }

    private static DynamoDbException notFound(String detail) {
        return DynamoDbException.of(
                DynamoDbErrorType.POLICY_NOT_FOUND,
                "Resource-based policy not found for the provided ResourceArn: " + detail);
    }
}
