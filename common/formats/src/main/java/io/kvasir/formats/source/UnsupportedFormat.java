package io.kvasir.formats.source;

import io.kvasir.model.error.InvalidArgumentException;
import java.util.HexFormat;

/// Unsupported file formats, recognized by their magic bytes, each with advice for the user.
enum UnsupportedFormat {
    ZSTANDARD(0, "28b52ffd", "compressed with Zstandard", unpackedBy("zstd -dc")),
    XZ(0, "fd377a585a00", "compressed with xz", unpackedBy("xz -dc")),
    BZIP2(0, "425a683.314159265359", "compressed with bzip2", unpackedBy("bzip2 -dc")),
    LZ4(0, "04224d18", "compressed with LZ4", unpackedBy("lz4 -dc")),
    SEVEN_ZIP(0, "377abcaf271c", "a 7-Zip archive", "unpack it first"),
    TAR(257, "7573746172(00|202000)", "a tar archive", "unpack it first and import each file"),
    OLD_OFFICE(0, "d0cf11e0a1b11ae1", "an Excel workbook", "save it as 'CSV UTF-8'"),
    PARQUET(0, "5041523115", "a Parquet file", "convert it to JSON Lines or CSV"),
    AVRO(0, "4f626a01", "an Avro file", "convert it to JSON Lines or CSV"),
    SQLITE(0, "53514c69746520666f726d6174203300", "an SQLite database", "export its table as CSV"),
    POSTGRES_BINARY(
            0,
            "5047434f50590aff0d0a00",
            "PostgreSQL's binary COPY format",
            "use the text or CSV format"),
    POSTGRES_ARCHIVE(0, "5047444d5001", "an archive of pg_dump", UnsupportedText.FROM_POSTGRES),
    BINARY_ION(0, "e00100ea", "Amazon Ion", "export the table as DynamoDB JSON"),
    ION(0, "24696f6e5f315f30", "Amazon Ion", "export the table as DynamoDB JSON");

    private static final int MAGIC_BYTES_MAX = 16;

    private final int offset;
    private final String magic;
    private final String kind;
    private final String advice;

    /// @param magic a regular expression for the bytes at the offset, in hexadecimal
    UnsupportedFormat(int offset, String magic, String kind, String advice) {
        this.offset = offset;
        this.magic = magic;
        this.kind = kind;
        this.advice = advice;
    }

    private static String unpackedBy(String command) {
        return "decompress it in a pipe: " + command + " FILE | kvasir import TABLE -";
    }

    /// @param head the first bytes of a file
    /// @throws InvalidArgumentException if the file has one of these formats
    static void reject(byte[] head) {
        for (UnsupportedFormat file : values()) {
            int end = Math.min(head.length, file.offset + MAGIC_BYTES_MAX);
            if (end > file.offset
                    && HexFormat.of()
                            .formatHex(head, file.offset, end)
                            .matches(file.magic + ".*")) {
                throw error(file.kind, file.advice);
            }
        }
    }

    static InvalidArgumentException error(String kind, String advice) {
        return new InvalidArgumentException(
                "this is " + kind + ", which is not supported: " + advice);
    }
}
