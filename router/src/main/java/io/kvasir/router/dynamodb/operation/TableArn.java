package io.kvasir.router.dynamodb.operation;

import io.kvasir.model.table.ChangeStream;
import io.kvasir.router.access.Resource;

/// A factory for the ARNs of tables and streams.
///
/// @param region the region that clients are configured with
/// @param account twelve digits
public record TableArn(String region, String account) {
    /// The default, with the example account of AWS's documentation.
    public static final TableArn DEFAULT = new TableArn("us-east-1", "123456789012");

    public String of(String table) {
        return "arn:aws:dynamodb:" + region + ":" + account + ":table/" + table;
    }

    /// A stream ARN consists of the table ARN and the stream's creation time.
    public String of(String table, ChangeStream stream) {
        return of(table) + "/stream/" + Resource.label(stream);
    }

    public String ofBackup(String table, String id) {
        return of(table) + "/backup/" + id;
    }
}
