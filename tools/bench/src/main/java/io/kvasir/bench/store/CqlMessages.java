package io.kvasir.bench.store;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/// A partial parser for responses in version 4 of the CQL binary protocol.
final class CqlMessages {
    private static final int KIND_ROWS = 2;
    private static final int GLOBAL_TABLE = 0x01;
    private static final int HAS_MORE_PAGES = 0x02;
    private static final int NO_METADATA = 0x04;

    private CqlMessages() {}

    static String error(byte[] body) {
        ByteBuffer in = ByteBuffer.wrap(body);
        return "0x" + Integer.toHexString(in.getInt()) + ": " + text(in);
    }

    /// Whether a call failed with the [#error] for a write whose outcome is unknown.
    static boolean isWriteTimeout(IllegalStateException failure) {
        return String.valueOf(failure.getMessage()).contains("0x1100: ");
    }

    /// The id of a prepared statement.
    static byte[] preparedId(byte[] body) {
        ByteBuffer in = ByteBuffer.wrap(body);
        in.getInt();
        byte[] id = new byte[in.getShort()];
        in.get(id);
        return id;
    }

    /// Returns the first row's values, or an empty list if there is no row. Absent values are
    /// empty.
    static List<byte[]> firstRow(byte[] body) {
        return rows(body).stream().findFirst().orElse(List.of());
    }

    /// Whether the condition of a lightweight transaction held.
    static boolean wasApplied(byte[] body) {
        return firstRow(body).getFirst()[0] == 1;
    }

    static List<List<byte[]>> rows(byte[] body) {
        ByteBuffer in = ByteBuffer.wrap(body);
        if (in.getInt() != KIND_ROWS) {
            return List.of();
        }
        int flags = in.getInt();
        int columns = in.getInt();
        if ((flags & HAS_MORE_PAGES) != 0) {
            in.position(in.position() + 4 + in.getInt(in.position()));
        }
        if ((flags & NO_METADATA) == 0) {
            skipColumns(in, flags, columns);
        }
        List<List<byte[]>> rows = new ArrayList<>();
        for (int left = in.getInt(); left > 0; left--) {
            List<byte[]> row = new ArrayList<>(columns);
            for (int i = 0; i < columns; i++) {
                byte[] value = new byte[Math.max(0, in.getInt())];
                in.get(value);
                row.add(value);
            }
            rows.add(row);
        }
        return rows;
    }

    /// Assumes simple types: a type id without parameters.
    private static void skipColumns(ByteBuffer in, int flags, int columns) {
        boolean global = (flags & GLOBAL_TABLE) != 0;
        if (global) {
            text(in);
            text(in);
        }
        for (int i = 0; i < columns; i++) {
            if (!global) {
                text(in);
                text(in);
            }
            text(in);
            in.getShort();
        }
    }

    private static String text(ByteBuffer in) {
        byte[] bytes = new byte[in.getShort()];
        in.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
