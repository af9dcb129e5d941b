package io.kvasir.chaos.workload;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multisets;
import io.kvasir.chaos.workload.DynamoDbCaller.Response;
import io.kvasir.chaos.workload.DynamoDbCaller.Response.Done;
import io.kvasir.model.item.Item;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// A client that copies a table through an export and an import. Faults may delay them, but not
/// fail them.
record ExportClient(DynamoDbCaller caller, Polling polling) {
    /// Returns the item counts that the export and the import report.
    List<Long> copy(String table, Instant time, String copy) throws InterruptedException {
        String export =
                """
                {"ClientToken": "%1$s", "S3Bucket": "verify", "S3Prefix": "exports/%1$s/",
                 "TableArn": "%2$s", "ExportTime": %3$s}\
                """
                        .formatted(copy, table, BigDecimal.valueOf(time.toEpochMilli(), 3));
        String load =
                """
                {"ClientToken": "%1$s", "InputFormat": "DYNAMODB_JSON",
                 "S3BucketSource": {"S3Bucket": "verify", "S3KeyPrefix": "exports/%1$s/"},
                 "TableCreationParameters": {"TableName": "%1$s", "BillingMode": "PAY_PER_REQUEST",
                   "KeySchema": [{"AttributeName": "%2$s", "KeyType": "HASH"}],
                   "AttributeDefinitions": [{"AttributeName": "%2$s", "AttributeType": "S"}]}}\
                """
                        .formatted(copy, ItemPlace.KEY);
        Done exported = complete("Export", "ExportTableToPointInTime", export, "ExportDescription");
        Done imported = complete("Import", "ImportTable", load, "ImportTableDescription");
        return List.of(exported.number("ItemCount"), imported.number("ImportedItemCount"));
    }

    private Done complete(String kind, String operation, String request, String description)
            throws InterruptedException {
        String arn = await(operation, request, description, "StartTime").text(kind + "Arn");
        String describe = "{\"%sArn\": \"%s\"}".formatted(kind, arn);
        Done ended = await("Describe" + kind, describe, description, "EndTime");
        if (!ended.text(kind + "Status").equals("COMPLETED")) {
            throw new IllegalStateException(ended.toString());
        }
        return ended;
    }

    /// Repeats a request until its description has a member.
    private Done await(String operation, String request, String description, String member)
            throws InterruptedException {
        Response response =
                polling.await(
                        operation + " " + request.replaceAll("\\s+", " "),
                        () -> {
                            caller.changeRouter();
                            return caller.call(operation, request);
                        },
                        each -> each instanceof Done done && done.of(description).has(member));
        return ((Done) response).of(description);
    }

    /// An import would hide duplicates in the export, so the counts are compared too.
    static List<String> differences(List<Item> expected, List<Item> imported, List<Long> counts) {
        var wanted = HashMultiset.create(expected);
        var found = HashMultiset.create(imported);
        List<String> wrong = new ArrayList<>();
        Multisets.difference(wanted, found).forEach(item -> wrong.add("lacks " + item));
        Multisets.difference(found, wanted).forEach(item -> wrong.add("also has " + item));
        if (!counts.stream().allMatch(count -> count == expected.size())) {
            wrong.add("was counted as " + counts + " items instead of " + expected.size());
        }
        return wrong;
    }
}
