package io.kvasir.formats.source;

import static io.kvasir.formats.source.InputFile.item;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.formats.source.InputFile.Read;
import io.kvasir.model.error.InvalidArgumentException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SourceBytesTest {
    private static final String LINES = "{\"Item\":{\"id\":{\"S\":\"A1\"}}}\n";

    @TempDir Path directory;

    @Test
    void allMembersOfAGzipFileAreRead() throws IOException {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        all.write(gzip(LINES));
        all.write(gzip(LINES.replace("A1", "A2")));

        Read read = InputFile.of(directory, "export.json.gz", all.toByteArray()).read();

        assertThat(read.items()).containsExactly(item("id", "A1"), item("id", "A2"));
        assertThat(read.description()).isEqualTo("JSON Lines, UTF-8, gzip");
    }

    @Test
    void measuresProgressInFileBytes() throws IOException {
        byte[] packed = gzip(LINES.repeat(1000));
        try (OpenedSource source =
                InputFile.of(directory, "export.json.gz", packed).open(InputFile.KEY)) {
            while (source.next().isPresent()) {
                assertThat(source.bytesRead()).isPositive();
            }
            assertThat(source.bytesTotal()).isEqualTo(packed.length);
            assertThat(source.bytesRead()).isEqualTo(packed.length);
        }
    }

    @Test
    void aTruncatedArchiveIsRejectedBeforeItsFirstRecord() throws IOException {
        byte[] member = gzip(LINES);
        byte[] members = concat(member, member);
        for (int length = 0; length < members.length; length++) {
            if (length != member.length) {
                assertCorrupt("a.gz", Arrays.copyOf(members, length));
            }
        }
        byte[] zip = zip("a.jsonl", LINES);
        for (int length = 0; length < zip.length; length++) {
            assertCorrupt("a.zip", Arrays.copyOf(zip, length));
        }
    }

    @Test
    void aChecksumIsVerifiedBeforeTheFirstRecord() throws IOException {
        byte[] gzip = gzip(LINES.repeat(100_000));
        gzip[gzip.length - 8] ^= 1;
        assertCorrupt("a.gz", gzip);
        assertThatThrownBy(() -> SourceBytes.open(Optional.empty(), new ByteArrayInputStream(gzip)))
                .hasMessageContaining("nothing was imported");

        byte[] zip = zip("a.jsonl", LINES);
        int directory = new String(zip, StandardCharsets.ISO_8859_1).indexOf("PK\1\2");
        zip[directory + 16] ^= 1;
        assertCorrupt("a.zip", zip);
    }

    @Test
    void onlyZerosMayFollowTheLastGzipMember() throws IOException {
        byte[] broken = gzip(LINES);
        broken[0] = 0;

        assertCorrupt("a.gz", concat(gzip(LINES), broken));
        assertThat(
                        InputFile.of(directory, "a.gz", concat(gzip(LINES), new byte[512]))
                                .read()
                                .items())
                .hasSize(1);
    }

    @Test
    void aGzipPipeTooLongToHoldIsVerifiedAtItsEnd() throws IOException {
        byte[] padded = concat(gzip(LINES), new byte[SourceBytes.PIPE_VERIFIED_BYTES_MAX]);
        padded[padded.length - 1] = 1;

        try (SourceBytes bytes =
                SourceBytes.open(Optional.empty(), new ByteArrayInputStream(padded))) {
            assertThat(bytes.isVerified()).isFalse();
            assertThatThrownBy(bytes.content()::readAllBytes).isInstanceOf(ZipException.class);
        }
    }

    @Test
    void textIsNotTakenForAnArchive() throws IOException {
        assertThat(
                        InputFile.of(directory, "a.csv", "id\n" + "x".repeat(253) + "mustard\n")
                                .read()
                                .items())
                .hasSize(1);
        assertThat(InputFile.of(directory, "a.csv", "id\nx1AY&SY\n").read().items()).hasSize(1);
        assertRejected(concat(new byte[257], "ustar  \0".getBytes(StandardCharsets.UTF_8)), "tar");
    }

    private void assertCorrupt(String name, byte[] content) {
        assertThatThrownBy(() -> InputFile.of(directory, name, content).open(InputFile.KEY).close())
                .as("%s of %d bytes", name, content.length)
                .isInstanceOf(IOException.class)
                .hasMessageContaining("truncated or corrupt");
    }

    private static byte[] concat(byte[] first, byte[] second) {
        return ByteBuffer.allocate(first.length + second.length).put(first).put(second).array();
    }

    @Test
    void theOnlyFileOfAZipArchiveIsRead() throws IOException {
        byte[] mac = zip("parts.csv", "id\nA1\n", "__MACOSX/._parts.csv", "x");

        Read read = InputFile.of(directory, "parts.zip", mac).read();

        assertThat(read.items()).containsExactly(item("id", "A1"));
    }

    @Test
    void rejectsMultiFileArchivesAndWorkbooksWithAdvice() {
        assertRejected(zip("a.csv", "id\n", "b.csv", "id\n"), "2 files", "a.csv, b.csv");
        assertRejected(zip("[Content_Types].xml", "", "xl/workbook.xml", ""), "CSV UTF-8");
        assertRejected(zip("mimetype", "", "content.xml", ""), "CSV UTF-8");
    }

    @ParameterizedTest
    @CsvSource({
        "28b52ffd00, zstd -dc",
        "fd377a585a0000, xz -dc",
        "425a68393141592653590000, bzip2 -dc",
        "d0cf11e0a1b11ae100, workbook",
        "504152311500, Parquet",
        "e00100ea00, DynamoDB JSON",
        "24696f6e5f315f30207b4974656d3a, DynamoDB JSON",
    })
    void rejectsUnsupportedFormatsWithAdvice(String first, String part) {
        assertRejected(HexFormat.of().parseHex(first), part);
    }

    @Test
    void rejectsADirectory() {
        assertThatThrownBy(() -> SourceBytes.open(Optional.of(directory)))
                .isInstanceOf(InvalidArgumentException.class)
                .hasMessageContaining("is a directory");
    }

    private void assertRejected(byte[] content, String... parts) {
        assertThatThrownBy(() -> InputFile.of(directory, "parts", content).read())
                .isInstanceOf(InvalidArgumentException.class)
                .hasMessageContainingAll(parts);
    }

    private static byte[] gzip(String text) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream packed = new GZIPOutputStream(bytes)) {
            packed.write(text.getBytes(StandardCharsets.UTF_8));
        }
        return bytes.toByteArray();
    }

    private static byte[] zip(String... namesAndContents) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipOutputStream packed = new ZipOutputStream(bytes)) {
            for (int i = 0; i < namesAndContents.length; i += 2) {
                packed.putNextEntry(new ZipEntry(namesAndContents[i]));
                packed.write(namesAndContents[i + 1].getBytes(StandardCharsets.UTF_8));
            }
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        return bytes.toByteArray();
    }
}
