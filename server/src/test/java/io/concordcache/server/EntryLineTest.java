package io.concordcache.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.admin.CacheText;
import io.concordcache.admin.EntryText;
import io.concordcache.raft.core.value.Bytes;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Entries as lines of JSON. */
class EntryLineTest {
    private static Bytes bytes(Object value) {
        return EntryText.value(value);
    }

    private static EntryReader reader(Reader text) {
        return new EntryReader(text, CacheText.definition("untyped", null, null, null), null);
    }

    private static List<EntryLine> entries(EntryReader reader) throws IOException {
        List<EntryLine> entries = new ArrayList<>();
        for (EntryLine each = reader.next(field -> {}); each != null; each = reader.next(field -> {})) {
            entries.add(each);
        }
        return entries;
    }

    private static List<EntryLine> read(String text) throws IOException {
        return entries(reader(new StringReader(text)));
    }

    @Test
    void entriesRoundTrip() throws IOException {
        List<Object> values = List.of(
                "",
                "text",
                "\uFFFD",
                "\"quoted\"\n\u0000\ud83d\ude00",
                1L,
                Long.MIN_VALUE,
                7,
                -1,
                true,
                1.5,
                UUID.randomUUID(),
                List.of("a"));
        for (Object key : values) {
            for (Object value : values) {
                String line = EntryLine.write(bytes(key), bytes(value), 5L);
                assertThat(line).doesNotContain("\n");
                assertThat(read(line)).containsExactly(new EntryLine(bytes(key), bytes(value), 5L));
            }
        }
        Bytes raw = Bytes.wrap(new byte[] {(byte) 0xff, 0, 1});
        assertThat(read(EntryLine.write(raw, raw, null))).containsExactly(new EntryLine(raw, raw, null));
    }

    @Test
    void stringsAndNumbersAreHumanReadable() {
        assertThat(EntryLine.write(bytes("k"), bytes(42L), 60_000L))
                .isEqualTo("{\"key\":\"k\",\"value\":{\"long\":42},\"ttl-ms\":60000}");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "x | invalid JSON object",
                "[[]] | invalid JSON object: found an array",
                "{key:\"k\",\"value\":\"v\"} | invalid JSON object",
                "// a comment | invalid JSON object",
                "[{\"key\":\"k\",\"value\":'v'}] | at or after 'value'",
                "{\"key\":\"k\"} | needs a key and a value",
                "{\"key\":\"k\",\"value\":\"v\"} x | invalid JSON object",
                "{\"key\":\"k\",\"value\":1} | the value must be a string, or an object with long, int or base64, not a number",
                "{\"key\":null,\"value\":\"v\"} | the key must be a string",
                "{\"key\":\"k\",\"value\":{\"long\":1.5}} | long must be a whole number of at most 64 bits, not 1.5",
                "{\"key\":\"k\",\"value\":{\"int\":3000000000}} | int must be a whole number of at most 32 bits",
                "{\"key\":\"k\",\"value\":{}} | the value is an empty object",
                "{\"key\":\"k\",\"value\":{\"int\":1,\"long\":1}} | the value has more than one type",
                "{\"key\":\"k\",\"value\":\"v\",\"ttl-ms\":true} | ttl-ms must be a whole number, not true or false",
                "{\"key\":\"k\" \"value\":\"v\"} | missing or unexpected quote, comma, colon or bracket, at or after 'key'",
                "{\"key\":\"k\",\"value\":\"v | it is truncated",
                "{\"key\":\"k\",\"value\":{\"float\":1}} | unknown type 'float'; expected one of long, int, base64",
                "{\"key\":\"k\",\"value\":{\"base64\":\"#\"}} | invalid base64",
                "{\"key\":\"k\",\"value\":\"v\",\"ttl-ms\":0} | ttl-ms must be positive",
                "{\"key\":17,\"value\":\"v\"} | add --key-type"
            })
    void explainsInvalidEntries(String line, String error) {
        assertThatThrownBy(() -> read(line))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(error)
                .message()
                .doesNotContain("JsonReader", "Expected")
                .hasLineCount(1);
    }

    @Test
    void aTimeToLiveOfNullCountsAsAbsent() throws IOException {
        assertThat(read("{\"key\":\"k\",\"value\":\"v\",\"ttl-ms\":null}"))
                .containsExactly(new EntryLine(bytes("k"), bytes("v"), null));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{A}\n{B}\n",
                "\r\n{A}\r\n\r\n{B}",
                "[{A},{B}]",
                "[\n  {A},\n  {B}\n]\n",
                "[\n\n{A}\n,{B}\n]",
                "[{A}]\n[]\n[{B}]",
                "{\n  A\n}\n{\n  B\n}\n"
            })
    void readsJsonLinesAndArrays(String form) throws IOException {
        String text = form.replace("A", "\"key\": \"{a}\\\"\", \"value\": {\"long\": 1}")
                .replace("B", "\"key\":\"b\",\"value\":\"]\"");
        assertThat(read(text))
                .containsExactly(
                        new EntryLine(bytes("{a}\""), bytes(1L), null), new EntryLine(bytes("b"), bytes("]"), null));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{A}#{A#{A}#{A} | 2 | missing or unexpected quote, comma, colon or bracket, at or after 'value'",
                "{A}#{\"key\":\"k#{A} | 2 | missing or unexpected quote",
                "{A}##{A# | 3 | truncated",
                "{A}#x{A} | 2 | invalid JSON object",
                "{A}#17#{A} | 2 | found a number",
                "[#{A},#{#\"key\":\"k\"#}#] | 3 | needs a key and a value",
                "[{A}#{A}] | 2 | a comma is missing",
                "[{A},#] | 2 | a comma is missing or extra",
                "[{A},#{A} | 2 | its ] is missing",
            })
    void reportsErrorsWithTheirLine(String form, int line, String error) {
        for (String lineBreak : List.of("\n", "\r\n")) {
            EntryReader reader = reader(new StringReader(
                    form.replace("A", "\"key\":\"k\",\"value\":\"v\"").replace("#", lineBreak)));
            assertThatThrownBy(() -> entries(reader))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining(error);
            assertThat(reader.line()).isEqualTo(line);
        }
    }

    @ParameterizedTest
    @CsvSource({"'',' '", "[,','"})
    void readsOnlyAsFarAsTheEntryNeeds(String start, String separator) throws IOException {
        StringReader text = new StringReader(start + ("{\"key\":\"k\",\"value\":\"v\"}" + separator).repeat(10_000));
        assertThat(reader(text).next(field -> {})).isEqualTo(new EntryLine(bytes("k"), bytes("v"), null));
        assertThat(text.skip(Long.MAX_VALUE)).as("unread characters").isGreaterThan(200_000);
    }
}
