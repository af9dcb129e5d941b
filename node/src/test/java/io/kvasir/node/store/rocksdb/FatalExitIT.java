package io.kvasir.node.store.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.runtime.lifecycle.ProcessEnd;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.FlushOptions;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.Logger;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

class FatalExitIT {
    /// A process that fails while a thread of RocksDB is in Java code, as it is in
    /// [BackgroundErrors] when a disk fails.
    static final class Failing {
        private Failing() {}

        public static void main(String[] arguments) throws RocksDBException {
            RocksDB.loadLibrary();
            Semaphore flushing = new Semaphore(0);
            Logger logger =
                    new Logger(InfoLogLevel.INFO_LEVEL) {
                        @Override
                        protected void log(InfoLogLevel level, String message) {
                            if (message.contains("flush_started")) {
                                flushing.release();
                                new Semaphore(0).acquireUninterruptibly();
                            }
                        }
                    };
            Options options = new Options().setCreateIfMissing(true).setLogger(logger);
            RocksDB db = RocksDB.open(options, arguments[0]);
            db.put(new byte[1], new byte[1]);
            db.flush(new FlushOptions().setWaitForFlush(false));
            flushing.acquireUninterruptibly();
            ProcessEnd.inDoubt("a read failed", new IOException("Input/output error"));
        }
    }

    @Test
    void doesNotWaitForTheThreadsOfRocksDb(@TempDir Path directory) throws Exception {
        Path log = directory.resolve("log");
        Process process =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "--enable-native-access=ALL-UNNAMED",
                                "-Djava.io.tmpdir=" + directory,
                                "-cp",
                                System.getProperty("java.class.path"),
                                Failing.class.getName(),
                                directory.resolve("db").toString())
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
        try {
            assertThat(process.waitFor(1, TimeUnit.MINUTES)).as(Files.readString(log)).isTrue();
            assertThat(process.exitValue())
                    .as(Files.readString(log))
                    .isEqualTo(ProcessEnd.IN_DOUBT);
        } finally {
            process.destroyForcibly().waitFor();
        }
    }
}
