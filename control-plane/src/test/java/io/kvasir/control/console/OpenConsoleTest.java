package io.kvasir.control.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.runtime.http.Page;
import java.net.InetAddress;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OpenConsoleTest {
    @ParameterizedTest
    @CsvSource({"false, 200", "true, 403"})
    void closesBesideRoutersWithUsers(boolean routersHaveUsers, int status) {
        var console =
                new OpenConsole(
                        (_, _) -> Optional.of(Page.text(200, "tables")), () -> routersHaveUsers);
        var request =
                new Page.Request(
                        "/console",
                        Map.of(),
                        Map.of(),
                        Optional.empty(),
                        InetAddress.getLoopbackAddress(),
                        false,
                        Optional.empty());

        assertThat(console.get(request)).map(Page::status).contains(status);
    }
}
