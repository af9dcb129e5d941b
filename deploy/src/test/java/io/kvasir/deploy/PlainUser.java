package io.kvasir.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// An unprivileged user who installed Kvasir: `nobody` if the tests run as root, otherwise the
/// current user. It inherits no environment variables.
///
/// @param home the working directory of its commands
record PlainUser(Path home) {
    /// The user id of `nobody` on Linux.
    private static final String NOBODY = "65534";

    private static final String ROOT = "root";

    /// @param directory a directory, which is made accessible to all users
    static PlainUser in(Path directory) throws IOException {
        open(directory);
        Path home = Files.createDirectory(directory.resolve("home"));
        Files.setPosixFilePermissions(home, PosixFilePermissions.fromString("rwxrwxrwx"));
        return new PlainUser(home);
    }

    /// Grants access to all users.
    static void open(Path directory) throws IOException {
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    ProcessBuilder command(Map<String, String> environment, List<String> words) {
        List<String> command = new ArrayList<>();
        if (ROOT.equals(System.getProperty("user.name"))) {
            command.addAll(
                    List.of(
                            "setpriv",
                            "--reuid=" + NOBODY,
                            "--regid=" + NOBODY,
                            "--clear-groups",
                            "--"));
        }
        command.addAll(words);
        ProcessBuilder builder = new ProcessBuilder(command).directory(home.toFile());
        builder.redirectErrorStream(true).environment().clear();
        builder.environment()
                .putAll(
                        Map.of(
                                "HOME",
                                home.toString(),
                                "PATH",
                                "/usr/bin:/bin",
                                // The processes that it starts are short-lived.
                                "KVASIR_REHEARSAL",
                                "off",
                                "KVASIR_JAVA_OPTS",
                                "-XX:TieredStopAtLevel=1"));
        builder.environment().putAll(environment);
        return builder;
    }

    /// @return the command's output, after it has succeeded
    String run(Map<String, String> environment, String... words) throws Exception {
        return output(command(environment, List.of(words)));
    }

    /// @return the command's output, after it has succeeded
    static String output(ProcessBuilder command) throws Exception {
        Process process = command.redirectErrorStream(true).start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }
}
