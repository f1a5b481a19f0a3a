package io.concordcache.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.admin.CacheText;
import io.concordcache.admin.EntryText;
import io.concordcache.raft.core.Bytes;
import java.io.IOException;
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

    private static EntryLine read(String line) {
        return EntryLine.read(line, CacheText.definition("untyped", null, null, null), null, field -> {});
    }

    @Test
    void whatIsWrittenIsReadTheSame() {
        List<Object> values = List.of(
                "",
                "text",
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
                assertThat(read(line)).isEqualTo(new EntryLine(bytes(key), bytes(value), 5L));
            }
        }
        Bytes raw = Bytes.wrap(new byte[] {(byte) 0xff, 0, 1});
        assertThat(read(EntryLine.write(raw, raw, null))).isEqualTo(new EntryLine(raw, raw, null));
    }

    @Test
    void textsAndNumbersCanBeReadByPeople() {
        assertThat(EntryLine.write(bytes("k"), bytes(42L), 60_000L))
                .isEqualTo("{\"key\":\"k\",\"value\":{\"long\":42},\"ttl-ms\":60000}");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "x | invalid JSON object",
                "[] | invalid JSON object",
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
    void whatIsNoEntryIsNamed(String line, String error) {
        assertThatThrownBy(() -> read(line))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(error)
                .message()
                .doesNotContain("JsonReader", "Expected")
                .hasLineCount(1);
    }

    @Test
    void aTimeToLiveOfNullCountsAsAbsent() {
        assertThat(read("{\"key\":\"k\",\"value\":\"v\",\"ttl-ms\":null}"))
                .isEqualTo(new EntryLine(bytes("k"), bytes("v"), null));
    }

    private static List<EntryLine> entries(String text) throws IOException {
        EntryTexts texts = new EntryTexts(new StringReader(text));
        List<EntryLine> entries = new ArrayList<>();
        for (String each = texts.next(); each != null; each = texts.next()) {
            entries.add(read(each));
        }
        return entries;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{A}\n{B}\n",
                "\r\n{A}\r\n\r\n{B}",
                "[{A},{B}]",
                "[\n  {A},\n  {B}\n]\n",
                "[\n\n{A}\n,{B},\n]",
                "[{A}]\n[{B}]",
                "{\n  A\n}\n{\n  B\n}\n"
            })
    void objectsStandInLinesOrInAnArray(String form) throws IOException {
        String text = form.replace("A", "\"key\": \"{a}\\\"\", \"value\": {\"long\": 1}")
                .replace("B", "\"key\":\"b\",\"value\":\"]\"");
        assertThat(entries(text))
                .containsExactly(
                        new EntryLine(bytes("{a}\""), bytes(1L), null), new EntryLine(bytes("b"), bytes("]"), null));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{A}#{A#{A}#{A} | 2 | truncated",
                "{A}#{\"key\":\"k#{A} | 2 | truncated",
                "{A}#x{A} | 2 | invalid JSON object",
                "[{A}#{A}] | 2 | a comma is missing",
                "[{A},#{A} | 2 | its ] is missing",
            })
    void whatIsWrongBetweenObjectsIsToldWithItsLine(String form, int line, String error) {
        EntryTexts texts = new EntryTexts(new StringReader(
                form.replace("A", "\"key\":\"k\",\"value\":\"v\"").replace("#", "\n")));
        assertThatThrownBy(() -> {
                    for (String each = texts.next(); each != null; each = texts.next()) {
                        assertThat(read(each)).isNotNull();
                    }
                })
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(error);
        assertThat(texts.line()).isEqualTo(line);
    }
}
