package io.kvasir.archive.text;

/// The quoting and escaping rules of a delimited text.
public enum Dialect {
    /// RFC 4180, with tolerance for what people and spreadsheets write.
    CSV(""),
    /// PostgreSQL's CSV: an unquoted empty cell is NULL, and a quoted one is the empty string.
    PSQL_CSV(", as PostgreSQL CSV"),
    /// The text format of PostgreSQL and MySQL: backslash escapes and no quoting.
    DUMP(", as a database dump"),
    /// The output of cqlsh's `COPY TO`: quoting, with backslash escapes instead of doubled quotes.
    CQLSH(", as cqlsh output");

    private final String description;

    Dialect(String description) {
        this.description = description;
    }

    /// The end of a format description; empty for CSV.
    public String description() {
        return description;
    }
}
