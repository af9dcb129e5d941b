package io.kvasir.router.dynamodb.operation.scaling;

import io.kvasir.model.error.ErrorText;
import io.kvasir.model.table.AutoScaling;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.router.access.Permission;
import io.kvasir.router.access.RequestGuard;
import io.kvasir.router.access.Resource;
import io.kvasir.router.dynamodb.error.DynamoDbErrorType;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.router.dynamodb.json.JsonReply;
import io.kvasir.router.dynamodb.json.Structure;
import io.kvasir.router.dynamodb.operation.AccessRule;
import io.kvasir.router.dynamodb.operation.ApiOperation;
import io.kvasir.router.dynamodb.operation.Call;
import io.kvasir.router.dynamodb.operation.Core;
import io.kvasir.router.dynamodb.operation.TableArn;
import io.kvasir.router.dynamodb.operation.throughput.AutoScalingSettings;
import io.kvasir.routing.TableAdmin.TablePage;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The operations on scalable targets and their target tracking policies. They need the permissions
/// of the DynamoDB operations that read and change the same settings.
public record ApplicationAutoScaling(Core core, TableArn arn) {
    public static final String SERVICE = "AnyScaleFrontendService";

    /// The target utilization while a target has no policy.
    private static final int DEFAULT_PERCENT = 70;

    /// Sorts after the key of every target.
    private static final String AFTER_KEYS = "~";

    private static final int TABLES_AT_ONCE = 100;
    private static final byte[] EMPTY = JsonReply.object(_ -> {});

    public List<ApiOperation> all() {
        AccessRule change = ApplicationAutoScaling::authorizeChange;
        AccessRule describe = ApplicationAutoScaling::authorizeDescribe;
        AccessRule listTags =
                (_, _, guard) ->
                        guard.require(Permission.dynamoDb("ListTagsOfResource", Resource.ACCOUNT));
        return Stream.of(
                        ApiOperation.blocking(ScalingShapes.REGISTER, change, this::register),
                        ApiOperation.blocking(ScalingShapes.DEREGISTER, change, this::deregister),
                        ApiOperation.blocking(ScalingShapes.PUT_POLICY, change, this::putPolicy),
                        ApiOperation.blocking(
                                ScalingShapes.DELETE_POLICY, change, this::deletePolicy),
                        ApiOperation.blocking(
                                ScalingShapes.DESCRIBE_TARGETS, describe, this::targets),
                        ApiOperation.blocking(
                                ScalingShapes.DESCRIBE_POLICIES, describe, this::policies),
                        ApiOperation.blocking(
                                ScalingShapes.LIST_TAGS, listTags, (_, _) -> noTags()))
                .map(operation -> operation.inService(SERVICE))
                .toList();
    }

    private static void authorizeChange(String action, Structure request, RequestGuard guard) {
        guard.require(
                Permission.dynamoDb(
                        "UpdateTableReplicaAutoScaling",
                        Resource.of(ScalableTarget.of(request).table())));
    }

    private static void authorizeDescribe(String action, Structure request, RequestGuard guard) {
        List<Resource> resources =
                resourceIds(request).isEmpty()
                        ? List.of(Resource.TABLES)
                        : namedTables(request).stream().map(Resource::of).toList();
        resources.forEach(each ->
                guard.require(Permission.dynamoDb("DescribeTableReplicaAutoScaling", each)));
    }

    private byte[] register(Structure request, Call call) {
        @Nullable Structure state = request.structure("SuspendedState");
        require(
                state == null || ScalingShapes.SUSPENSIONS.stream().noneMatch(state::flag),
                "Suspended scaling is not yet supported");
        require(
                request.entries("Tags").isEmpty(),
                "Tags of scalable targets are not yet supported");
        ScalableTarget target = ScalableTarget.of(request);
        AutoScaling old =
                core.find(call, target.table())
                        .flatMap(target::in)
                        .orElseThrow(() ->
                                DynamoDbException.validation(
                                        "DynamoDB table or global index does not exist: "
                                                + target.resourceId()));
        require(
                old.isEnabled() || (request.has("MinCapacity") && request.has("MaxCapacity")),
                "MinCapacity and MaxCapacity are required for a new scalable target");
        AutoScaling.Policy policy = old.policy();
        Registration registered =
                store(
                        call,
                        target,
                        () ->
                                new AutoScaling(
                                        Objects.requireNonNullElse(
                                                request.whole("MinCapacity"), old.unitsMin()),
                                        Objects.requireNonNullElse(
                                                request.whole("MaxCapacity"), old.unitsMax()),
                                        old.isEnabled() ? old.targetPercent() : DEFAULT_PERCENT,
                                        new AutoScaling.Policy(
                                                policy.name(),
                                                request.text("RoleARN", policy.roleArn()),
                                                policy.disableScaleIn(),
                                                policy.scaleInCooldownSeconds(),
                                                policy.scaleOutCooldownSeconds())));
        return JsonReply.object(reply -> reply.text("ScalableTargetARN", registered.arn()));
    }

    private byte[] deregister(Structure request, Call call) {
        store(call, registered(request, call).target(), () -> AutoScaling.DISABLED);
        return EMPTY;
    }

    private byte[] putPolicy(Structure request, Call call) {
        @Nullable Structure tracking = request.structure(ScalingShapes.TRACKING);
        if (tracking == null
                || !request.text("PolicyType", "").equals(ScalingShapes.TARGET_TRACKING)
                || request.has("StepScalingPolicyConfiguration")
                || request.has("PredictiveScalingPolicyConfiguration")) {
            throw DynamoDbException.validation(
                    "PolicyType must be TargetTrackingScaling, with only a "
                            + ScalingShapes.TRACKING);
        }
        Registration present = registered(request, call);
        String wanted = present.target().metric();
        @Nullable Structure metric = tracking.structure("PredefinedMetricSpecification");
        require(
                metric != null
                        && metric.text("PredefinedMetricType", "").equals(wanted)
                        && !tracking.has("CustomizedMetricSpecification"),
                "The metric of this scalable dimension must be the predefined " + wanted);
        AutoScaling old = present.scaling();
        String name = request.text("PolicyName", "");
        require(
                !present.hasPolicy() || old.policy().name().equals(name),
                "Only one TargetTrackingScaling policy for a given metric specification is allowed.");
        Registration changed =
                store(
                        call,
                        present.target(),
                        () ->
                                AutoScalingSettings.tracking(
                                        tracking,
                                        old.unitsMin(),
                                        old.unitsMax(),
                                        name,
                                        old.policy().roleArn()));
        return JsonReply.object(reply -> {
            reply.text("PolicyARN", changed.policyArn());
            reply.startList("Alarms");
            reply.endList();
        });
    }

    private byte[] deletePolicy(Structure request, Call call) {
        Registration present = registered(request, call);
        AutoScaling old = present.scaling();
        String name = request.text("PolicyName", "");
        if (!old.policy().name().equals(name)) {
            throw notFound("No scaling policy " + ErrorText.value(name), present.target());
        }
        var none =
                new AutoScaling.Policy(
                        "",
                        old.policy().roleArn(),
                        false,
                        OptionalInt.empty(),
                        OptionalInt.empty());
        store(
                call,
                present.target(),
                () -> new AutoScaling(old.unitsMin(), old.unitsMax(), DEFAULT_PERCENT, none));
        return EMPTY;
    }

    private Registration store(Call call, ScalableTarget target, Supplier<AutoScaling> setting) {
        AutoScaling scaling = core.run(call, _ -> setting.get());
        Table table =
                core.await(
                        call,
                        by -> core.tables().update(target.table(), target.change(scaling), by));
        return new Registration(target, table, scaling, arn);
    }

    private Registration registered(Structure request, Call call) {
        ScalableTarget target = ScalableTarget.of(request);
        return core.find(call, target.table())
                .flatMap(table -> registration(target, table))
                .orElseThrow(() -> notFound("No scalable target", target));
    }

    private Optional<Registration> registration(ScalableTarget target, Table table) {
        return target.in(table)
                .filter(AutoScaling::isEnabled)
                .map(scaling -> new Registration(target, table, scaling, arn));
    }

    private byte[] targets(Structure request, Call call) {
        return page(request, matching(request, call), "ScalableTargets", each -> each::writeTarget);
    }

    private byte[] policies(Structure request, Call call) {
        List<String> names = request.texts("PolicyNames");
        Stream<Registration> found =
                matching(request, call)
                        .filter(Registration::hasPolicy)
                        .filter(each ->
                                names.isEmpty() || names.contains(each.scaling().policy().name()));
        return page(request, found, "ScalingPolicies", each -> each::writePolicy);
    }

    /// Terraform reads the tags of every target, and none can have any.
    private static byte[] noTags() {
        return JsonReply.object(reply -> {
            reply.startObject("Tags");
            reply.endObject();
        });
    }

    /// Returns the targets after `NextToken` in the order of their tokens, and reads only as many
    /// tables as the caller consumes.
    private Stream<Registration> matching(Structure request, Call call) {
        String after = request.text("NextToken", "");
        require(
                after.chars().allMatch(HexFormat::isHexDigit),
                "NextToken is not from an earlier response");
        List<String> ids = resourceIds(request);
        String dimension = request.text("ScalableDimension", "");
        Stream<Table> tables =
                ids.isEmpty()
                        ? core.current(
                                call,
                                allTables(call).stream()
                                        .filter(name ->
                                                token(name, AFTER_KEYS).compareTo(after) > 0))
                        : namedTables(request).stream()
                                .sorted()
                                .flatMap(name -> core.find(call, name).stream());
        return tables.flatMap(table ->
                        ScalableTarget.ofTable(table)
                                .flatMap(target -> registration(target, table).stream())
                                .sorted(Comparator.comparing(ApplicationAutoScaling::token)))
                .filter(each -> token(each).compareTo(after) > 0)
                .filter(each -> ids.isEmpty() || ids.contains(each.target().resourceId()))
                .filter(each -> dimension.isEmpty() || dimension.equals(each.target().dimension()));
    }

    private static byte[] page(
            Structure request,
            Stream<Registration> found,
            String member,
            Function<Registration, JsonReply.Members> form) {
        long limit =
                Objects.requireNonNullElse(
                        request.whole("MaxResults"), (long) ScalingShapes.PAGE_MAX);
        List<Registration> rest = found.limit(limit + 1).toList();
        List<Registration> page = rest.stream().limit(limit).toList();
        return JsonReply.object(reply -> {
            reply.startList(member);
            for (Registration each : page) {
                reply.startObject();
                form.apply(each).write(reply);
                reply.endObject();
            }
            reply.endList();
            if (page.size() < rest.size()) {
                reply.text("NextToken", token(page.getLast()));
            }
        });
    }

    private static String token(Registration registration) {
        return token(registration.target().table(), registration.target().key());
    }

    /// Tokens sort by table first: a space precedes every character of a name.
    private static String token(TableName table, String key) {
        return HexFormat.of().formatHex((table + " " + key).getBytes(StandardCharsets.UTF_8));
    }

    private static List<String> resourceIds(Structure request) {
        return request.has("ResourceId")
                ? List.of(request.text("ResourceId", ""))
                : request.texts("ResourceIds");
    }

    private static List<TableName> namedTables(Structure request) {
        return resourceIds(request).stream()
                .flatMap(id -> ScalableTarget.ofResource(id).stream())
                .map(ScalableTarget::table)
                .distinct()
                .toList();
    }

    private List<TableName> allTables(Call call) {
        List<TableName> names = new ArrayList<>();
        Optional<TableName> after = Optional.empty();
        do {
            TablePage page = core.list(call, after, TABLES_AT_ONCE);
            names.addAll(page.tables());
            after = page.lastEvaluatedTable();
        } while (after.isPresent());
        return names;
    }

    private static DynamoDbException notFound(String what, ScalableTarget target) {
        return DynamoDbException.of(
                DynamoDbErrorType.OBJECT_NOT_FOUND, what + " found for " + target.key());
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw DynamoDbException.validation(message);
        }
    }
}
