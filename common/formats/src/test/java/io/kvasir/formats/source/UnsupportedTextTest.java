package io.kvasir.formats.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.formats.source.ImportSource.Format;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that no option or advice turns a script or a printed table into items.
class UnsupportedTextTest {
    @TempDir Path directory;

    /// `~` stands for a line break.
    @ParameterizedTest
    @CsvSource(
            delimiter = '@',
            textBlock =
                    """
                    --~-- PostgreSQL database dump~--~~\\restrict abc~~SET a = 0;       @ pg_dump
                    --~-- PostgreSQL database cluster dump~--                           @ pg_dump
                    SET statement_timeout = 0;~SET lock_timeout = 0;                    @ pg_dump
                    COPY public.parts (name, id) FROM stdin;~bolt\t1~\\.                @ pg_dump
                    -- MySQL dump 10.13~--~/*!40101 SET NAMES utf8 */;                  @ mysqldump
                    /*M!999999\\- enable the sandbox mode */~-- MariaDB dump 10.19      @ mysqldump
                    PRAGMA foreign_keys=OFF;~BEGIN TRANSACTION;                         @ SQL script
                    insert into parts (name, id, qty) values ('a', 1, 2);               @ SQL script
                    /* parts,~ all */~CREATE TABLE parts (~id,~name);                   @ SQL script
                    id | name~----+------~  1 | bolt~(1 row)                            @ printed
                    +----+------+~| id | name |~+----+------+~|  1 | bolt |             @ printed
                    | id | name |~|:---|---|~| 1 | bolt |                               @ printed
                    id  name~--  ----~1   bolt                                          @ printed
                    """)
    void isRejectedWithAnyOptions(String lines, String kind) throws IOException {
        for (var charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16)) {
            String text =
                    lines.replace("~", charset.equals(StandardCharsets.UTF_8) ? "\n" : "\r\n");
            InputFile file = InputFile.of(directory, "parts", text.getBytes(charset));
            InputFile named = file.named("id", "name").withShortRows();
            for (InputFile each : List.of(file, named, named.as(Format.DUMP))) {
                assertThatThrownBy(each::read)
                        .hasMessageContainingAll(kind, "CSV")
                        .hasMessageNotContaining("--columns");
            }
        }
    }

    @Test
    void theCustomFormatOfPgDumpIsRejected() throws IOException {
        assertThatThrownBy(text("PGDMP\1\16\0\4\10\1\1").named("id")::read)
                .hasMessageContainingAll("pg_dump", "\\copy");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "id,v\nSET a = 0;,x\n",
                "-- parts\nid,v\na,x\n",
                "Create table of parts\nid,v\na,x\n",
                "id|v\n-|-\n",
                "id,v\n---,---\n"
            })
    void similarDataIsRead(String text) throws IOException {
        assertThat(text(text).read().items()).hasSize(1);
    }

    @Test
    void shortRowsAreNotAdvisedForLinesWithoutASeparator() throws IOException {
        assertThatThrownBy(text("1 bolt\n2 nut\n").named("id", "name")::read)
                .hasMessageContaining("commas, semicolons, tabs or '|'")
                .hasMessageNotContaining("--short-rows");
        assertThat(text("id,v,w\na,b,c\nEnd of report\n").read().bad())
                .singleElement()
                .matches(bad -> !bad.reason().contains("--short-rows"));
    }

    @Test
    void aRowCountIsNoShortRow() throws IOException {
        assertThat(text("id|v|w\na|b\n(1 row)\n").withShortRows().read().bad())
                .singleElement()
                .matches(bad -> bad.line() == 3);
    }

    private InputFile text(String text) throws IOException {
        return InputFile.of(directory, "parts.txt", text);
    }
}
