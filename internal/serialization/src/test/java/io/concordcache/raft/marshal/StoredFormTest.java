package io.concordcache.raft.marshal;

import static io.concordcache.raft.marshal.Samples.crafted;
import static io.concordcache.raft.marshal.Samples.marshaller;
import static io.concordcache.raft.marshal.Samples.roundTrip;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.Serializable;
import java.net.InetAddress;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLConnection;
import java.net.URLStreamHandler;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@SuppressWarnings("deprecation") // the constructors of URL accept more than URI does
class StoredFormTest {
    /** A protocol handler that counts host lookups and never connects. */
    private static final class Counting extends URLStreamHandler {
        static int lookedFor;

        @Override
        protected InetAddress getHostAddress(URL url) {
            lookedFor++;
            return InetAddress.getLoopbackAddress();
        }

        @Override
        protected int getDefaultPort() {
            return 7;
        }

        @Override
        protected URLConnection openConnection(URL url) {
            return new URLConnection(url) {
                @Override
                public void connect() {}

                @Override
                public ByteArrayInputStream getInputStream() {
                    return new ByteArrayInputStream(new byte[] {1, 2});
                }
            };
        }
    }

    @BeforeAll
    static void know() {
        URL.setURLStreamHandlerFactory(protocol -> protocol.equals("counting") ? new Counting() : null);
    }

    private final StandardMarshaller marshaller = marshaller();

    static Stream<Object> values() {
        List<String> list = new ArrayList<>(List.of("a", "b", "c"));
        Map<String, Integer> map = new LinkedHashMap<>(Map.of("a", 1));
        return Stream.of(
                Optional.of("a"),
                Optional.empty(),
                Optional.of(Optional.of(List.of(1))),
                OptionalInt.of(1),
                OptionalInt.empty(),
                OptionalLong.of(1),
                OptionalLong.empty(),
                OptionalDouble.of(1),
                OptionalDouble.empty(),
                Path.of("a", "b"),
                list.subList(1, 3),
                List.of(1, 2, 3).subList(0, 2),
                Collections.unmodifiableList(list.subList(0, 1)),
                map.keySet(),
                map.entrySet(),
                map.entrySet().iterator().next(),
                new TreeMap<>(map).navigableKeySet(),
                new HashMap<>(Map.of("a", list.subList(0, 2))));
    }

    @ParameterizedTest
    @MethodSource("values")
    void roundTrips(Object value) {
        assertThat(roundTrip(marshaller, value)).isEqualTo(value);
    }

    @Test
    void mapValuesKeepTheirOrder() {
        Collection<Integer> values = new LinkedHashMap<>(new TreeMap<>(Map.of("a", 1, "b", 2))).values();
        assertThat(roundTrip(marshaller, values)).containsExactly(1, 2);
    }

    static class Holder implements Serializable {
        final Optional<String> name = Optional.of("a");
        final Path path = Path.of("a");
        final Path[] paths = {path};
        final Set<String> keys = new TreeMap<>(Map.of("a", 1)).keySet();
    }

    @Test
    void nonSerializableJdkTypesRoundTripInFields() {
        Holder read = roundTrip(marshaller(Holder.class), new Holder());
        assertThat(read.name).hasValue("a");
        assertThat(read.path).isEqualTo(Path.of("a"));
        assertThat(read.paths).containsExactly(Path.of("a"));
        assertThat(read.keys).containsExactly("a");
    }

    @Test
    void urlsDoNoDnsLookupOnWriteOrRead() throws Exception {
        URL url = new URL("counting://anna@here/a%20b?c=d#e");
        Counting.lookedFor = 0;
        URL read = roundTrip(marshaller, url);
        assertThat(Counting.lookedFor).isZero();
        assertThat(read).hasToString(url.toString());
        assertThat(List.of(
                        read.getProtocol(),
                        read.getAuthority(),
                        read.getUserInfo(),
                        read.getHost(),
                        read.getPath(),
                        read.getQuery(),
                        read.getRef()))
                .containsExactly("counting", "anna@here", "anna", "here", "/a%20b", "c=d", "e");
        assertThat(read.getDefaultPort()).isEqualTo(7);
        assertThat(read.openStream().readAllBytes()).containsExactly(1, 2);
        // After deserialization it behaves like any other URL.
        assertThat(read).isEqualTo(url).hasSameHashCodeAs(url);
        assertThat(url).isEqualTo(read);
        assertThat(new URL(read, "/f#g")).hasToString("counting://anna@here/f#g");
        assertThat(new URL(read, "f")).hasToString("counting://anna@here/f");
        assertThat(roundTrip(marshaller, new URL[] {url})).containsExactly(url);
        assertThat(roundTrip(marshaller, read)).isEqualTo(url);
    }

    @Test
    void setsOfUrlsDoNoDnsLookupOnRead() throws Exception {
        URL url = new URL("counting://here/");
        Set<URL> set = new HashSet<>(Set.of(url));
        byte[] bytes = marshaller.marshal(set);
        Counting.lookedFor = 0;
        Set<?> read = (Set<?>) marshaller.unmarshal(bytes);
        assertThat(Counting.lookedFor).isZero();
        assertThat(read.contains(url)).isTrue();
        assertThat(read.contains(new URL("counting://here/"))).isTrue();
    }

    /** The stream is built by hand, since a real set has always hashed its URLs. */
    @Test
    void setsOfUnhashedUrlsDoNoDnsLookup() throws Exception {
        byte[] bytes = marshaller.marshal(new HashSet<>(Set.of(new URL("counting://here/"))));
        int hash = new URL("counting://here/").hashCode();
        int at = 0;
        while (java.nio.ByteBuffer.wrap(bytes).getInt(at) != hash) {
            at++;
        }
        java.nio.ByteBuffer.wrap(bytes).putInt(at, -1);
        Counting.lookedFor = 0;
        assertThat((Set<?>) marshaller.unmarshal(bytes)).hasSize(1);
        assertThat(Counting.lookedFor).isZero();
    }

    @Test
    void jdkSerializedUrlsAreRejected() throws MalformedURLException {
        byte[] bytes = crafted(new URL("counting://here/"));
        assertThatThrownBy(() -> marshaller.unmarshal(bytes))
                .isInstanceOf(MarshalException.class)
                .hasMessageContaining("java.net.URL is not allowed");
    }

    @Test
    void otherNonSerializableObjectsAreRejected() {
        assertThatThrownBy(() -> marshaller.marshal(new Object()))
                .isInstanceOf(MarshalException.class)
                .hasMessageContaining("java.io.Serializable");
    }

    /** Not {@code Serializable}, and not plain data: its constructor has a side effect. */
    record Eager(String text) {
        static int made;

        Eager {
            made++;
            System.setProperty("concord.test.eager", text);
        }
    }

    @Test
    void aRecordWithConstructorSideEffectsIsNotInstantiated() {
        Object value = new ArrayList<>(List.of(new Eager("a")));
        ClassLoader loader = getClass().getClassLoader();
        StandardMarshaller careful = new StandardMarshaller(ClassFilter.of(FilterMode.DEFAULT, List.of()), loader);
        StandardMarshaller careless = new StandardMarshaller(ClassFilter.of(FilterMode.OFF, List.of()), loader);
        byte[] bytes = careless.marshal(value);
        int before = Eager.made;
        assertThatThrownBy(() -> careful.unmarshal(bytes))
                .isInstanceOf(MarshalException.class)
                .hasMessageContaining("Eager");
        assertThat(Eager.made).isEqualTo(before);
        assertThatThrownBy(() -> careful.marshal(value))
                .isInstanceOf(MarshalException.class)
                .hasMessageContaining("Eager");
        assertThat(careless.unmarshal(bytes)).isEqualTo(value);
    }
}
