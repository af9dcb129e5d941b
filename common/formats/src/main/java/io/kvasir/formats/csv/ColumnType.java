package io.kvasir.formats.csv;

import java.util.Arrays;
import java.util.Optional;

/// The encoding of attribute values in a column's cells. A header cell can declare it: `qty::N`.
public enum ColumnType {
    /// Strings.
    S,
    /// Numbers.
    N,
    /// Binary values in Base64, or in the hexadecimal form of a database.
    B,
    /// Booleans: `true` and `false`, `t` and `f`, or `1` and `0`, in either case.
    BOOL,
    /// Cassandra's collections, tuples and user-defined types, as cqlsh prints them.
    CQL,
    /// Plain JSON: any value without sets or binary values.
    JSON,
    /// DynamoDB's typed JSON: any value. Also the [ConsoleCells].
    DYNAMODB;

    /// The suffix that declares this type in a header cell.
    public String suffix() {
        return "::" + name();
    }

    /// The type that a header cell declares, if any.
    public static Optional<ColumnType> declaredBy(String header) {
        return Arrays.stream(values()).filter(type -> header.endsWith(type.suffix())).findFirst();
    }
}
