package io.quorate.service.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.service.api.v1.Envelope;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class JsonTest {

    private static String text(Json.Body body) {
        return new String(Json.bytes(body), StandardCharsets.UTF_8);
    }

    @Test
    void escapesHtmlCharactersAndLineSeparators() {
        assertThat(text(Json.string("<a href=\"x\">&\u2028\u2029</a>")))
                .isEqualTo("\"\\u003ca href=\\\"x\\\"\\u003e\\u0026\\u2028\\u2029\\u003c/a\\u003e\"");
    }

    @Test
    void escapesControlCharactersWithLowerCaseHexAndKeepsOtherText() {
        assertThat(text(Json.string("\t\n\u001f é ‡ 日本 \uD83D\uDE00")))
                .isEqualTo("\"\\t\\n\\u001f é ‡ 日本 \uD83D\uDE00\"");
    }

    @Test
    void writesAnEmptyListAsAnArrayOrNull() {
        assertThat(text(Json.strings(List.of()))).isEqualTo("[]");
        assertThat(text(Json.arrayOrNull(List.<String>of(), (json, element) -> json.writeString(element))))
                .isEqualTo("null");
    }

    @Test
    void envelopeAlwaysHasCodeMessageAndDetails() {
        assertThat(text(Envelope.error("no"))).isEqualTo("{\"Code\":\"ERROR\",\"Message\":\"no\",\"Details\":null}");
        assertThat(text(Envelope.ok("yes", Json.number(3))))
                .isEqualTo("{\"Code\":\"OK\",\"Message\":\"yes\",\"Details\":3}");
    }

    /** Truncating a string can split a surrogate pair. */
    @Test
    void serializesUnpairedSurrogates() {
        for (String textWithUnpairedSurrogate :
                new String[] {"\ud800", "a\udc00", "\ud83d", "\ud83dx", "x".repeat(5_000) + "\ud83d"}) {
            assertThat(new String(Json.bytes(Json.string(textWithUnpairedSurrogate)), StandardCharsets.UTF_8))
                    .startsWith("\"")
                    .endsWith("\"");
        }
    }
}
