package io.concordcache.raft.marshal.json;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.marshal.ClassFilter;
import io.concordcache.raft.marshal.FilterMode;
import io.concordcache.raft.marshal.StandardMarshaller;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * JSON values of 0.3.0 stay readable with either version of Jackson. Commit e16e0ba6 wrote the golden file by
 * marshalling {@link #VALUES} with both. Neither the file nor these samples may be edited.
 */
class GoldenJsonTest {
    static final List<JsonCodec> CODECS = List.of(new Jackson2Codec(), new Jackson3Codec());

    private static final List<Line> LINES = List.of(new Line("thé", new BigDecimal("1.50")), new Line(null, null));

    static final Map<String, Object> VALUES = Map.of(
            "generic",
            LINES,
            "record",
            new Order(
                    LINES,
                    new UUID(1, 2),
                    ZonedDateTime.parse("2026-03-01T10:00+01:00[Europe/Paris]"),
                    new Date(5),
                    Map.of(DayOfWeek.FRIDAY, Duration.ofHours(8))));

    record Line(String article, BigDecimal price) {}

    record Order(List<Line> lines, UUID id, ZonedDateTime placed, Date paid, Map<DayOfWeek, Duration> hours) {}

    static JsonMarshaller marshaller(JsonCodec codec) {
        Type lines = Order.class.getRecordComponents()[0].getGenericType();
        return new JsonMarshaller(
                codec,
                new StandardMarshaller(ClassFilter.of(FilterMode.DEFAULT, List.of()), Order.class.getClassLoader()),
                List.of(Order.class, lines));
    }

    /** Only reads, because a newer Jackson may format differently. */
    @ParameterizedTest
    @FieldSource("CODECS")
    void valuesAreRead(JsonCodec codec) throws IOException {
        try (InputStream in = requireNonNull(getClass().getResourceAsStream("/golden/json-0.3.0.txt"))) {
            assertThat(new String(in.readAllBytes(), StandardCharsets.US_ASCII).lines())
                    .filteredOn(line -> !line.startsWith("#"))
                    .hasSize(CODECS.size() * VALUES.size())
                    .allSatisfy(line -> {
                        String[] words = line.split(" ");
                        assertThat(marshaller(codec).unmarshal(HexFormat.of().parseHex(words[2])))
                                .isEqualTo(VALUES.get(words[1]));
                    });
        }
    }
}
