package io.kvasir.control.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.net.InetAddresses;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.proto.Errors;
import io.kvasir.proto.internal.v1.ConsoleCall;
import io.kvasir.proto.v1.BackupsGrpc;
import io.kvasir.proto.v1.BulkOperationsGrpc;
import io.kvasir.proto.v1.DataGrpc;
import io.kvasir.proto.v1.GroupsGrpc;
import io.kvasir.proto.v1.LoadGrpc;
import io.kvasir.proto.v1.RegionsGrpc;
import io.kvasir.proto.v1.TablesGrpc;
import io.kvasir.runtime.http.Page;
import io.kvasir.runtime.json.Json;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The gRPC methods that the console's page may call through a router, as JSON.
final class DataCalls {
    /// These change nothing and return no keys or items.
    private static final List<MethodDescriptor<?, ?>> STATUS =
            List.of(
                    GroupsGrpc.getListGroupsMethod(),
                    BackupsGrpc.getListBackupsMethod(),
                    BackupsGrpc.getDescribeScheduleMethod(),
                    BackupsGrpc.getDescribeRecoveryMethod(),
                    BackupsGrpc.getListRecoverableTablesMethod(),
                    BackupsGrpc.getDescribeRestoreMethod(),
                    BulkOperationsGrpc.getListBulkOperationsMethod(),
                    RegionsGrpc.getListReplicasMethod());

    private static final List<MethodDescriptor<?, ?>> DATA =
            List.of(
                    DataGrpc.getGetItemMethod(),
                    DataGrpc.getQueryMethod(),
                    DataGrpc.getScanMethod(),
                    DataGrpc.getPutItemMethod(),
                    DataGrpc.getUpdateItemMethod(),
                    DataGrpc.getDeleteItemMethod(),
                    DataGrpc.getExecuteStatementMethod(),
                    TablesGrpc.getCreateTableMethod(),
                    TablesGrpc.getListHotKeysMethod(),
                    LoadGrpc.getDescribeLoadMethod(),
                    BackupsGrpc.getCreateBackupMethod(),
                    BackupsGrpc.getRestoreTableMethod());

    private static final List<MethodDescriptor<?, ?>> TABLE_CHANGES =
            List.of(TablesGrpc.getUpdateTableMethod(), TablesGrpc.getDeleteTableMethod());

    private DataCalls() {}

    /// Makes the call through a router. If the router returns an error, the HTTP status is still
    /// 200 and the error is in the body, because the page shows it as the call's result.
    static ApiResponse call(
            String name,
            Page.Request request,
            DataAccess access,
            boolean changesTables,
            RouterLinks routers,
            TableFilter filter) {
        if (!DataAccess.isSameOrigin(request)) {
            return ApiResponse.failed(403, "only the console's own page may make this request");
        }
        Optional<MethodDescriptor<?, ?>> method =
                Stream.of(STATUS, DATA, TABLE_CHANGES)
                        .flatMap(List::stream)
                        .filter(each -> name.equals(each.getBareMethodName()))
                        .findFirst();
        if (method.isEmpty()) {
            return ApiResponse.failed(404, "there is no method '" + name + "'");
        }
        Optional<String> denial =
                TABLE_CHANGES.contains(method.get())
                        ? access.tableDenial(request, changesTables)
                        : access.denial(request);
        if (denial.isPresent() && !STATUS.contains(method.get())) {
            return ApiResponse.failed(403, denial.get());
        }
        try {
            Message input =
                    ProtoJson.parse(
                            new String(request.body().orElseThrow().array(), UTF_8),
                            (Message) method.get().parseRequest(InputStream.nullInputStream()));
            ByteString output =
                    routers.call(
                            ConsoleCall.newBuilder()
                                    .setMethod(method.get().getFullMethodName())
                                    .setRequest(input.toByteString())
                                    .setAccessKeyId(
                                            request.login().map(Page.Login::accessKeyId).orElse(""))
                                    .setSessionToken(
                                            request.login()
                                                    .map(Page.Login::sessionToken)
                                                    .orElse(""))
                                    .setPeer(InetAddresses.toAddrString(request.peer()))
                                    .setSecure(request.secure()));
            Message response = (Message) method.get().parseResponse(output.newInput());
            String shown = ProtoJson.print(new Redactor(filter).response(response));
            return new ApiResponse(200, Bytes.utf8("{\"response\":" + shown + "}"));
        } catch (RequestFailedException | InvalidArgumentException e) {
            RequestFailure failure = Errors.of(e);
            Json error =
                    Json.object()
                            .put("error", failure.message())
                            .put("code", failure.code())
                            .put("unknown", failure.code().effect() == ErrorCode.Effect.UNKNOWN);
            return new ApiResponse(200, error.bytes());
        }
    }
}
