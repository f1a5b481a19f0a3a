package io.concordcache.raft.marshal.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.marshal.ClassFilter;
import io.concordcache.raft.marshal.StandardMarshaller;
import java.math.BigDecimal;
import java.time.DayOfWeek;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class StoredValueFormatterTest {
    record Price(BigDecimal amount, String currency) {}

    record Offer(String item, Price price, DayOfWeek day, boolean sold, byte[] image, String note) {}

    private static byte[] bytes(Object value) {
        return new StandardMarshaller(ClassFilter.of(List.of("**")), StoredValueFormatterTest.class.getClassLoader())
                .marshal(value);
    }

    @Test
    void recordsAreReadableWithoutTheirClasses() {
        assertThat(StoredValueFormatter.of(bytes(new Offer(
                        "tea", new Price(new BigDecimal("3.10"), "EUR"), DayOfWeek.MONDAY, true, new byte[3], null))))
                .isEqualTo("Offer(item=tea, price=Price(amount=3.10, currency=EUR), day=DayOfWeek.MONDAY, sold=true,"
                        + " image=4 bytes, note=null)");
        assertThat(StoredValueFormatter.of(bytes(DayOfWeek.MONDAY))).isEqualTo("DayOfWeek.MONDAY");
    }

    @Test
    void otherOrCorruptBytesHaveNoText() {
        assertThat(StoredValueFormatter.of(bytes("text"))).isNull();
        assertThat(StoredValueFormatter.of(new byte[0])).isNull();
        byte[] price = bytes(new Price(BigDecimal.ONE, "EUR"));
        for (int length = 1; length < price.length; length++) {
            assertThat(StoredValueFormatter.of(Arrays.copyOf(price, length))).isNull();
        }
    }
}
