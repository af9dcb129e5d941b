package io.kvasir.formats.source;

import static io.kvasir.formats.source.InputFile.item;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.archive.text.SourceRecord;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.Item;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TextEncodingTest {
    private static final String TEXT = "id,city\nA1,Köln\nA2,Łódź\n";
    private static final Item COLOGNE = item("id", "A1", "city", "Köln");

    @TempDir Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
    void detectsEncodingFromByteOrderMark(String name) throws IOException {
        byte[] text = ("\uFEFF" + TEXT).getBytes(Charset.forName(name));

        assertThat(InputFile.of(directory, "a.csv", text).read().items())
                .containsExactly(COLOGNE, item("id", "A2", "city", "Łódź"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16LE", "UTF-16BE"})
    void detectsUtf16WithoutByteOrderMark(String name) throws IOException {
        assertThat(
                        InputFile.of(directory, "a.csv", TEXT.getBytes(Charset.forName(name)))
                                .read()
                                .items())
                .hasSize(2)
                .contains(COLOGNE);
    }

    @Test
    void requiresOtherEncodingsToBeSpecified() throws IOException {
        byte[] text = TEXT.replace("Łódź", "ó").getBytes(Charset.forName("windows-1252"));
        InputFile file = InputFile.of(directory, "a.csv", text);

        assertThatThrownBy(file::read)
                .isInstanceOf(InvalidArgumentException.class)
                .hasMessageContainingAll("--encoding", "windows-1252", "line 2 reads 'A1,Köln'");
        assertThat(file.encoding("windows-1252").read().items()).contains(COLOGNE);
        assertThat(file.encoding("UTF-8").read().bad())
                .extracting(SourceRecord.Bad::reason)
                .containsOnly("the record is not UTF-8");
    }

    @Test
    void rejectsAnEncodingThatContradictsTheFirstBytes() throws IOException {
        byte[] text = ("\uFEFF" + TEXT).getBytes(StandardCharsets.UTF_16LE);

        assertThatThrownBy(() ->
                        InputFile.of(directory, "a.csv", text).encoding("windows-1252").read())
                .isInstanceOf(InvalidArgumentException.class)
                .hasMessageContainingAll("UTF-16LE", "not windows-1252");
        assertThat(InputFile.of(directory, "a.csv", text).encoding("UTF-16").read().items())
                .hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "id,v\na,\"%s\"\n",
                "{\"id\":\"a\",\"v\":\"%s\"}",
                "[{\"id\":\"a\",\"v\":\"%s\"}]"
            })
    void everyUnicodeCharacterIsImportedUnchanged(String template) throws IOException {
        StringBuilder all = new StringBuilder();
        IntStream.rangeClosed(0x7f, Character.MAX_CODE_POINT)
                .filter(c -> c < Character.MIN_SURROGATE || c > Character.MAX_SURROGATE)
                .forEach(all::appendCodePoint);
        String text = all.toString();

        List<Item> items = InputFile.of(directory, "a", template.formatted(text)).read().items();

        // A failed isEqualTo would print megabytes.
        assertThat(items.equals(List.of(item("id", "a", "v", text)))).isTrue();
    }

    /// A character is cut at the end of the detection sample.
    @Test
    void detectsUtf8WhenTheSampleCutsACharacter() throws IOException {
        String text = "id\n" + "日本語テキスト\n".repeat(60_000);

        assertThat(InputFile.of(directory, "a.csv", text).read().items()).hasSize(60_000);
        assertThat(InputFile.of(directory, "a.csv", " " + text).read().items()).hasSize(60_000);
        assertThat(InputFile.of(directory, "a.csv", "  " + text).read().items()).hasSize(60_000);
    }
}
