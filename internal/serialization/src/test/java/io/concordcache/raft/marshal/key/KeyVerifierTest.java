package io.concordcache.raft.marshal.key;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.marshal.ClassFilter;
import io.concordcache.raft.marshal.FilterMode;
import io.concordcache.raft.marshal.MarshalException;
import io.concordcache.raft.marshal.RandomGraph;
import io.concordcache.raft.marshal.StandardMarshaller;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.net.URI;
import java.net.URL;
import java.sql.Timestamp;
import java.time.DayOfWeek;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Two unequal keys never have the same bytes, nor the same fingerprint. */
class KeyVerifierTest {
    private static final ThreadLocal<String> TENANT = new ThreadLocal<>();

    private final KeyMarshaller keys = new KeyMarshaller(
            new StandardMarshaller(
                    ClassFilter.of(FilterMode.OFF, List.of()), getClass().getClassLoader()),
            Object.class);

    /** Compares what {@link #state} returns. */
    abstract static class Compared {
        abstract Object state();

        @Override
        public boolean equals(Object other) {
            return other instanceof Compared that
                    && getClass() == that.getClass()
                    && Objects.equals(state(), that.state());
        }

        @Override
        public int hashCode() {
            return Objects.hashCode(state());
        }
    }

    abstract static class TenantScoped extends Compared {
        final String tenant = TENANT.get();
    }

    /** Equals its deserialized copy, because the superclass reads the same thread-local. */
    static final class Inherited extends TenantScoped implements Serializable {
        @Override
        Object state() {
            return tenant;
        }
    }

    static final class Resolving extends TenantScoped implements Serializable {
        @Override
        Object state() {
            return tenant;
        }

        private Object readResolve() {
            return this;
        }

        private void writeObject(ObjectOutputStream out) throws IOException {
            out.defaultWriteObject();
        }
    }

    /** Compares state that its part's own equals ignores. */
    static final class Outer extends Compared implements Serializable {
        final Sound part = new Sound();

        Outer() {
            part.tenant = "";
            part.scope = TENANT.get();
        }

        @Override
        Object state() {
            return part.scope;
        }
    }

    static final class Constant implements Serializable {}

    record Digest(byte[] bytes, EnumSet<DayOfWeek> days) {}

    static final class Transient extends Compared implements Serializable {
        final transient String tenant = TENANT.get();

        @Override
        Object state() {
            return tenant;
        }
    }

    /** Equals its deserialized copy on the same thread. */
    static final class Refilled extends Compared implements Serializable {
        transient String tenant = TENANT.get();

        @Override
        Object state() {
            return tenant;
        }

        private void readObject(ObjectInputStream in) throws IOException, ClassNotFoundException {
            in.defaultReadObject();
            tenant = TENANT.get();
        }
    }

    /** Its transient field is a function of a written one. */
    static final class Derived extends Compared implements Serializable {
        final String tenant = TENANT.get();
        transient String label = "of " + tenant;

        @Override
        Object state() {
            return label;
        }

        private void readObject(ObjectInputStream in) throws IOException, ClassNotFoundException {
            in.defaultReadObject();
            label = "of " + tenant;
        }
    }

    static final class WithoutEquals implements Serializable {
        final transient String tenant = TENANT.get();
    }

    static final class Replaced extends Compared implements Serializable {
        final String tenant = TENANT.get();

        @Override
        Object state() {
            return tenant;
        }

        private Object writeReplace() {
            return "key";
        }
    }

    static final class Ordered extends Compared implements Serializable {
        final Set<String> columns =
                new LinkedHashSet<>(TENANT.get().equals("a") ? List.of("x", "y") : List.of("y", "x"));

        @Override
        Object state() {
            return new ArrayList<>(columns);
        }
    }

    /** The array is never equal to its copy, which must not excuse the lost order. */
    static final class OrderedWithArray extends Compared implements Serializable {
        final Set<String> columns = new Ordered().columns;
        final String[] tags = {"new"};

        @Override
        Object state() {
            return List.of(new ArrayList<>(columns), List.of(tags));
        }
    }

    /** Without a host, so that comparing it needs no DNS. */
    private static URL url() {
        try {
            return URI.create("file:/report").toURL();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /** Has no equals, and its list leads back to it. */
    static final class Cyclic implements Serializable {
        final String tenant = TENANT.get();
        final List<Object> siblings = new ArrayList<>(List.of(this));
    }

    static final class Restored extends Compared implements Serializable {
        transient String tenant = TENANT.get();

        @Override
        Object state() {
            return tenant;
        }

        private void writeObject(ObjectOutputStream out) throws IOException {
            out.defaultWriteObject();
            out.writeUTF(tenant);
        }

        private void readObject(ObjectInputStream in) throws IOException, ClassNotFoundException {
            in.defaultReadObject();
            tenant = in.readUTF();
        }
    }

    abstract static class WithLock extends Compared {
        final Object lock = new Object();
    }

    static final class Sound extends WithLock implements Serializable {
        String tenant = TENANT.get();
        transient String scope = "ignored";

        @Override
        Object state() {
            return tenant;
        }
    }

    record Holder(Object part) {}

    static final class ComparesIdentity implements Serializable {
        int number = 1;
    }

    private static final List<UnaryOperator<Object>> PLACES = List.of(
            part -> part,
            part -> List.of(1, part),
            part -> Map.of("k", Optional.of(part)),
            Holder::new,
            part -> Set.of(List.of(part, new Constant()), 1),
            part -> new Object[] {"eu", new Holder(Arrays.asList(part))});

    private static Object ofTenant(String tenant, Function<String, Object> make) {
        TENANT.set(tenant);
        return make.apply(tenant);
    }

    /** Returns null if the key is rejected. */
    private String bytes(Object key) {
        try {
            return HexFormat.of().formatHex(keys.marshal(key));
        } catch (MarshalException e) {
            assertThat(e).hasMessageContaining("unequal keys would share an entry");
            return null;
        }
    }

    @Test
    void keysThatLoseStateAreRefusedInEveryPlace() {
        List<Function<String, Object>> losing = List.of(
                tenant -> new Inherited(),
                tenant -> new Resolving(),
                tenant -> new Outer(),
                tenant -> new Refilled(),
                tenant -> new OrderedWithArray(),
                tenant -> new Transient(),
                tenant -> new WithoutEquals(),
                tenant -> new Replaced(),
                tenant -> List.of(url(), new Ordered()),
                tenant -> List.of(url(), new Refilled()),
                tenant -> new Ordered());
        for (Function<String, Object> make : losing) {
            for (UnaryOperator<Object> place : PLACES) {
                Object one = place.apply(ofTenant("a", make));
                String ofOne = bytes(one);
                Object other = place.apply(ofTenant("b", make));
                String ofOther = bytes(other);
                assertThat(ofOne == null || ofOther == null)
                        .as("%s in %s", make.apply("").getClass(), one)
                        .isTrue();
                KeyFingerprint fingerprint = KeyFingerprint.of(one);
                assertThat(fingerprint == null || !fingerprint.equals(KeyFingerprint.of(other)))
                        .isTrue();
            }
        }
    }

    @Test
    void losslessKeysAreAcceptedAndDistinct() {
        for (Function<String, Object> make : List.<Function<String, Object>>of(
                tenant -> new Restored(),
                tenant -> new Sound(),
                tenant -> new Derived(),
                tenant -> new Cyclic(),
                tenant -> List.of(url(), new Derived(), new LinkedHashSet<>(List.of(tenant, "0"))),
                tenant -> List.of(new Constant(), new LinkedHashSet<>(List.of(tenant, "0"))),
                tenant -> new Digest(new byte[] {(byte) tenant.charAt(0)}, EnumSet.of(DayOfWeek.MONDAY)),
                tenant -> List.of(new Restored(), new ComparesIdentity()))) {
            for (UnaryOperator<Object> place : PLACES) {
                assertThat(bytes(place.apply(ofTenant("a", make))))
                        .isNotNull()
                        .isEqualTo(bytes(place.apply(ofTenant("a", make))))
                        .isNotEqualTo(bytes(place.apply(ofTenant("b", make))));
            }
        }
    }

    static final class Query implements Serializable {
        final Object columns;

        Query(Object columns) {
            this.columns = columns;
        }
    }

    private static Map<String, Integer> linkedMap(List<String> names) {
        Map<String, Integer> map = new LinkedHashMap<>();
        names.forEach(name -> map.put(name, 1));
        return map;
    }

    @Test
    void keysWithoutEqualsThatDifferInOrderNeverShareBytes() {
        List<Function<List<String>, Object>> ordered = List.of(
                names -> new Query(linkedMap(names)),
                names -> new Query(Collections.unmodifiableMap(linkedMap(names))),
                names -> new Query(List.of(Map.of("sort", linkedMap(names)))),
                names -> new Query(new LinkedHashMap<?, ?>[] {new LinkedHashMap<>(linkedMap(names))}),
                names -> new Query(new LinkedHashSet<>(names)),
                names -> new Query(new CopyOnWriteArraySet<>(names)),
                names -> {
                    Set<String> sorted = new TreeSet<>(names.get(0).equals("a") ? null : Collections.reverseOrder());
                    sorted.addAll(names);
                    return new Query(sorted);
                },
                names -> Collections.unmodifiableCollection(new LinkedHashSet<>(names)));
        assertThat(ordered).allSatisfy(make -> {
            for (UnaryOperator<Object> place : PLACES) {
                Object ascending = place.apply(make.apply(List.of("a", "b")));
                Object descending = place.apply(make.apply(List.of("b", "a")));
                assertThat(bytes(ascending)).isNotNull().isNotEqualTo(bytes(descending));
                KeyFingerprint fingerprint = KeyFingerprint.of(ascending);
                assertThat(fingerprint == null || !fingerprint.equals(KeyFingerprint.of(descending)))
                        .isTrue();
            }
        });
    }

    @Test
    void orderIsIgnoredWhereEqualsIgnoresItOrItIsUnspecified() {
        List<Function<List<String>, Object>> unordered = List.of(
                KeyVerifierTest::linkedMap,
                names -> new Holder(linkedMap(names)),
                names -> new Query(new HashMap<>(linkedMap(names))),
                names -> new Query(new TreeSet<>(names)),
                names -> Collections.unmodifiableCollection(new HashSet<>(names)));
        assertThat(unordered).allSatisfy(make -> {
            for (UnaryOperator<Object> place : PLACES) {
                // These strings have the same hash code, so a hash table keeps their insertion order.
                assertThat(bytes(place.apply(make.apply(List.of("BB", "Aa")))))
                        .isNotNull()
                        .isEqualTo(bytes(place.apply(make.apply(List.of("Aa", "BB")))));
            }
        });
    }

    @SuppressWarnings("EqualsHashCode") // only its memoized fields matter
    static final class Memoizing implements Serializable {
        final String name = "report";
        transient String text;
        transient int hash;

        @Override
        public String toString() {
            text = text == null ? name + Objects.toString(TENANT.get(), "") : text;
            return text;
        }

        @Override
        public int hashCode() {
            hash = hash == 0 ? name.hashCode() : hash;
            return hash;
        }
    }

    @Test
    void aMemoizedFieldIsIgnoredIfStoredFieldsDetermineIt() {
        for (UnaryOperator<Object> place : PLACES) {
            TENANT.remove();
            Memoizing key = new Memoizing();
            String fresh = bytes(place.apply(key));
            assertThat(key).hasToString("report");
            assertThat(bytes(place.apply(key))).isNotNull().isEqualTo(fresh);
            assertThat(key).hasSameHashCodeAs("report");
            assertThat(bytes(place.apply(key))).isEqualTo(fresh);

            TENANT.set(" of a");
            Memoizing ofTenant = new Memoizing();
            assertThat(ofTenant).hasToString("report of a");
            assertThat(bytes(place.apply(ofTenant))).isNull();
        }
    }

    @Test
    void aLargeSetOfPartsWithoutEqualsIsAccepted() {
        Set<ComparesIdentity> parts = new LinkedHashSet<>();
        for (int i = 0; i < 5_000; i++) {
            ComparesIdentity part = new ComparesIdentity();
            part.number = i;
            parts.add(part);
        }
        assertThat(bytes(new Holder(parts))).isNotNull();
    }

    @Test
    void theRefusalNamesTheFieldAndTheRemedy() {
        TENANT.set("a");
        assertThatThrownBy(() -> keys.marshal(List.of(new Inherited())))
                .hasMessageContaining("$Inherited cannot be part of a key")
                .hasMessageContaining("field tenant")
                .hasMessageContaining("$TenantScoped does not implement java.io.Serializable");
        assertThatThrownBy(() -> keys.marshal(List.of(new Transient())))
                .hasMessageContaining("$Transient cannot be part of a key")
                .hasMessageContaining("transient: tenant");
    }

    static final class ById extends Compared implements Serializable {
        long id = 1;
        String name = "ann";

        @Override
        Object state() {
            return id;
        }
    }

    @Test
    void equalFingerprintsMeanEqualBytes() {
        Map<KeyFingerprint, String> seen = new HashMap<>();
        int repeated = 0;
        for (long seed = 0; seed < 3_000; seed++) {
            Object key = RandomGraph.of(seed % 2_000);
            KeyFingerprint fingerprint = KeyFingerprint.of(key);
            if (fingerprint != null) {
                String bytes = String.valueOf(bytes(key));
                String before = seen.putIfAbsent(fingerprint, bytes);
                assertThat(before).as("seed %d", seed).isIn(null, bytes);
                repeated += before == null ? 0 : 1;
            }
        }
        assertThat(repeated).isGreaterThan(300);
    }

    @Test
    void timestampsDifferInTheirNanoseconds() {
        Timestamp later = new Timestamp(0);
        later.setNanos(1);
        assertThat(KeyFingerprint.of(List.of(new Timestamp(0), EnumSet.of(DayOfWeek.MONDAY))))
                .isNotNull()
                .isNotEqualTo(KeyFingerprint.of(List.of(later, EnumSet.of(DayOfWeek.MONDAY))));
    }

    @Test
    void aFingerprintIsUnaffectedByLaterChangesToItsKey() {
        List<Object> key = new ArrayList<>(List.of(new int[] {1}, new ById()));
        KeyFingerprint before = KeyFingerprint.of(key);
        ((int[]) key.get(0))[0] = 2;
        assertThat(KeyFingerprint.of(key)).isNotEqualTo(before);
        assertThat(KeyFingerprint.of(new ArrayList<>(List.of(new int[] {1}, new ById()))))
                .isEqualTo(before);
    }
}
