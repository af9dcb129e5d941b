package io.kvasir.router.dynamodb.operation.resource;

import io.kvasir.access.policy.ConditionKey;
import io.kvasir.model.table.ChangeStream;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.router.access.Permission;
import io.kvasir.router.access.RequestGuard;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.router.dynamodb.json.JsonReply;
import io.kvasir.router.dynamodb.json.Structure;
import io.kvasir.router.dynamodb.operation.AccessRule;
import io.kvasir.router.dynamodb.operation.ApiOperation;
import io.kvasir.router.dynamodb.operation.Call;
import io.kvasir.router.dynamodb.operation.Core;
import io.kvasir.router.dynamodb.operation.CustomerKey;
import io.kvasir.router.dynamodb.operation.Forwarding;
import io.kvasir.router.dynamodb.operation.TableArn;
import io.kvasir.router.dynamodb.shape.Shape;
import io.kvasir.router.dynamodb.shape.Shapes;
import io.kvasir.router.dynamodb.validation.ConstraintCheck;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.regex.Pattern;

/// The operations that add, remove and list the tags of a table or stream.
public record TagOperations(Core core, TableArn here) {
    private static final Pattern ALLOWED = Pattern.compile("[\\p{L}\\p{Z}\\p{N}_.:/=+\\-@]*");
    private static final Shape.Structure TAG =
            Shape.structure("TagResourceInput")
                    .require("ResourceArn", Shapes.RESOURCE_ARN)
                    .require("Tags", Shapes.TAGS);
    private static final Shape.Structure UNTAG =
            Shape.structure("UntagResourceInput")
                    .require("ResourceArn", Shapes.RESOURCE_ARN)
                    .require("TagKeys", Shape.listOf(Shapes.TAG_KEY));
    private static final Shape.Structure LIST =
            Shape.structure("ListTagsOfResourceInput")
                    .require("ResourceArn", Shapes.RESOURCE_ARN)
                    .with("NextToken", Shape.text());

    public List<ApiOperation> all() {
        return List.of(
                operation(TAG, TagOperations::authorizeTag, this::tag)
                        .forwardedAs(_ -> Forwarding.WRITE),
                operation(UNTAG, TagOperations::authorizeUntag, this::untag)
                        .forwardedAs(_ -> Forwarding.WRITE),
                operation(LIST, AccessRule.on(ResourceArn::resource), this::list)
                        .forwardedAs(_ -> Forwarding.READ));
    }

    private ApiOperation operation(
            Shape.Structure input, AccessRule rule, ApiOperation.Handler<byte[]> handler) {
        ApiOperation operation = ApiOperation.blocking(input, rule, handler);
        return operation.withConstraints(request -> {
            String arn = ResourceArn.requireArn(request, operation.name(), here);
            ConstraintCheck.check(request);
            ResourceArn.requireTable(arn);
        });
    }

    private static void authorizeTag(String action, Structure request, RequestGuard guard) {
        guard.require(
                Permission.dynamoDb(action, ResourceArn.resource(request))
                        .withRequestTags(uncheckedTags(request)));
    }

    private static void authorizeUntag(String action, Structure request, RequestGuard guard) {
        guard.require(
                Permission.dynamoDb(action, ResourceArn.resource(request))
                        .with(ConditionKey.TAG_KEYS, request.texts("TagKeys")));
    }

    private byte[] tag(Structure request, Call call) {
        String arn = request.text("ResourceArn", "");
        SequencedMap<String, String> tags = tags(request);
        if (tags.isEmpty()) {
            throw DynamoDbException.validation("Atleast one Tag needs to be provided as Input.");
        }
        try {
            ResourceArn.changeTags(core, call, arn, tags, List.of());
        } catch (DynamoDbException e) {
            throw ResourceArn.withNotFoundMessage(e, ResourceArn.notFound(arn));
        }
        return JsonReply.object(reply -> {});
    }

    private byte[] untag(Structure request, Call call) {
        String arn = request.text("ResourceArn", "");
        List<String> keys = request.texts("TagKeys");
        if (keys.isEmpty()) {
            throw DynamoDbException.validation(
                    "Atleast one Tag Key needs to be provided as Input.");
        }
        try {
            ResourceArn.changeTags(core, call, arn, new LinkedHashMap<>(), keys);
        } catch (DynamoDbException e) {
            throw ResourceArn.withNotFoundMessage(e, "Requested resource not found");
        }
        return JsonReply.object(reply -> {});
    }

    private byte[] list(Structure request, Call call) {
        String arn = request.text("ResourceArn", "");
        Table table = described(call, ResourceArn.requireTable(arn), arn);
        var tags =
                ResourceArn.stream(arn, table)
                        .map(ChangeStream::tags)
                        .orElse(table.settings().tags());
        return JsonReply.object(reply -> {
            reply.startList("Tags");
            for (var tag : tags.sequencedEntrySet()) {
                if (tag.getKey().equals(CustomerKey.TAG)) {
                    continue;
                }
                reply.startObject();
                reply.text("Key", tag.getKey());
                reply.text("Value", tag.getValue());
                reply.endObject();
            }
            reply.endList();
        });
    }

    private Table described(Call call, TableName name, String arn) {
        try {
            return core.described(call, name);
        } catch (DynamoDbException e) {
            throw ResourceArn.withNotFoundMessage(e, ResourceArn.notFound(arn));
        }
    }

    /// Returns the request's tags for authorization, which precedes their validation.
    public static Map<String, String> uncheckedTags(Structure request) {
        Map<String, String> tags = new LinkedHashMap<>();
        request.structures("Tags")
                .forEach(tag -> tags.put(tag.text("Key", ""), tag.text("Value", "")));
        return tags;
    }

    /// @throws DynamoDbException ValidationException if a tag has an invalid character or a key is
    ///   repeated
    public static SequencedMap<String, String> tags(Structure request) {
        SequencedMap<String, String> tags = new LinkedHashMap<>();
        for (Structure tag : request.structures("Tags")) {
            String key = allowed(tag, "Key");
            if (tags.put(key, allowed(tag, "Value")) != null) {
                throw DynamoDbException.validation(
                        "Duplicate Tag Keys provided as input: Duplicate Tag Key found " + key);
            }
        }
        return tags;
    }

    private static String allowed(Structure tag, String part) {
        String text = tag.text(part, "");
        if (!ALLOWED.matcher(text).matches()) {
            throw DynamoDbException.validation(
                    "One or more parameter values were invalid: Tag "
                            + part
                            + " can only contain letters, numbers, spaces and _ . : / = + - @:"
                            + " '"
                            + text
                            + "'");
        }
        return text;
    }
}
