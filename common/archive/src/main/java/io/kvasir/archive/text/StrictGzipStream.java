package io.kvasir.archive.text;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/// A gzip decoder that accounts for all its input. The JDK's decoder takes a truncated or corrupt
/// header of a later member for the end of the data, and so drops the remaining members silently.
public final class StrictGzipStream extends GZIPInputStream {
    private static final int BUFFER_BYTES = 64 * 1024;
    private static final int TRAILER_BYTES = 8;

    private final Input input;

    /// The offset in the input up to which the inflater has been given bytes.
    private long filledTo;

    public static InputStream of(InputStream compressed) throws IOException {
        return new StrictGzipStream(new Input(compressed));
    }

    private StrictGzipStream(Input input) throws IOException {
        super(input, BUFFER_BYTES);
        this.input = input;
    }

    @Override
    protected void fill() throws IOException {
        super.fill();
        filledTo = input.position;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        int read = super.read(bytes, offset, length);
        if (read < 0) {
            long end = filledTo - inf.getRemaining() + TRAILER_BYTES;
            var _ = input.transferTo(OutputStream.nullOutputStream());
            // Zero padding, as block devices add it, is harmless.
            if (input.nonZeroTo > end) {
                throw new ZipException("no valid gzip member at byte " + end);
            }
        }
        return read;
    }

    /// The compressed bytes, with the position reached and the end of the last non-zero byte.
    private static final class Input extends InputStream {
        private final InputStream in;
        private long position;
        private long nonZeroTo;

        Input(InputStream in) {
            this.in = in;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            int read = in.read(bytes, offset, length);
            int last = read;
            while (last > 0 && bytes[offset + last - 1] == 0) {
                last--;
            }
            nonZeroTo = last > 0 ? position + last : nonZeroTo;
            position += Math.max(0, read);
            return read;
        }

        /// Never returns 0. The JDK's decoder would take that for the end of the data if it
        /// happened between two members, as it can with a slow pipe.
        @Override
        public int available() {
            return 1;
        }

        @Override
        public void close() throws IOException {
            in.close();
        }
    }
}
