package io.concordcache.raft.marshal.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.marshal.ClassFilter;
import io.concordcache.raft.marshal.GraphOptions;
import io.concordcache.raft.marshal.MarshalInternals;
import io.concordcache.raft.marshal.Marshaller;
import io.concordcache.raft.marshal.StandardMarshaller;
import io.concordcache.raft.marshal.key.KeyMarshaller;
import java.io.IOException;
import java.io.InputStream;
import java.io.Serializable;
import java.time.DayOfWeek;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The encodings that commit 1f6add58 introduced for 0.5.0 stay stable. Neither the golden file nor these samples may be edited. */
class GoldenCacheFormsTest {
    static final StandardMarshaller STANDARD = new StandardMarshaller(
            ClassFilter.of(List.of("io.concordcache.**")), GoldenCacheFormsTest.class.getClassLoader());
    static final Marshaller KEYS = new KeyMarshaller(STANDARD, Object.class).forApplicationKeys();
    static final Marshaller VALUES = MarshalInternals.with(STANDARD, GraphOptions.forValues(10_000));
    static final Marshaller JSON = new JsonMarshaller(STANDARD, List.of(Report.class));

    static class Base {
        long id;
    }

    static class Entity extends Base implements Serializable {
        private static final long serialVersionUID = 1;
    }

    static class Search implements Serializable {
        private static final long serialVersionUID = 1;
        final Set<String> columns = new LinkedHashSet<>(List.of("size", "color"));
    }

    static class Hashed implements Serializable {
        private static final long serialVersionUID = 1;
        final DayOfWeek day = DayOfWeek.MONDAY;
        final int hash = day.hashCode();
    }

    static class Report {
        HashSet<String> columns;
    }

    private static byte[] golden(String name) throws IOException {
        try (InputStream in = GoldenCacheFormsTest.class.getResourceAsStream("cache-forms.properties")) {
            Properties forms = new Properties();
            forms.load(in);
            return HexFormat.of().parseHex(forms.getProperty(name));
        }
    }

    @Test
    void keysHaveTheBytesThatAnotherJvmWrote() throws IOException {
        assertThat(KEYS.marshal(new Search())).isEqualTo(golden("ordered-key"));
        assertThat(KEYS.marshal(new Hashed())).isEqualTo(golden("hashed-key"));
    }

    @Test
    void valuesAreRead() throws IOException {
        assertThat((Set<?>) VALUES.unmarshal(golden("inherited-fields")))
                .singleElement()
                .isInstanceOfSatisfying(
                        Entity.class, entity -> assertThat(entity.id).isEqualTo(7));
        assertThat(((Report) JSON.unmarshal(golden("patched-json"))).columns).containsExactly("b", "a");
    }
}
