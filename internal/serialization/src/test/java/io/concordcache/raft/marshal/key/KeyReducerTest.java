package io.concordcache.raft.marshal.key;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.marshal.ClassFilter;
import io.concordcache.raft.marshal.FilterMode;
import io.concordcache.raft.marshal.MarshalException;
import io.concordcache.raft.marshal.StandardMarshaller;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.Serializable;
import java.time.Duration;
import java.time.Instant;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Keys have the same bytes if and only if they are equal, although their {@code equals} ignores fields. */
class KeyReducerTest {
    private static final StandardMarshaller STANDARD =
            new StandardMarshaller(ClassFilter.of(FilterMode.OFF, List.of()), KeyReducerTest.class.getClassLoader());
    private static final KeyMarshaller ALL_FIELDS = new KeyMarshaller(STANDARD, Object.class);
    private static final KeyMarshaller KEYS = ALL_FIELDS.forApplicationKeys();

    /** Compares what {@link #state} returns. */
    abstract static class Bean implements Serializable {
        abstract Object state();

        @Override
        public boolean equals(Object other) {
            return other != null && other.getClass() == getClass() && Objects.equals(state(), ((Bean) other).state());
        }

        @Override
        public int hashCode() {
            return Objects.hashCode(state());
        }
    }

    static final class ById extends Bean {
        final long id;
        Object rest;

        ById(long id, Object rest) {
            this.id = id;
            this.rest = rest;
        }

        @Override
        Object state() {
            return id;
        }
    }

    static final class IdOrName extends Bean {
        final Long id;
        final String name;

        IdOrName(Long id, String name) {
            this.id = id;
            this.name = name;
        }

        @Override
        Object state() {
            return id == null ? name : id;
        }
    }

    /** The value of a number decides whether the text is compared. */
    static final class ByMode extends Bean {
        final int mode;
        final String text;

        ByMode(int mode, String text) {
            this.mode = mode;
            this.text = text;
        }

        @Override
        Object state() {
            return Arrays.asList(mode, mode == 42 ? text : null);
        }
    }

    static final class Holder extends Bean {
        final Object part;

        Holder(Object part) {
            this.part = part;
        }

        @Override
        Object state() {
            return part;
        }
    }

    /** Compares a field that its part ignores, and ignores the one that it compares. */
    static final class ByRest extends Bean {
        final ById part;

        ByRest(ById part) {
            this.part = part;
        }

        @Override
        Object state() {
            return part.rest;
        }
    }

    static final class ByRestOfElement extends Bean {
        final List<ById> parts;

        ByRestOfElement(ById part) {
            this.parts = List.of(part);
        }

        @Override
        Object state() {
            return List.of(parts, String.valueOf(parts.getFirst().rest));
        }
    }

    static final class Lazy extends Bean {
        final String text;
        String derived;
        int hash;

        Lazy(String text) {
            this.text = text;
        }

        @Override
        Object state() {
            derived = derived == null ? text + "!" : derived;
            return derived;
        }

        @Override
        @SuppressWarnings("EqualsHashCode") // equals is inherited
        public int hashCode() {
            hash = hash == 0 ? super.hashCode() : hash;
            return hash;
        }
    }

    static final class Validated extends Bean {
        final long id;
        final String label;

        Validated(long id, String label) {
            this.id = id;
            this.label = label;
        }

        @Override
        Object state() {
            return id;
        }

        private void readObject(ObjectInputStream in) throws IOException, ClassNotFoundException {
            in.defaultReadObject();
            Objects.requireNonNull(label);
        }
    }

    /** Compares only what it derives from a stored field. */
    static final class Parsed extends Bean {
        final String text;
        transient Object number;

        Parsed(String text) {
            this.text = text;
            this.number = Long.valueOf(text);
        }

        @Override
        Object state() {
            return number;
        }

        private void readObject(ObjectInputStream in) throws IOException, ClassNotFoundException {
            in.defaultReadObject();
            number = Long.valueOf(text);
        }
    }

    record Labeled(long id, String label, Instant seen) {
        Labeled {
            if (label.isBlank()) {
                throw new IllegalArgumentException();
            }
            id = Math.min(id, 2);
        }

        @Override
        public final boolean equals(Object other) {
            return other instanceof Labeled that && id == that.id;
        }

        @Override
        public final int hashCode() {
            return (int) id;
        }
    }

    record Plain(Object part) implements Serializable {}

    static class Account implements Serializable {
        final long id;

        Account(long id) {
            this.id = id;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Account that && id == that.id;
        }

        @Override
        public int hashCode() {
            return (int) id;
        }
    }

    static final class Premium extends Account {
        final int level = 3;

        Premium(long id) {
            super(id);
        }
    }

    private static ById cyclic() {
        ById parent = new ById(1, null);
        parent.rest = List.of(new Holder(parent));
        return parent;
    }

    private static Lazy hashed(String text) {
        Lazy lazy = new Lazy(text);
        var _ = lazy.hashCode();
        return lazy;
    }

    private static List<Supplier<Object>> keys() {
        List<Supplier<Object>> keys = new ArrayList<>();
        List<Object> rests = Arrays.asList(
                null, "a", "", 0, 1.5, Duration.ZERO, Locale.UK, List.of(), Map.of(1, 2), new int[1], new ById(1, "x"));
        for (long id : new long[] {0, 1, 2}) {
            rests.forEach(rest -> keys.add(() -> new ById(id, rest)));
            keys.add(() -> new Account(id));
            keys.add(() -> new Premium(id));
            keys.add(() -> new Parsed("" + id));
            for (String text : List.of("a", "b")) {
                keys.add(() -> new IdOrName(id == 0 ? null : id, text));
                keys.add(() -> new ByMode((int) id + 41, text));
                keys.add(() -> new ByRest(new ById(id, text)));
                keys.add(() -> new ByRestOfElement(new ById(id, text)));
                keys.add(() -> new Validated(id, text));
            }
        }
        keys.addAll(List.of(() -> new Lazy("a"), () -> new Lazy("b"), () -> hashed("a"), KeyReducerTest::cyclic));
        keys.add(() -> new ById(1, new Object()));
        return keys;
    }

    private static void assertBytesFollowEquals(List<Supplier<Object>> keys) {
        List<byte[]> bytes = keys.stream().map(key -> KEYS.marshal(key.get())).toList();
        for (int i = 0; i < keys.size(); i++) {
            Object key = keys.get(i).get();
            Object read = KEYS.unmarshal(bytes.get(i));
            assertThat(read).as("key %s", i).isEqualTo(key).hasSameHashCodeAs(key);
            assertThat(KEYS.marshal(read)).as("key %s", i).isEqualTo(bytes.get(i));
            for (int j = 0; j < i; j++) {
                if (Arrays.equals(bytes.get(i), bytes.get(j))
                        != key.equals(keys.get(j).get())) {
                    throw new AssertionError("keys " + i + " and " + j + " of " + key.getClass());
                }
            }
        }
    }

    @Test
    void keysHaveTheSameBytesExactlyIfTheyAreEqual() {
        List<UnaryOperator<Object>> holders = List.of(
                key -> key, Holder::new, Plain::new, List::of, key -> new Holder(Map.of("k", Set.of(new Plain(key)))));
        for (UnaryOperator<Object> holder : holders) {
            assertBytesFollowEquals(keys().stream()
                    .<Supplier<Object>>map(key -> () -> holder.apply(key.get()))
                    .toList());
        }
    }

    @Test
    void aRecordGetsAConstantIfItRejectsNull() {
        assertBytesFollowEquals(List.of(
                () -> new Labeled(1, "a", Instant.MAX),
                () -> new Labeled(1, "b", null),
                () -> new Labeled(2, "a", Instant.MIN),
                () -> new Labeled(3, "c", null)));
        assertThat(KEYS.unmarshal(KEYS.marshal(new Labeled(1, "a", Instant.MAX))))
                .hasToString("Labeled[id=1, label=0, seen=null]");
    }

    @Test
    void theFormWithAllFieldsIsLookedUpAndLeadsToTheCanonicalOne() {
        ById key = new ById(1, "a");
        byte[] before = ALL_FIELDS.marshal(key);
        KeyMarshaller.Encodings encodings = KEYS.encodings(key);
        assertThat(encodings.all()).containsExactly(ALL_FIELDS.marshal(new ById(1, null)), before);
        assertThat(KEYS.canonical(before)).isEqualTo(encodings.stored());
        assertThat(KEYS.encodings(new ById(1, null)).isReduced()).isTrue();
        assertThat(key.rest).isEqualTo("a");
    }

    @Test
    void keysThatCompareAllTheirFieldsKeepTheirBytes() {
        for (Object part : Arrays.asList(null, "", 0, false, Duration.ZERO, List.of(), new Account(0), Locale.ROOT)) {
            KeyMarshaller.Encodings encodings = KEYS.encodings(new Holder(part));
            assertThat(encodings.isReduced()).as("%s", part).isFalse();
            assertThat(HexFormat.of().formatHex(encodings.stored()))
                    .isEqualTo(HexFormat.of().formatHex(ALL_FIELDS.marshal(new Holder(part))));
        }
    }

    /** Like the lazy collection of a detached entity. */
    static final class Unloaded extends AbstractList<Object> implements Serializable {
        @Override
        public Object get(int index) {
            throw new AssertionError("loaded");
        }

        @Override
        public int size() {
            throw new AssertionError("loaded");
        }
    }

    @Test
    void anIgnoredCollectionIsNotLoaded() {
        assertThat(KEYS.marshal(new ById(1, new Unloaded()))).isEqualTo(KEYS.marshal(new ById(1, null)));
    }

    @Test
    void aKeyKeepsTheDeclaredType() {
        KeyMarshaller premiums = new KeyMarshaller(STANDARD, Premium.class).forApplicationKeys();
        assertThat(premiums.unmarshal(premiums.marshal(new Premium(1)))).isInstanceOf(Premium.class);
    }

    /** Not transitive: a key without an id equals those of all ids. */
    record IdIfBothHaveOne(Object id, String name) implements Serializable {
        @Override
        public boolean equals(Object other) {
            return other instanceof IdIfBothHaveOne that
                    && (id != null && that.id != null ? id.equals(that.id) : name.equals(that.name));
        }

        @Override
        public int hashCode() {
            return 1;
        }
    }

    @Test
    void aFieldIsKeptIfNullMatchesEveryValue() {
        List<Object> ids = List.of(1, 2, Locale.UK, Locale.US, new Account(1), new Account(2), List.of(1), List.of(2));
        List<Supplier<Object>> keys = new ArrayList<>();
        for (Object id : ids) {
            List.of("a", "b").forEach(name -> keys.add(() -> new IdIfBothHaveOne(id, name)));
        }
        assertBytesFollowEquals(keys);
        assertThatThrownBy(() -> KEYS.marshal(new IdIfBothHaveOne(null, "a")))
                .isInstanceOf(MarshalException.class)
                .hasMessageContainingAll("$IdIfBothHaveOne", "'id'", "Set that field");
    }

    /** Not transitive: it compares its currency only with that of another of its kind. */
    static final class Foreign extends Account {
        final String currency;

        Foreign(long id, String currency) {
            super(id);
            this.currency = currency;
        }

        @Override
        @SuppressWarnings("EqualsHashCode") // hashCode is inherited
        public boolean equals(Object other) {
            return super.equals(other) && (!(other instanceof Foreign that) || currency.equals(that.currency));
        }
    }

    @Test
    void aSubclassIsKeptIfItComparesItsOwnField() {
        assertBytesFollowEquals(
                List.of(() -> new Foreign(1, "EUR"), () -> new Foreign(1, "USD"), () -> new Foreign(1, "EUR")));
    }

    record Strict(long id, Account owner) implements Serializable {
        Strict {
            Objects.requireNonNull(owner);
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Strict that && id == that.id;
        }

        @Override
        public int hashCode() {
            return (int) id;
        }
    }

    @Test
    void aKeyWhoseIgnoredFieldCannotBeReplacedIsRejected() {
        assertThatThrownBy(() -> KEYS.marshal(new Strict(1, new Account(2))))
                .isInstanceOf(MarshalException.class)
                .hasMessageContainingAll("$Strict", "'owner'", "accept null");
    }

    record Counted(String text) {
        static final AtomicInteger INSTANCES = new AtomicInteger();

        Counted {
            INSTANCES.incrementAndGet();
        }
    }

    @Test
    void aRecordWithTheGeneratedEqualsIsNotProbed() {
        Counted key = new Counted("a");
        KEYS.marshal(key);
        int before = Counted.INSTANCES.get();
        KEYS.marshal(key);
        assertThat(Counted.INSTANCES).hasValue(before);
    }
}
