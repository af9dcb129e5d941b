package io.kvasir.router.dynamodb.operation.table;

import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableChange;
import io.kvasir.model.table.TableClass;
import io.kvasir.router.dynamodb.json.JsonReply;
import io.kvasir.router.dynamodb.json.Structure;
import io.kvasir.router.dynamodb.operation.CustomerKey;
import io.kvasir.router.dynamodb.operation.TableArn;
import io.kvasir.router.dynamodb.shape.Shape;
import io.kvasir.router.dynamodb.shape.Shapes;
import java.io.IOException;
import java.util.List;
import java.util.Objects;

/// A table setting as a request member. `CreateTable`, `UpdateTable` and table descriptions all use
/// the list [#ALL]. To support a new setting in this endpoint, add it to that list.
record TableSettingMember(String name, Shape shape, Reader reader, Writer writer) {
    /// Copies the member, which is present, into a change.
    interface Reader {
        void read(Structure request, String name, TableChange.Builder change);
    }

    /// Adds the setting to a table description.
    interface Writer {
        void write(Table table, TableArn arn, JsonReply reply) throws IOException;
    }

    private static final List<TableSettingMember> ALL =
            List.of(
                    new TableSettingMember(
                            "DeletionProtectionEnabled",
                            Shape.flag(),
                            (request, name, change) ->
                                    change.deletionProtection(request.flag(name)),
                            (table, _, reply) ->
                                    reply.flag(
                                            "DeletionProtectionEnabled",
                                            table.settings().deletionProtection())),
                    new TableSettingMember(
                            "SSESpecification",
                            Shapes.SSE_SPECIFICATION,
                            (request, name, change) -> {
                                change.serverSideEncryption(
                                        Objects.requireNonNull(request.structure(name))
                                                .flag("Enabled"));
                                CustomerKey.store(request, change);
                            },
                            TableSettingMember::writeEncryption),
                    new TableSettingMember(
                            "TableClass",
                            Shapes.TABLE_CLASS,
                            (request, name, change) ->
                                    change.tableClass(TableClass.valueOf(request.text(name, ""))),
                            (table, _, reply) -> writeTableClass(table, reply)));

    /// The input shape with a member for each setting.
    static Shape.Structure addedTo(Shape.Structure input) {
        Shape.Structure extended = input;
        for (TableSettingMember member : ALL) {
            extended = extended.with(member.name, member.shape);
        }
        return extended;
    }

    static boolean isAnyIn(Structure request) {
        return ALL.stream().anyMatch(member -> request.has(member.name));
    }

    /// A change of the settings that the request names.
    static TableChange.Builder readAll(Structure request) {
        TableChange.Builder change = TableChange.builder();
        for (TableSettingMember member : ALL) {
            if (request.has(member.name)) {
                member.reader.read(request, member.name, change);
            }
        }
        return change;
    }

    static void writeAll(Table table, TableArn arn, JsonReply reply) throws IOException {
        for (TableSettingMember member : ALL) {
            member.writer.write(table, arn, reply);
        }
    }

    static void writeEncryption(Table table, TableArn arn, JsonReply reply) throws IOException {
        if (table.settings().serverSideEncryption()) {
            reply.startObject("SSEDescription");
            reply.text("Status", "ENABLED");
            reply.text("SSEType", "KMS");
            reply.text("KMSMasterKeyArn", CustomerKey.arn(table, arn));
            reply.endObject();
        }
    }

    private static void writeTableClass(Table table, JsonReply reply) throws IOException {
        TableClass tableClass = table.settings().tableClass();
        if (tableClass != TableClass.STANDARD || table.history().tableClassAt().isPresent()) {
            reply.startObject("TableClassSummary");
            reply.text("TableClass", tableClass.name());
            reply.time("LastUpdateDateTime", table.history().tableClassAt());
            reply.endObject();
        }
    }
}
