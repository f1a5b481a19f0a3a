package io.concordcache.raft.marshal.result;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.concordcache.raft.marshal.ClassFilter;
import io.concordcache.raft.marshal.GraphOptions;
import io.concordcache.raft.marshal.MarshalException;
import io.concordcache.raft.marshal.MarshalInternals;
import io.concordcache.raft.marshal.Marshaller;
import io.concordcache.raft.marshal.StandardMarshaller;
import io.concordcache.raft.marshal.compress.CompressingMarshaller;
import io.concordcache.raft.marshal.compress.Compression;
import io.concordcache.raft.marshal.json.JsonMarshaller;
import java.io.Serializable;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.node.JsonNodeFactory;

@SuppressWarnings("serial") // there is only one version
class ResultMarshallerTest {
    private static final int MAX_BYTES = 1 << 20;
    private static final StandardMarshaller STANDARD = MarshalInternals.with(
            new StandardMarshaller(ClassFilter.of(List.of("**")), ResultMarshallerTest.class.getClassLoader()),
            GraphOptions.forValues(MAX_BYTES));

    enum Unit {
        GRAM
    }

    record Line(@JsonProperty(value = "n", required = true) String name, Unit unit) {}

    static class Note implements Serializable {
        String text = "text ".repeat(1000);
        transient int views;
    }

    /** Has the field that Hibernate's bytecode enhancement adds. */
    static class Enhanced implements Serializable {
        final transient Object $$_hibernate_attributeInterceptor;

        Enhanced(boolean isIncomplete) {
            $$_hibernate_attributeInterceptor = new Interceptor(isIncomplete);
        }
    }

    public record Interceptor(boolean hasAnyUninitializedAttributes) {}

    static Stream<Marshaller> formats() {
        return Stream.<Marshaller>of(STANDARD, new JsonMarshaller(STANDARD, List.of(Line.class, Note.class)))
                .flatMap(plain -> Stream.of(Compression.OFF, Compression.LZ4)
                        .map(compression -> new CompressingMarshaller(plain, compression, 100, MAX_BYTES)));
    }

    private static void assertMiss(Marshaller reader, byte[] bytes) {
        assertThatThrownBy(() -> reader.unmarshal(bytes))
                .matches(e -> ((MarshalException) e).isOfOtherVersion()
                        && !MarshalInternals.isOfUndeclaredType((MarshalException) e));
    }

    /** The plain marshaller reads as 0.7.0 does. */
    @ParameterizedTest
    @MethodSource("formats")
    void onlyAReaderWithTheSameShapesHits(Marshaller plain) {
        for (Object value : List.of(new Line("tea", Unit.GRAM), new Note())) {
            byte[] bytes =
                    new ResultMarshaller(plain, STANDARD).marshalChecked(value).bytes();
            ResultMarshaller reader = new ResultMarshaller(plain, STANDARD);
            assertThat(reader.unmarshal(bytes)).usingRecursiveComparison().isEqualTo(value);
            assertThat(ResultEnvelope.payloadOf(bytes))
                    .isEqualTo(reader.marshal(value))
                    .isEqualTo(plain.marshal(value));

            assertMiss(plain, bytes);
            assertMiss(
                    reader,
                    ResultEnvelope.wrap(
                            ResultEnvelope.header(1, ResultEnvelope.classNamesOf(bytes)), plain.marshal(value)));
            assertMiss(
                    reader,
                    ResultEnvelope.wrap(ResultEnvelope.header(1, List.of("shop.Removed")), plain.marshal(value)));
            for (int length = 18; length < 100; length++) {
                assertMiss(reader, Arrays.copyOf(bytes, length));
            }
        }
    }

    @ParameterizedTest
    @MethodSource("formats")
    void aLossIsNamed(Marshaller plain) {
        ResultMarshaller results = new ResultMarshaller(plain, STANDARD);
        Note note = new Note();
        assertThat(results.findLoss(note)).isNull();
        note.views = 1;
        assertThat(results.findLoss(note)).contains("field views");
    }

    /** Is read as the application's own instance. */
    static class Country implements Serializable {
        static final Country KNOWN = new Country("Germany");

        private String name;

        Country(String name) {
            this.name = name;
        }

        String getName() {
            return name;
        }

        private Object readResolve() {
            return KNOWN;
        }
    }

    @Test
    void theComparisonLeavesASharedObjectUnchanged() {
        assertThat(new ResultMarshaller(STANDARD, STANDARD).findLoss(new Country("Deutschland")))
                .contains("field name");
        assertThat(Country.KNOWN.getName()).isEqualTo("Germany");
    }

    @Test
    void aTreeOfJackson3KeepsItsNumbers() {
        ResultMarshaller results = new ResultMarshaller(STANDARD, STANDARD);
        var tree = JsonNodeFactory.instance.objectNode().put("count", 1);
        assertThat(results.findLoss(tree)).isNull();
        tree.putArray("prices").add(new BigDecimal("12345678901234567.10"));
        assertThat(results.findLoss(tree)).contains("/prices/0");
    }

    @Test
    void anEnhancedEntityNeedsItsLazyAttributes() {
        ResultMarshaller results = new ResultMarshaller(STANDARD, STANDARD);
        assertThat(results.findLoss(new Enhanced(false))).isNull();
        assertThat(results.findLoss(new Enhanced(true))).contains("lazy attributes");
    }

    /** Instances share their results only if they compute the same fingerprint. */
    @Test
    void theEnvelopeIsTheSameInEachJvm() {
        byte[] bytes = new ResultMarshaller(STANDARD, STANDARD)
                .marshalChecked(new Line("tea", Unit.GRAM))
                .bytes();
        assertThat(HexFormat.of().formatHex(bytes))
                .startsWith("390f01636f6e636f72642e726573756c7452d98cbe1764dd173e01696f2e");
    }
}
