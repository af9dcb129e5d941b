package io.kvasir.control.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.Level;
import io.kvasir.proto.v1.Backup;
import io.kvasir.runtime.http.Page;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DataCallsTest {
    /// A call that is allowed fails only because there is no router.
    @ParameterizedTest
    @CsvSource(
            textBlock =
                    """
                    OPEN,  Scan,        host,             localhost:7490,       no router
                    OPEN,  Scan,        host,             [::1]:7490,           no router
                    OPEN,  Scan,        origin,           http://127.0.0.1:80,  no router
                    OPEN,  Scan,        host,             127.0.0.1.test:7490,  requires localhost
                    OPEN,  Scan,        host,             '',                   requires localhost
                    OPEN,  PutItem,     origin,           http://127.0.0.1:81,  own page
                    OPEN,  PutItem,     origin,           null,                 own page
                    OPEN,  PutItem,     sec-fetch-site,   same-site,            own page
                    OPEN,  PutItem,     x-kvasir-console, '',                   own page
                    OPEN,  ChangeNode,  host,             localhost,            no method
                    OFF,   Scan,        host,             localhost,            access is off
                    OFF,   ListHotKeys, host,             localhost,            access is off
                    OFF,   ListGroups,  host,             kvasir.test,          no router
                    LOGIN, Scan,        authorization,    Basic YTpi,           Log in
                    OPEN,  DeleteTable, host,             localhost,            no router
                    OPEN,  DeleteTable, host,             kvasir.test,          requires localhost
                    OPEN,  DeleteTable, sec-fetch-site,   cross-site,           own page
                    OFF,   DeleteTable, host,             localhost,            access is off
                    LOGIN, UpdateTable, host,             localhost,            Log in
                    """)
    void admitsOnlyTheConsolesOwnPage(
            DataAccess access, String method, String header, String value, String result) {
        Map<String, String> headers =
                new HashMap<>(Map.of("host", "127.0.0.1:80", "x-kvasir-console", "1"));
        headers.put(header, value);
        assertThat(call(method, headers, access, true)).contains(result);
    }

    @ParameterizedTest
    @CsvSource({
        "UpdateTable, console-table-changes",
        "DeleteTable, console-table-changes",
        "CreateTable, no router"
    })
    void dataAccessAloneChangesNoExistingTable(String method, String result) {
        Map<String, String> headers = Map.of("host", "localhost", "x-kvasir-console", "1");

        assertThat(call(method, headers, DataAccess.OPEN, false)).contains(result);
    }

    private static String call(
            String method, Map<String, String> headers, DataAccess access, boolean changesTables) {
        var request =
                new Page.Request(
                        "",
                        Map.of(),
                        headers,
                        Optional.of(Bytes.utf8("{}")),
                        InetAddress.getLoopbackAddress(),
                        false,
                        Optional.empty());
        RouterLinks routers = new RouterLinks(() -> Level.OF_BUILD);
        return new String(
                DataCalls.call(method, request, access, changesTables, routers, TableFilter.ALL)
                        .json()
                        .array(),
                UTF_8);
    }

    @Test
    void hidesPoliciesAndUsersTags() {
        Backup.Builder backup = Backup.newBuilder();
        var settings = backup.getTableBuilder().getSettingsBuilder();
        settings.getResourcePolicyBuilder().setDocument("private");
        settings.addTagsBuilder().setKey("private");
        settings.addTagsBuilder().setKey("kvasir:cache");

        assertThat(ProtoJson.print(backup.build()))
                .contains("kvasir:cache")
                .doesNotContain("private");
    }
}
