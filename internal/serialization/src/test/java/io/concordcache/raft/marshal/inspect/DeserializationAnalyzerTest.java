package io.concordcache.raft.marshal.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.Externalizable;
import java.io.IOException;
import java.io.ObjectInput;
import java.io.ObjectInputStream;
import java.io.ObjectOutput;
import java.io.Serializable;
import java.math.BigDecimal;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DeserializationAnalyzerTest {
    // Typical application data classes

    record Money(BigDecimal amount, String currency) implements Comparable<Money>, Serializable {
        static final Money NONE = new Money(BigDecimal.ZERO, "EUR");

        Money {
            Objects.requireNonNull(amount, "amount");
            if (currency.length() != 3) {
                throw new IllegalArgumentException("no currency: " + currency);
            }
        }

        @Override
        public int compareTo(Money other) {
            return Comparator.comparing(Money::currency)
                    .thenComparing(Money::amount)
                    .compare(this, other);
        }
    }

    abstract static class Entity implements Serializable {
        private final Long id = 1L;

        Long getId() {
            return id;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other != null && other.getClass() == getClass() && Objects.equals(getId(), ((Entity) other).getId());
        }

        @Override
        public int hashCode() {
            return Objects.hash(getId());
        }
    }

    interface Named {
        String getName();
    }

    enum Size {
        S,
        M
    }

    static class Shirt extends Entity implements Named {
        private final Size size = Size.M;
        private final List<Money> prices = new ArrayList<>();
        private transient Map<String, Money> cached = new HashMap<>();

        @Override
        public String getName() {
            return switch (size) {
                case S -> "small";
                case M -> "medium";
            };
        }

        @Override
        public String toString() {
            return "Shirt[" + getName() + ", "
                    + prices.stream().map(Money::currency).toList() + "]";
        }

        int compare(Shirt other) {
            return compare(getName(), other.getName());
        }

        int compare(String one, String other) {
            return one.compareTo(other);
        }

        /** A method that no supertype declares may do anything. */
        void print() throws IOException {
            Runtime.getRuntime().exec(new String[] {"lp", cached.toString()});
        }

        private void readObject(ObjectInputStream in) throws IOException, ClassNotFoundException {
            in.defaultReadObject();
            cached = new HashMap<>();
        }
    }

    /** Calls recursive code outside its own hierarchy. */
    static class Tags extends Entity implements Comparable<Tags> {
        final Shirt shirt = new Shirt();
        final List<String> all = new ArrayList<>();

        @Override
        public int compareTo(Tags other) {
            TreeSet<String> sorted = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
            sorted.addAll(all);
            return sorted.size() - other.all.size() + shirt.compare(other.shirt);
        }
    }

    static final class Only implements Serializable {
        static final Only ONE = new Only();

        private Object readResolve() {
            return ONE;
        }
    }

    static class Coordinates implements Externalizable {
        int x;

        public Coordinates() {}

        @Override
        public void writeExternal(ObjectOutput out) throws IOException {
            out.writeInt(x);
        }

        @Override
        public void readExternal(ObjectInput in) throws IOException {
            x = in.readInt();
        }
    }

    static class Lines extends ArrayList<Money> {}

    static class OutOfStock extends RuntimeException {
        OutOfStock(String what) {
            super(what);
        }
    }

    @ParameterizedTest
    @ValueSource(
            classes = {
                Money.class,
                Entity.class,
                Shirt.class,
                Size.class,
                Tags.class,
                Only.class,
                Coordinates.class,
                Lines.class,
                OutOfStock.class
            })
    void plain(Class<?> type) {
        assertThat(DeserializationAnalyzer.isPlain(type)).isTrue();
        assertThat(DeserializationAnalyzer.canRunArbitraryCode(type)).isFalse();
    }

    // Classes with side effects during deserialization, each through a different entry point

    static int count;
    static final List<String> SEEN = new ArrayList<>();
    static final int[] COUNTS = {0};

    static class ByReadObject implements Serializable {
        private void readObject(ObjectInputStream in) throws IOException, ClassNotFoundException {
            in.defaultReadObject();
            count++;
        }
    }

    static class ByReadResolve implements Serializable {
        private Object readResolve() throws IOException {
            return Runtime.getRuntime().exec(new String[] {"true"});
        }
    }

    static class ByHashCode implements Serializable {
        @Nullable
        Object target;

        @Override
        public int hashCode() {
            try {
                return target == null
                        ? 0
                        : target.getClass().getMethod("run").invoke(target).hashCode();
            } catch (ReflectiveOperationException e) {
                return 1;
            }
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other == this;
        }
    }

    static class ByToString implements Serializable {
        @Override
        public String toString() {
            SEEN.add("toString");
            return "";
        }
    }

    static class ByView implements Serializable {
        private Object readResolve() {
            return SEEN.subList(0, 1).remove(0) + Collections.addAll(SEEN, "a");
        }
    }

    static class ByUrl implements Serializable {
        private Object readResolve() throws IOException {
            return URI.create("file:/a").toURL().hashCode();
        }
    }

    static class ByHelperOfToString implements Serializable {
        @Override
        public String toString() {
            return "" + Helper.help();
        }
    }

    static class ByCompareTo implements Comparable<ByCompareTo>, Serializable {
        @Override
        public int compareTo(ByCompareTo other) {
            return COUNTS[0] = 1;
        }
    }

    static class ByHelper implements Serializable {
        @Override
        public int hashCode() {
            return Helper.help();
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other == this;
        }
    }

    static class Helper {
        static int help() {
            return System.getenv().size();
        }
    }

    static class ByLambda implements Serializable {
        List<String> names = List.of();

        @Override
        public String toString() {
            return names.stream().map(System::getProperty).toList().toString();
        }
    }

    static class Parent {
        Parent() {
            count++;
        }
    }

    static class ByConstructorOfItsParent extends Parent implements Serializable {}

    record ByConstructor(String name) implements Serializable {
        ByConstructor {
            System.clearProperty(name);
        }
    }

    static class ByInitializer implements Serializable {
        static {
            System.clearProperty("a");
        }
    }

    static class ByFinalizer implements Serializable {
        @Override
        @SuppressWarnings({"deprecation", "removal"})
        protected void finalize() {
            count++;
        }
    }

    interface Transformer {
        Object transform(Object input);
    }

    /** Harmless alone, but usable in a gadget chain. */
    static class Constant implements Transformer, Serializable {
        @Override
        public Object transform(Object input) {
            return "";
        }
    }

    static class Identity implements Function<Object, Object>, Serializable {
        @Override
        public Object apply(Object input) {
            return input;
        }
    }

    static class LazyMap extends HashMap<Object, Object> {
        final transient Transformer factory = new Constant();

        @Override
        public Object get(Object key) {
            return factory.transform(key);
        }
    }

    enum Order implements Comparator<Object> {
        BY_PROPERTY {
            @Override
            public int compare(Object one, Object other) {
                return Integer.getInteger(one.toString());
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            classes = {
                ByReadObject.class,
                ByReadResolve.class,
                ByHashCode.class,
                ByToString.class,
                ByCompareTo.class,
                ByView.class,
                ByUrl.class,
                ByHelperOfToString.class,
                ByHelper.class,
                ByLambda.class,
                ByConstructorOfItsParent.class,
                ByConstructor.class,
                ByInitializer.class,
                ByFinalizer.class,
                Constant.class,
                Identity.class,
                LazyMap.class,
                Order.class
            })
    void notPlain(Class<?> type) {
        assertThat(DeserializationAnalyzer.isPlain(type)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(classes = {ByReadResolve.class, ByHashCode.class})
    void detectsArbitraryCodeExecution(Class<?> type) {
        assertThat(DeserializationAnalyzer.canRunArbitraryCode(type)).isTrue();
    }
}
