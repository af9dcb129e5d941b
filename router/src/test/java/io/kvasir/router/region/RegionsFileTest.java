package io.kvasir.router.region;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.proto.tls.TlsFiles;
import io.kvasir.runtime.settings.SettingsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RegionsFileTest {
    @TempDir Path directory;

    private List<RegionsFile.Entry> read(String text) throws IOException {
        return RegionsFile.read(Files.writeString(directory.resolve("regions.yaml"), text));
    }

    @Test
    void usesTlsByDefaultAndResolvesPathsBesideTheFile() throws IOException {
        assertThat(read("eu: {routers: ['a:1', '[::1]:2'], credentials: eu.key}"))
                .containsExactly(
                        new RegionsFile.Entry(
                                "eu",
                                List.of("a:1", "[::1]:2"),
                                Optional.of(TlsFiles.NONE),
                                Optional.of(directory.resolve("eu.key"))));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "EU: {routers: [a:1]} | 1 to 32 characters",
                "eu: {plaintext: true} | HOST:PORT",
                "eu: {routers: [https://a:1]} | HOST:PORT",
                "eu: {routers: [a:70000]} | HOST:PORT",
                "eu: {routers: [a:1], tls-key: k} | together",
                "eu: {routers: [a:1], plaintext: true, credentials: c} | excludes credentials",
                "eu: {routers: [a:1], credential: c} | unknown setting eu.credential"
            })
    void rejectsInvalidEntry(String text, String reason) {
        assertThatThrownBy(() -> read(text))
                .isInstanceOf(SettingsException.class)
                .hasMessageContaining(reason);
    }
}
