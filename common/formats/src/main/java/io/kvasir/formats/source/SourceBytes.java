package io.kvasir.formats.source;

import io.kvasir.archive.text.StrictGzipStream;
import io.kvasir.model.Plural;
import io.kvasir.model.error.InvalidArgumentException;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;

/// The decompressed bytes of a file or of standard input. An archive is verified before its first
/// byte is returned, because its checksum only follows the data.
final class SourceBytes implements Closeable {
    private static final int BUFFER_BYTES = 64 * 1024;
    private static final byte[] GZIP = {0x1f, (byte) 0x8b};
    private static final byte[] ZIP = {'P', 'K', 3, 4};
    private static final int NAMES_SHOWN_MAX = 5;

    /// A pipe cannot be read twice, so only this much of it can be held back for verification.
    static final int PIPE_VERIFIED_BYTES_MAX = 32 * 1024 * 1024;

    /// The zip format's encoding of entry names that are not flagged as UTF-8.
    private static final Charset ZIP_NAMES = Charset.forName("IBM437");

    private final InputStream content;
    private final CountedStream stored;
    private final long total;
    private final String packing;
    private final Closeable owner;
    private boolean verified = true;

    private SourceBytes(
            InputStream content,
            CountedStream stored,
            long total,
            String packing,
            Closeable owner) {
        this.content = new BufferedInputStream(content, BUFFER_BYTES);
        this.stored = stored;
        this.total = total;
        this.packing = packing;
        this.owner = owner;
    }

    /// @param file empty for standard input
    /// @throws InvalidArgumentException for a directory, or an archive of several files
    /// @throws IOException if an archive is truncated or corrupt
    static SourceBytes open(Optional<Path> file) throws IOException {
        file.ifPresent(SourceBytes::requireFile);
        return open(file, file.isPresent() ? Files.newInputStream(file.get()) : System.in);
    }

    /// @param input the bytes of `file`, or of a pipe if that is empty
    static SourceBytes open(Optional<Path> file, InputStream input) throws IOException {
        CountedStream stored = new CountedStream(input);
        try {
            return decompressed(file, stored);
        } catch (ZipException | EOFException e) {
            stored.close();
            throw new IOException(
                    "the archive is truncated or corrupt ("
                            + Objects.requireNonNullElse(e.getMessage(), "unexpected end")
                            + "); nothing was imported");
        } catch (IOException | RuntimeException e) {
            stored.close();
            throw e;
        }
    }

    private static SourceBytes decompressed(Optional<Path> file, CountedStream stored)
            throws IOException {
        long size = file.isPresent() ? Files.size(file.get()) : 0;
        Optional<Path> regular = file.filter(Files::isRegularFile);
        if (stored.beginsWith(GZIP)) {
            if (regular.isEmpty()) {
                return gzipPipe(stored);
            }
            verifyGzip(Files.newInputStream(regular.get()));
            return new SourceBytes(StrictGzipStream.of(stored), stored, size, "gzip", stored);
        }
        if (stored.beginsWith(ZIP)) {
            stored.close();
            return onlyFileOf(
                    regular.orElseThrow(() ->
                            new InvalidArgumentException(
                                    "a zip archive cannot be read from a pipe;"
                                            + " pass its file name")));
        }
        String name = regular.map(Path::toString).orElse("").toLowerCase(Locale.ROOT);
        if (size < ZIP.length && (name.endsWith(".gz") || name.endsWith(".zip"))) {
            throw new EOFException("it has only " + Plural.of(size, "byte"));
        }
        return new SourceBytes(stored, stored, size, "", stored);
    }

    private static SourceBytes gzipPipe(CountedStream stored) throws IOException {
        byte[] start = stored.readNBytes(PIPE_VERIFIED_BYTES_MAX);
        boolean isWhole = start.length < PIPE_VERIFIED_BYTES_MAX;
        if (isWhole) {
            verifyGzip(new ByteArrayInputStream(start));
        }
        InputStream stream = new ByteArrayInputStream(start);
        InputStream all = isWhole ? stream : new SequenceInputStream(stream, stored);
        SourceBytes bytes = new SourceBytes(StrictGzipStream.of(all), stored, 0, "gzip", stored);
        bytes.verified = isWhole;
        return bytes;
    }

    private static void verifyGzip(InputStream compressed) throws IOException {
        try (compressed;
                InputStream content = StrictGzipStream.of(compressed)) {
            var _ = content.transferTo(OutputStream.nullOutputStream());
        }
    }

    private static void requireFile(Path file) {
        if (Files.isDirectory(file)) {
            throw new InvalidArgumentException(
                    file + " is a directory; import its files one at a time");
        }
    }

    private static SourceBytes onlyFileOf(Path archive) throws IOException {
        ZipFile zip = new ZipFile(archive.toFile(), ZIP_NAMES);
        try {
            List<? extends ZipEntry> files = zip.stream().filter(SourceBytes::isUserFile).toList();
            List<String> names = files.stream().map(ZipEntry::getName).toList();
            if (names.contains("[Content_Types].xml") || names.contains("content.xml")) {
                throw new InvalidArgumentException(
                        "this is a spreadsheet workbook: save it as 'CSV UTF-8'");
            }
            if (files.size() != 1) {
                throw new InvalidArgumentException(
                        "this archive has "
                                + files.size()
                                + " files, but import reads exactly one; unpack it first: "
                                + String.join(
                                        ", ",
                                        names.subList(0, Math.min(names.size(), NAMES_SHOWN_MAX))));
            }
            verify(zip, files.getFirst());
            CountedStream unpacked = new CountedStream(zip.getInputStream(files.getFirst()));
            return new SourceBytes(
                    unpacked, unpacked, Math.max(0, files.getFirst().getSize()), "zip", zip);
        } catch (IOException | RuntimeException e) {
            zip.close();
            throw e;
        }
    }

    /// `ZipFile` checks neither the checksum nor the size.
    private static void verify(ZipFile zip, ZipEntry entry) throws IOException {
        try (var content = new CheckedInputStream(zip.getInputStream(entry), new CRC32())) {
            long size = content.transferTo(OutputStream.nullOutputStream());
            if (size != entry.getSize() || content.getChecksum().getValue() != entry.getCrc()) {
                throw new ZipException(entry.getName() + " does not match its CRC or size");
            }
        }
    }

    /// Excludes directories and the metadata that macOS adds to archives.
    private static boolean isUserFile(ZipEntry entry) {
        return !entry.isDirectory()
                && !entry.getName().startsWith("__MACOSX/")
                && !entry.getName().endsWith(".DS_Store");
    }

    /// Supports mark and reset.
    InputStream content() {
        return content;
    }

    /// False for a gzip pipe that was too long to verify in advance.
    boolean isVerified() {
        return verified;
    }

    /// The compression, such as `gzip`; empty if there is none.
    String packing() {
        return packing;
    }

    /// The bytes read so far, out of `total`.
    long read() {
        return stored.count.get();
    }

    /// 0 if unknown.
    long total() {
        return total;
    }

    @Override
    public void close() throws IOException {
        owner.close();
    }

    /// A stream that counts the bytes read.
    private static final class CountedStream extends FilterInputStream {
        private final AtomicLong count = new AtomicLong();

        CountedStream(InputStream in) {
            super(new BufferedInputStream(in, BUFFER_BYTES));
        }

        boolean beginsWith(byte[] magic) throws IOException {
            in.mark(magic.length);
            byte[] first = in.readNBytes(magic.length);
            in.reset();
            return Arrays.equals(first, magic);
        }

        @Override
        public int read() throws IOException {
            int read = super.read();
            count.addAndGet(read < 0 ? 0 : 1);
            return read;
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            int read = super.read(bytes, offset, length);
            count.addAndGet(Math.max(0, read));
            return read;
        }

        /// A reset would falsify the count.
        @Override
        public boolean markSupported() {
            return false;
        }
    }
}
