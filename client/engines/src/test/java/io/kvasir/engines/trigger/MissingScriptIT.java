package io.kvasir.engines.trigger;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MissingScriptIT {
    @TempDir private Path directory;

    @BeforeEach
    void createScripts() throws IOException {
        Files.createFile(directory.resolve("my handler.py"));
        Files.createFile(directory.resolve("app.js"));
    }

    private Optional<Path> missing(String command) {
        return MissingScript.in(command, Map.of("HOME", directory.toString()));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "python3 gone.py",
                "python3 gone",
                "/usr/bin/python3.12 -u 'gone too.py' arg",
                "sh gone.sh",
                "bash -e gone.sh",
                "A=1 exec env B=2 timeout 5 node ~/gone.js",
                "java -jar ${HOME}/gone.jar",
                "cd gone && ./run",
                "cd $HOME; jq . | ruby gone.rb > log 2>&1",
            })
    void findsAMissingScript(String command) {
        assertThat(missing(command)).get().asString().contains("gone");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "exit 1",
                "python3 \"$HOME/my handler.py\" output.py",
                "cd $HOME && node app",
                "python3 -c 'import sys; sys.exit(1)' gone.py",
                "sh -ec 'gone.sh'",
                "python3 -m gone",
                "python3 -W ignore ~/app.js",
                "java Main",
                "python3 $UNSET/gone.py",
                "python3 <input",
                "docker exec -i worker python3 gone.py",
                "cd $(dirname x) && python3 gone.py",
                "(cd ~/ && node app.js)",
            })
    void findsNothingWhereTheScriptExistsOrIsUnknown(String command) {
        assertThat(missing(command)).isEmpty();
    }
}
