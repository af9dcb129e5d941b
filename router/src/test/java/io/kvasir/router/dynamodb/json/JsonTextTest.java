package io.kvasir.router.dynamodb.json;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import io.kvasir.proto.Utf8;
import io.kvasir.testkit.Seeds;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/// A comparison of the tokenizer, the writer and the Base64 codec with Jackson's and the JDK's.
class JsonTextTest {
    private static final JsonFactory JACKSON = new JsonFactory();
    private static final List<String> MALFORMED = List.of("malformed");
    private static final String DOCUMENT =
            "{\"a\\tb\" : [-0.5e+3,10,0,true,false,null,{},[]],\n\"ä\":{\"long text\":\"1234567\\\"€\\u00e4\\/\\\\\"}}";
    private static final String SIGNS = "{}[]:,\"\\ \t\u0001u01-+.eEtn/x";

    @Test
    void readsAndRejectsTheSameDocuments() {
        assertThat(tokens(DOCUMENT.getBytes(StandardCharsets.UTF_8))).hasSize(20);
        Seeds.each(
                5000,
                seed -> {
                    RandomGenerator random = seed.random("edits");
                    StringBuilder text = new StringBuilder(DOCUMENT);
                    for (int edits = random.nextInt(3); edits > 0; edits--) {
                        int at = random.nextInt(1, text.length());
                        int sign = random.nextInt(SIGNS.length());
                        text.replace(
                                at,
                                at + random.nextInt(2),
                                SIGNS.substring(sign, sign + random.nextInt(2)));
                    }
                    byte[] body = text.toString().getBytes(StandardCharsets.UTF_8);
                    assertThat(tokens(body)).as("%s", text).isEqualTo(jacksonTokens(body));
                });
    }

    private static List<String> tokens(byte[] body) {
        JsonInput json = new JsonInput(body, StreamReadConstraints.defaults());
        List<String> tokens = new ArrayList<>();
        try {
            while (json.next() != JsonToken.NOT_AVAILABLE) {
                tokens.add(
                        json.token().asString() == null
                                ? json.token() + json.text()
                                : json.token().name());
            }
            return tokens;
        } catch (IOException e) {
            return MALFORMED;
        }
    }

    private static List<String> jacksonTokens(byte[] body) {
        List<String> tokens = new ArrayList<>();
        try (JsonParser json = JACKSON.createParser(body)) {
            for (JsonToken token = json.nextToken(); token != null; token = json.nextToken()) {
                tokens.add(token.asString() == null ? token + json.getText() : token.name());
            }
            return tokens;
        } catch (IOException e) {
            return MALFORMED;
        }
    }

    @Test
    void writesTheSameStrings() {
        Seeds.each(
                500,
                seed -> {
                    RandomGenerator random = seed.random("text");
                    StringBuilder text = new StringBuilder();
                    for (int i = random.nextInt(600); i > 0; i--) {
                        text.append((char) random.nextInt(random.nextInt(8) == 0 ? 0x10000 : 0x80));
                    }
                    byte[] utf8 = text.toString().getBytes(StandardCharsets.UTF_8);
                    JsonOutput json = new JsonOutput();
                    json.open('[');
                    json.string(text.toString());
                    json.string(utf8, 0, utf8.length);
                    json.base64(utf8, 0, utf8.length);
                    json.close(']');
                    assertThat(json.finish()).isEqualTo(jacksonStrings(text.toString(), utf8));
                    assertThat(Utf8.validEnd(utf8, 0, utf8.length)).isEqualTo(utf8.length);

                    byte[] base64 = Base64.getEncoder().encode(utf8);
                    byte[] decoded = new byte[Base64Text.decodedLength(base64, 0, base64.length)];
                    Base64Text.decode(base64, 0, base64.length, decoded, 0, decoded.length);
                    assertThat(decoded).isEqualTo(utf8);
                });
    }

    private static byte[] jacksonStrings(String text, byte[] utf8) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (JsonGenerator json = JACKSON.createGenerator(out)) {
            json.writeStartArray();
            json.writeString(text);
            json.writeUTF8String(utf8, 0, utf8.length);
            json.writeString(Base64.getEncoder().encodeToString(utf8));
            json.writeEndArray();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return out.toByteArray();
    }
}
