package io.kvasir.formats.source;

import io.kvasir.model.error.InvalidArgumentException;
import java.util.regex.Pattern;

/// Texts that hold a table's rows but are no delimited text: SQL scripts, and tables printed for
/// reading. With enough options, their comments, statements and rulers would be read as items. They
/// are therefore rejected under every option, each with advice for the user.
enum UnsupportedText {
    PG_DUMP(
            Syntax.COMMENTS_BEFORE
                    + "(?:-- PostgreSQL database (?:cluster )?dump|\\\\(?:restrict|connect) "
                    + "|SET statement_timeout = |COPY [^\\r\\n]+ FROM stdin;)",
            "an SQL script of pg_dump",
            UnsupportedText.FROM_POSTGRES),
    MYSQL_DUMP(
            Syntax.COMMENTS_BEFORE + "(?:-- (?:MySQL|MariaDB) dump|/\\*M?![0-9]{5})",
            "an SQL script of mysqldump",
            "export each table as CSV, or with SELECT … INTO OUTFILE for --format dump"),
    SQL(
            Syntax.COMMENTS_BEFORE + Syntax.STATEMENT,
            "an SQL script",
            "run it in its database, and export each table from there as CSV"),
    PRINTED_TABLE(
            "\\s*+(?:[^\\r\\n]*+\\R)??" + Syntax.RULER,
            "a table that was printed for reading",
            "export it as CSV, as with psql --csv, sqlite3 -csv -header or cqlsh's COPY TO");

    static final String FROM_POSTGRES =
            "export each table from the database as CSV, with psql -c \"\\copy TABLE to 'FILE' csv header\", and import that with --format psql-csv";

    /// Bounds the work and the stack of the patterns.
    private static final int CHARS_MAX = 16 * 1024;

    private final Pattern start;
    private final String kind;
    private final String advice;

    private static final class Syntax {
        static final String COMMENTS_BEFORE =
                "\\s*+(?:(?:--[^\\r\\n]*+|(?>(?s:/\\*.*?\\*/)));?\\s*+){0,100}?";
        static final String NAME = "[\\w.\"`\\[\\]]++";
        static final String STATEMENT =
                ("(?i:(?:INSERT|REPLACE) INTO %1$s\\s*+(?:\\(|VALUES\\b)"
                                + "|CREATE TABLE (?:IF NOT EXISTS )?%1$s\\s*+\\("
                                + "|(?:SET|USE|PRAGMA|SELECT|DROP|CREATE|ALTER|LOCK|START|BEGIN)"
                                + "(?: [^\\r\\n;]*+)?;\\h*+\\R)")
                        .formatted(NAME);

        /// Two or more runs of dashes, as in `----+----` or `|:--|--:|`.
        static final String RULER = "[ |+:]*+-{2,}+(?:[ |+:]++-{2,}+){1,200}+[ |+:]*+(?:\\R|\\z)";
    }

    /// @param start a regular expression for the start of the text
    UnsupportedText(String start, String kind, String advice) {
        this.start = Pattern.compile(start);
        this.kind = kind;
        this.advice = advice;
    }

    /// @param head the start of a text
    /// @throws InvalidArgumentException if the text is of one of these kinds
    static void reject(String head) {
        String first = head.substring(0, Math.min(head.length(), CHARS_MAX));
        for (UnsupportedText text : values()) {
            if (text.start.matcher(first).lookingAt()) {
                throw UnsupportedFormat.error(text.kind, text.advice);
            }
        }
    }
}
