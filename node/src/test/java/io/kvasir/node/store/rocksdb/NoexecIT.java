package io.kvasir.node.store.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.channel.epoll.Epoll;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Tests a process whose temporary directory is mounted `noexec`, in a private mount namespace.
@EnabledOnOs(OS.LINUX)
class NoexecIT {
    static final class Loading {
        private Loading() {}

        public static void main(String[] arguments) {
            NativeLibrary.load();
            Epoll.ensureAvailability();
        }
    }

    @Test
    void loadsNativeLibrariesFromAnotherDirectory(@TempDir Path directory) throws Exception {
        assumeTrue(new ProcessBuilder("sh", "-c", "unshare --mount true").start().waitFor() == 0);
        Path temporary = Files.createDirectory(directory.resolve("tmp"));
        Path cache = directory.resolve("cache");
        Path log = directory.resolve("log");
        ProcessBuilder builder =
                new ProcessBuilder(
                                "unshare",
                                "--mount",
                                "sh",
                                "-c",
                                "mount -t tmpfs -o noexec tmpfs \"$0\" && exec \"$@\"",
                                temporary.toString(),
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "--enable-native-access=ALL-UNNAMED",
                                "-Djava.io.tmpdir=" + temporary,
                                "-cp",
                                System.getProperty("java.class.path"),
                                Loading.class.getName())
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile());
        builder.environment().put("KVASIR_CACHE", cache.toString());
        Process process = builder.start();
        try {
            assertThat(process.waitFor(1, TimeUnit.MINUTES)).as(Files.readString(log)).isTrue();
            assertThat(process.exitValue()).as(Files.readString(log)).isZero();
            assertThat(cache).isEmptyDirectory();
        } finally {
            process.destroyForcibly().waitFor();
        }
    }
}
