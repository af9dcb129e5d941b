package io.kvasir.replication.age;

import io.kvasir.files.DurableFiles;
import io.kvasir.model.partition.ReplicaId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/// The files of an [AgeLedger] in a replication server's directory: `ages`, which ends with a
/// checksum, and the verdict `reverted`, which counts by its existence. `ages.former` is the first
/// of these as the disk's previous storage id has left it.
public record AgeFiles(Path directory) {
    private static final String HEADER = "kvasir-ages 1";

    /// What is stored of one peer. [AgeLedger] explains the components.
    record Row(ReplicaId peer, long age, long seen, boolean isMisleading, String address) {}

    /// @param floor the age toward a peer without a row
    /// @param requiresReports see [AgeLedger#requireReports]
    record Content(ReplicaId owner, long floor, boolean requiresReports, List<Row> rows) {}

    /// Whether a peer has proved that this disk went back in time.
    public boolean isReverted() {
        return Files.exists(verdict());
    }

    /// Retires the ages, and deletes the verdict. Call it only once the disk has a new storage id,
    /// which no peer has seen yet.
    public void reset() throws IOException {
        if (Files.exists(ages())) {
            DurableFiles.rename(ages(), former());
        }
        Files.deleteIfExists(verdict());
        DurableFiles.syncDirectory(directory);
    }

    void storeVerdict(String reason) throws IOException {
        DurableFiles.replace(verdict(), StandardCharsets.UTF_8.encode(reason + "\n"));
    }

    /// @return empty if the file is corrupt
    Optional<Content> read(ReplicaId self) throws IOException {
        return Files.exists(ages())
                ? parse(ages())
                : Optional.of(new Content(self, 0, false, List.of()));
    }

    Optional<Content> readFormer() throws IOException {
        return Files.exists(former()) ? parse(former()) : Optional.empty();
    }

    private static Optional<Content> parse(Path file) throws IOException {
        String text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        String body = text.substring(0, text.lastIndexOf('\n') + 1);
        if (!body.startsWith(HEADER) || !text.equals(sealed(body))) {
            return Optional.empty();
        }
        List<String> lines = body.lines().toList();
        return Optional.of(
                new Content(
                        ReplicaId.parse(lines.get(1)),
                        Long.parseLong(lines.get(2)),
                        Boolean.parseBoolean(lines.get(3)),
                        lines.stream().skip(4).map(AgeFiles::row).toList()));
    }

    private static Row row(String line) {
        String[] words = line.split(" ", 5);
        return new Row(
                ReplicaId.parse(words[0]),
                Long.parseLong(words[1]),
                Long.parseLong(words[2]),
                Boolean.parseBoolean(words[3]),
                words[4]);
    }

    void write(Content content) throws IOException {
        StringBuilder body =
                new StringBuilder(HEADER + "\n" + content.owner() + "\n" + content.floor() + "\n");
        body.append(content.requiresReports() + "\n");
        for (Row each : content.rows()) {
            body.append(each.peer() + " " + each.age() + " " + each.seen() + " ")
                    .append(each.isMisleading() + " " + each.address() + "\n");
        }
        DurableFiles.replace(ages(), StandardCharsets.UTF_8.encode(sealed(body.toString())));
    }

    private static String sealed(String body) {
        CRC32C checksum = new CRC32C();
        checksum.update(body.getBytes(StandardCharsets.UTF_8));
        return body + checksum.getValue();
    }

    private Path ages() {
        return directory.resolve("ages");
    }

    private Path former() {
        return directory.resolve("ages.former");
    }

    private Path verdict() {
        return directory.resolve("reverted");
    }
}
