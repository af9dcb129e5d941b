package io.kvasir.formats.source;

import static io.kvasir.formats.source.InputFile.item;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.archive.text.SourceRecord;
import io.kvasir.formats.source.ImportSource.Format;
import io.kvasir.formats.source.InputFile.Read;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests that import keeps the text of a cell, or warns that it did not.
class CellValuesTest {
    @TempDir Path directory;

    @Test
    void whitespaceIsDataUnlessTrimmingIsRequested() throws IOException {
        InputFile file = csv("id,v\nk, x\nk ,\t\n");

        assertThat(file.read().items())
                .containsExactly(item("id", "k", "v", " x"), item("id", "k ", "v", "\t"));
        assertThat(file.read().warnings()).contains("is kept", "--trim", "line 3: column id, 'k '");
        assertThat(file.trimming(true).read().items())
                .containsExactly(item("id", "k", "v", "x"), item("id", "k"));
        assertThat(csv("id\n \n").read().items()).containsExactly(item("id", " "));
    }

    @Test
    void aPaddedHeaderTurnsTrimmingOnWithAWarning() throws IOException {
        InputFile file = csv("id, v, w\nk, x, \" y, z\"\n");

        assertThat(file.read().items()).containsExactly(item("id", "k", "v", "x", "w", " y, z"));
        assertThat(file.read().warnings()).contains("is trimmed", "' v' becomes 'v'");
        assertThat(file.trimming(false).read().items())
                .containsExactly(item("id", "k", "v", " x", "w", " y, z"));
    }

    @Test
    void aDumpIsRecognizedByItsNullMarker() throws IOException {
        Read read = csv("id\tv\tw\na\tx\\ny\\t\\\\N\t\\N\r\nb\t\tp\\\tq\\\nr\rs\\0\n\\.\n").read();

        assertThat(read.items())
                .containsExactly(
                        item("id", "a", "v", "x\ny\t\\N"),
                        item("id", "b", "v", "", "w", "p\tq\nr\rs\0"));
        assertThat(read.description()).contains("database dump");
        assertThat(read.warnings()).contains("\\N becomes an absent", "escapes are decoded");
    }

    @Test
    void backslashesAreKeptWithAWarningUnlessTheFileIsEvidentlyADump() throws IOException {
        Read paths = csv("id\tv\tw\na\tC:\\Users\t\\N\n").read();
        assertThat(paths.items()).containsExactly(item("id", "a", "v", "C:\\Users", "w", "\\N"));
        assertThat(paths.warnings()).contains("--null", "column w, '\\N'");

        InputFile file = csv("id\tv\tw\na\tC:\\new\t\"q\"\n");
        assertThat(file.read().items()).containsExactly(item("id", "a", "v", "C:\\new", "w", "q"));
        assertThat(file.read().warnings()).contains("dump decodes", "quotes around values");
        assertThat(file.as(Format.DUMP).read().items())
                .containsExactly(item("id", "a", "v", "C:\new", "w", "\"q\""));
    }

    @Test
    void aDumpRecordWithAnUnknownEscapeIsRejected() throws IOException {
        Read read = csv("id\tv\na\t\\x41\nb\t\\011\nc\tok\n").as(Format.DUMP).read();

        assertThat(read.bad()).extracting(SourceRecord::line).containsExactly(2L, 3L);
    }

    @Test
    void aNullMarkerAppliesOnlyToUnquotedCells() throws IOException {
        InputFile file = csv("id,v,w\na,NULL,\"NULL\"\n");

        assertThat(file.read().warnings())
                .contains("--null", "column v")
                .doesNotContain("column w");
        assertThat(file.withNull("NULL").read().items())
                .containsExactly(item("id", "a", "w", "NULL"));
    }

    @Test
    void anEmptyStringIsKeptOrReported() throws IOException {
        Read read = csv("id,v,w::S\na,\"\",\"\"\n").read();

        assertThat(read.items()).containsExactly(item("id", "a", "w", ""));
        assertThat(read.warnings()).contains("empty strings", "column v");
    }

    @ParameterizedTest
    @CsvSource({"007, 7", "+4930, 4930", "1.50, 1.5", "1.2E+11, 120000000000"})
    void aNormalizedNumberIsReported(String text, String number) throws IOException {
        InputFile file = csv("id,n\na," + text + "\n");

        assertThat(file.type("n", "N").read().warnings())
                .contains("line 2: column n, '" + text + "' becomes " + number);
        assertThat(file.read().items()).containsExactly(item("id", "a", "n", text));
    }

    @Test
    void aNumberIsNeverRoundedOrScaled() throws IOException {
        assertThat(csv("id,n\na," + "1".repeat(39)).type("n", "N").read().bad()).hasSize(1);
        assertThat(csv("id;n\na;0,125").type("n", "N").sign('.').read().bad()).hasSize(1);
        assertThat(csv("id;n\na;0.125").type("n", "N").sign(',').read().bad()).hasSize(1);
    }

    @Test
    void twoColumnsNeverBecomeOneAttribute() throws IOException {
        assertThatThrownBy(csv("ID,Id\na,b\n")::read).hasMessageContaining("column id twice");
        assertThatThrownBy(csv("id,v,v \na,b,c\n")::read).hasMessageContaining("column v twice");
        assertThatThrownBy(csv("id,v,v::N\na,b,1\n")::read).hasMessageContaining("column v twice");
        assertThat(csv("ID,id\na,b\n").read().items()).containsExactly(item("ID", "a", "id", "b"));
    }

    @Test
    void aValueIsNotTakenForTheHeader() throws IOException {
        assertThat(csv("id,v\na,x;id;y\n").read().items())
                .containsExactly(item("id", "a", "v", "x;id;y"));
    }

    @Test
    void anApostropheIsDataInAColumnWithoutADeclaredType() throws IOException {
        Read read = csv("id,v\na,'=1\n").read();

        assertThat(read.items()).containsExactly(item("id", "a", "v", "'=1"));
        assertThat(read.remarks()).isEmpty();
    }

    @Test
    void warningsAreBounded() throws IOException {
        assertThat(csv("id\n" + "a \n".repeat(100)).read().warnings())
                .hasLineCount(5)
                .endsWith("and 97 more");
    }

    private InputFile csv(String text) throws IOException {
        return InputFile.of(directory, "parts.csv", text);
    }
}
