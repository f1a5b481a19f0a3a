package io.concordcache.raft.marshal;

import static io.concordcache.raft.marshal.Samples.marshaller;
import static io.concordcache.raft.marshal.Samples.roundTrip;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.marshal.Samples.Animal;
import io.concordcache.raft.marshal.Samples.Basket;
import io.concordcache.raft.marshal.Samples.Bone;
import io.concordcache.raft.marshal.Samples.Circle;
import io.concordcache.raft.marshal.Samples.Colour;
import io.concordcache.raft.marshal.Samples.Dog;
import io.concordcache.raft.marshal.Samples.Drawing;
import io.concordcache.raft.marshal.Samples.Gadget;
import io.concordcache.raft.marshal.Samples.Holder;
import io.concordcache.raft.marshal.Samples.Order;
import io.concordcache.raft.marshal.Samples.Point;
import io.concordcache.raft.marshal.Samples.Shape;
import io.concordcache.raft.marshal.Samples.Square;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClassFilterTest {
    private static final String HERE = "io.concordcache.raft.marshal";

    @Test
    void undeclaredApplicationClassesAreRejected() {
        for (ClassFilter filter : List.of(
                ClassFilter.forTypes(),
                ClassFilter.forTypes(Object.class, Serializable.class),
                ClassFilter.forTypes(Comparable.class, List.class, Map.class))) {
            assertThat(filter.allows(Point.class)).isFalse();
            assertThat(filter.allows(Gadget[].class)).isFalse();
            assertThat(filter.allows(String.class)).isTrue();
            assertThat(filter.allows(int[][].class)).isTrue();
            assertThat(filter.allows(HashMap.class)).isTrue();
        }
    }

    @Test
    void allowsFieldTypesOfDeclaredTypes() {
        ClassFilter filter = ClassFilter.forTypes(Order.class, Basket[].class);
        assertThat(List.of(Order.class, Basket.class, Point.class, Colour.class, Point[][].class))
                .allMatch(filter::allows);
        assertThat(filter.allows(Bone.class)).isFalse();
    }

    @Test
    void allowsTypeArgumentsArraysAndSealedSubclasses() {
        ClassFilter filter = ClassFilter.forTypes(Drawing.class);
        assertThat(List.of(Bone.class, Shape.class, Circle.class, Square.class)).allMatch(filter::allows);
        assertThat(ClassFilter.forTypes(Shape.class).allows(Circle.class)).isTrue();
    }

    static class Points extends ArrayList<Point> {}

    static class SubPoints extends Points {}

    @Test
    void allowsSuperclassesOfDeclaredTypes() {
        ClassFilter filter = ClassFilter.forTypes(SubPoints.class);
        assertThat(List.of(Points.class, Point.class)).allMatch(filter::allows);
        SubPoints points = new SubPoints();
        points.add(new Point(1, 2));
        assertThat(roundTrip(marshaller(SubPoints.class), points)).isEqualTo(points);
    }

    @Test
    void subtypesAreAllowedOfTheDeclaredTypeOnly() {
        assertThat(ClassFilter.forTypes(Animal.class).allows(Dog.class)).isTrue();
        ClassFilter byField = ClassFilter.forTypes(Zoo.class);
        assertThat(byField.allows(Animal.class)).isTrue();
        assertThat(byField.allows(Dog.class)).isFalse();
        assertThat(ClassFilter.forTypes(Object.class).allows(Dog.class)).isFalse();
    }

    record Zoo(Animal animal) implements Serializable {}

    @Test
    void jdkClassesAreNotAllowedAsFields() {
        assertThat(ClassFilter.forTypes(WithUrl.class).allows(java.net.URL.class))
                .isFalse();
        assertThat(ClassFilter.forTypes(java.net.URL.class).allows(java.net.URL.class))
                .isTrue();
    }

    record WithUrl(java.net.URL url) implements Serializable {}

    @Test
    void patternsNameAClassAPackageOrATree() {
        ClassFilter exact = ClassFilter.of(List.of(HERE + ".Samples$Point"));
        assertThat(exact.allows(Point.class)).isTrue();
        assertThat(exact.allows(Bone.class)).isFalse();
        assertThat(ClassFilter.of(List.of(HERE + ".*")).allows(Bone.class)).isTrue();
        assertThat(ClassFilter.of(List.of(HERE + ".**")).allows(Bone.class)).isTrue();
        assertThat(ClassFilter.of(List.of("io.concordcache.**")).allows(Bone.class))
                .isTrue();
        assertThat(ClassFilter.of(List.of("**")).allows(Bone.class)).isTrue();
        for (String other :
                List.of("io.concordcache.raft.*", "io.concordcache.raft.mars.**", "io.concord.**", "marshal.*")) {
            assertThat(ClassFilter.of(List.of(other)).allows(Bone.class)).isFalse();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                " ",
                "*",
                "***",
                ".",
                ".*",
                ".**",
                "com.*.Foo",
                "com.acme*",
                "com.acme.",
                "com/acme/Foo",
                "!com.acme.**",
                "com.acme.Foo;",
                "com.acme.Foo,com.acme.Bar",
                " com.acme.Foo",
                "com..acme",
                "com.acme.***"
            })
    void rejectsMalformedPatterns(String pattern) {
        assertThatThrownBy(() -> ClassFilter.of(List.of("com.acme.Good", pattern)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("concord.serialization.allow: \"" + pattern + "\"")
                .hasMessageContaining("com.acme.**");
    }

    @Test
    void allowsFieldTypesOfAMatchedClass() {
        StandardMarshaller marshaller = new StandardMarshaller(
                ClassFilter.of(List.of(Dog.class.getName(), Animal.class.getName())),
                getClass().getClassLoader());
        Dog dog = new Dog();
        dog.bone = new Bone();
        assertThat(roundTrip(marshaller, dog).bone).isNotNull();
        assertThatThrownBy(() -> marshaller.marshal(new Bone())).isInstanceOf(MarshalException.class);
    }

    @Test
    void modes() {
        for (Class<?> plain : List.of(Point.class, Order.class, Dog.class, Colour.class, Holder.class)) {
            assertThat(ClassFilter.of(FilterMode.STRICT, List.of()).allows(plain))
                    .isFalse();
            assertThat(ClassFilter.of(FilterMode.DEFAULT, List.of()).allows(plain))
                    .isTrue();
        }
        assertThat(ClassFilter.of(FilterMode.DEFAULT, List.of()).allows(Gadget.class))
                .isFalse();
        assertThat(ClassFilter.of(FilterMode.OFF, List.of()).allows(Gadget.class))
                .isTrue();
        for (Class<?> ofTheJdk : List.of(java.util.Timer.class, javax.management.BadAttributeValueExpException.class)) {
            assertThat(ClassFilter.of(FilterMode.DEFAULT, List.of()).allows(ofTheJdk))
                    .isFalse();
        }
    }

    /** Not plain data, so it is allowed only through a declaration. */
    interface Payment extends Serializable {
        String pay(StringBuilder account);
    }

    static class Transfer implements Payment {
        List<Payment> parts = List.of();

        @Override
        public String pay(StringBuilder account) {
            System.setProperty("paid", account.toString());
            return "paid";
        }
    }

    static class ByReflection implements Payment {
        @Override
        public String pay(StringBuilder account) {
            try {
                return String.valueOf(
                        Class.forName(account.toString()).getMethod("run").invoke(null));
            } catch (ReflectiveOperationException e) {
                return "";
            }
        }
    }

    static class Invoice implements Serializable {
        Payment payment = new Transfer();
    }

    static class Invoices implements Serializable {
        Object any = new Invoice();
    }

    @Test
    void subtypesOfTheTypesOfFields() {
        ClassFilter filter = ClassFilter.of(FilterMode.DEFAULT, List.of(), Invoice.class);
        assertThat(filter.allows(Transfer.class)).isTrue();
        assertThat(filter.allows(ByReflection.class)).isFalse();
        assertThat(ClassFilter.of(FilterMode.DEFAULT, List.of()).allows(Transfer.class))
                .isFalse();
        assertThat(ClassFilter.forTypes(Invoice.class).allows(Transfer.class)).isFalse();
        StandardMarshaller marshaller =
                new StandardMarshaller(filter, getClass().getClassLoader());
        assertThat(roundTrip(marshaller, new Invoice()).payment).isInstanceOf(Transfer.class);
    }

    @Test
    void subtypesOfTheTypesOfFieldsOfAnAllowedClass() {
        StandardMarshaller marshaller = new StandardMarshaller(
                ClassFilter.of(FilterMode.DEFAULT, List.of(Invoice.class.getName())),
                getClass().getClassLoader());
        assertThat(roundTrip(marshaller, new Invoices()).any).isInstanceOf(Invoice.class);
        assertThatThrownBy(() -> marshaller.marshal(new Transfer())).isInstanceOf(MarshalException.class);
    }

    @Test
    void refusalNamesAllClassesAtOnce() {
        Object value = List.of(new Holder(new Point(1, 2)), Map.of("a", new Gadget()), new Object[] {Colour.RED}, "b");
        String named = HERE + ".Samples$Holder, " + HERE + ".Samples$Point, " + HERE + ".Samples$Gadget, " + HERE
                + ".Samples$Colour";
        String message =
                "classes " + named + " are not allowed in cache keys and values; if they are plain data, add them"
                        + " to the setting concord.serialization.allow (for example concord.serialization.allow="
                        + named.replace(" ", "") + ")";
        Gadget.hasRun = false;
        assertThatThrownBy(() -> marshaller().marshal(value)).hasMessage(message);
        assertThatThrownBy(() -> marshaller().unmarshal(Samples.crafted(value))).hasMessage(message);
        assertThat(Gadget.hasRun).isFalse();
        StandardMarshaller asTold = new StandardMarshaller(
                ClassFilter.of(List.of(named.split(", "))), getClass().getClassLoader());
        assertThat((List<?>) roundTrip(asTold, value)).hasSize(4).last().isEqualTo("b");
    }

    @Test
    void rejectionOmitsClassesAllowedThroughAnother() {
        Dog dog = new Dog();
        dog.bone = new Bone();
        assertThatThrownBy(() -> marshaller().marshal(dog))
                .hasMessageStartingWith("class " + HERE + ".Samples$Dog is not allowed");
    }

    @Test
    void rejectionNamesTheSetting() {
        assertThatThrownBy(() -> marshaller().marshal(new Holder(1)))
                .isInstanceOf(MarshalException.class)
                .hasMessage("class io.concordcache.raft.marshal.Samples$Holder is not allowed in cache keys and values;"
                        + " if it is plain data, add it to the setting concord.serialization.allow (for example"
                        + " concord.serialization.allow=io.concordcache.raft.marshal.Samples$Holder)");
    }
}
