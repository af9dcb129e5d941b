package io.kvasir.access.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.access.audit.AuditEvent.Kind;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AuditLogTest {
    private static final Clock CLOCK = Clock.fixed(Instant.EPOCH, ZoneOffset.UTC);

    @TempDir Path directory;
    private final MeterRegistry metrics = new SimpleMeterRegistry();

    private static AuditEvent event(Kind kind, String resource) {
        return new AuditEvent(
                kind, "ann", "", "192.0.2.1", "grpc", "a", resource, "OK", List.of("abc"));
    }

    private double lost(String kind) {
        return metrics.get("kvasir.audit.lost").tag("kind", kind).counter().count();
    }

    @ParameterizedTest
    @CsvSource({"OFF, 2", "WRITES, 3", "ALL, 4"})
    void writesOneLinePerEventOfItsLevel(AuditLevel level, int lines) throws IOException {
        Path file = directory.resolve("audit");
        try (AuditLog log = AuditLog.open(level, Optional.of(file), CLOCK, metrics)) {
            Stream.of(Kind.values()).forEach(kind -> log.record(event(kind, "x\ny")));
        }
        assertThat(Files.readAllLines(file))
                .hasSize(lines)
                .contains(
                        """
                        {"time":"1970-01-01T00:00:00Z","audit":"denial","user":"ann",\
                        "sourceIp":"192.0.2.1","api":"grpc","action":"a","resource":"x\\ny",\
                        "outcome":"OK","keyHashes":["ba7816bf8f01cfea"]}\
                        """);
    }

    @Test
    void startsANewFileAfterARename() throws IOException {
        Path file = directory.resolve("audit");
        try (AuditLog log = AuditLog.open(AuditLevel.OFF, Optional.of(file), CLOCK, metrics)) {
            Files.move(file, directory.resolve("audit.1"));
            log.record(event(Kind.DENIAL, "t"));
        }
        assertThat(Files.readAllLines(file)).hasSize(1);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
    }

    @Test
    void floodOfDenialsNeitherBlocksNorDisplacesAdministration() {
        CompletableFuture<Void> disk = new CompletableFuture<>();
        try (AuditLog log = new AuditLog(AuditLevel.ALL, _ -> disk.join(), CLOCK, metrics)) {
            String resource = "t".repeat(1_000);
            for (int i = 0; i < AuditLog.QUEUED_CHARS_PER_KIND_MAX / resource.length(); i++) {
                log.record(event(Kind.DENIAL, resource));
            }
            log.record(event(Kind.ADMINISTRATION, resource));
            disk.complete(null);
        }
        assertThat(lost("denial")).isPositive();
        assertThat(lost("administration")).isZero();
    }

    @Test
    void countsEventsThatCannotBeWritten() {
        AuditLog.Sink full =
                _ -> {
                    throw new IOException("full");
                };
        try (AuditLog log = new AuditLog(AuditLevel.ALL, full, CLOCK, metrics)) {
            log.record(event(Kind.READ, "t"));
        }
        assertThat(lost("read")).isEqualTo(1);
    }

    @Test
    void shortensARequestThatWouldFillTheQueue() {
        var request = Map.of("Policy", "x".repeat(AuditLog.QUEUED_CHARS_PER_KIND_MAX));
        var event =
                new AuditEvent(
                        Kind.ADMINISTRATION,
                        "ann",
                        "",
                        "",
                        "grpc",
                        "a",
                        "t",
                        "done",
                        List.of(),
                        request);

        assertThat(event.toLine(Instant.EPOCH))
                .contains("requestExcerpt", "Policy")
                .hasSizeLessThan(5_000);
    }
}
