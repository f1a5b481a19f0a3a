package io.concordcache.jcache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.marshal.ClassFilter;
import io.concordcache.raft.marshal.FilterMode;
import io.concordcache.raft.marshal.MarshalException;
import io.concordcache.raft.marshal.StandardMarshaller;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.function.Supplier;
import org.apache.commons.beanutils.BeanComparator;
import org.apache.commons.collections.Transformer;
import org.apache.commons.collections.functors.ChainedTransformer;
import org.apache.commons.collections.functors.ConstantTransformer;
import org.apache.commons.collections.functors.InvokerTransformer;
import org.apache.commons.collections.keyvalue.TiedMapEntry;
import org.apache.commons.collections.map.LazyMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Known gadget chains: objects of common libraries that call an arbitrary method during deserialization. Here the
 * method only counts calls. Each chain works with the filter off, which proves that the filter is what stops it.
 */
class KnownChainsTest {
    private static final String UNSAFE = "org.apache.commons.collections.enableUnsafeSerialization";

    /** The target of the chains; deserializing it alone calls nothing. */
    public static final class Target implements Serializable {
        private static int calls;

        /** Stands in for a harmful method. */
        public String getHarm() {
            calls++;
            return "";
        }
    }

    @BeforeAll
    static void letTheLibraryWriteThem() {
        System.setProperty(UNSAFE, "true");
    }

    @AfterAll
    static void end() {
        System.clearProperty(UNSAFE);
    }

    static List<Arguments> chains() {
        return List.of(
                chain("the hash of an entry of a lazy map", () -> hashed(invoker())),
                chain(
                        "the same by a chain of transformers",
                        () -> hashed(new ChainedTransformer(
                                new Transformer[] {new ConstantTransformer(new Target()), invoker()}))),
                chain("the order of a property", () -> sorted(new BeanComparator<>("harm"))));
    }

    private static Arguments chain(String name, Supplier<Object> value) {
        return Arguments.of(org.junit.jupiter.api.Named.of(name, value));
    }

    private static Transformer invoker() {
        return new InvokerTransformer("getHarm", null, null);
    }

    private static Object hashed(Transformer factory) {
        Map<Object, Object> inner = new HashMap<>();
        Map<Object, Object> outer = new HashMap<>();
        outer.put(new TiedMapEntry(LazyMap.decorate(inner, factory), new Target()), "");
        inner.clear();
        return outer;
    }

    @SuppressWarnings("unchecked") // the comparators are raw
    private static Object sorted(Comparator<?> order) {
        PriorityQueue<Object> queue = new PriorityQueue<>((Comparator<Object>) order);
        queue.add(new Target());
        queue.add(new Target());
        return queue;
    }

    /** Returns a payload that bypassed the filter: the tag for serialized objects, then a stream. */
    private static byte[] crafted(Object value) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.write(56);
        try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
            out.writeObject(value);
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
        return bytes.toByteArray();
    }

    private static StandardMarshaller marshaller(FilterMode mode, Class<?>... types) {
        return new StandardMarshaller(ClassFilter.of(mode, List.of(), types), KnownChainsTest.class.getClassLoader());
    }

    @ParameterizedTest
    @MethodSource("chains")
    void isRefusedBeforeItRuns(Supplier<Object> chain) {
        byte[] bytes = crafted(chain.get());
        Target.calls = 0;
        assertThat(marshaller(FilterMode.OFF).unmarshal(bytes)).isNotNull();
        assertThat(Target.calls).isPositive();

        Target.calls = 0;
        for (StandardMarshaller guarded : List.of(
                marshaller(FilterMode.DEFAULT),
                marshaller(FilterMode.DEFAULT, Holder.class),
                marshaller(FilterMode.STRICT, Holder.class))) {
            assertThatThrownBy(() -> guarded.unmarshal(bytes))
                    .isInstanceOf(MarshalException.class)
                    .hasMessageContaining("not allowed");
        }
        assertThat(Target.calls).isZero();
    }

    /** Unwisely declares the types that the chains consist of. */
    static class Holder implements Serializable {
        Transformer transformer = new ConstantTransformer("");
        Map<String, Target> targets = Map.of();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "com.fasterxml.jackson.databind.node.POJONode",
                "org.apache.commons.beanutils.BeanComparator",
                "org.apache.commons.collections.comparators.TransformingComparator",
                "org.apache.commons.collections.functors.ChainedTransformer",
                "org.apache.commons.collections.functors.ConstantTransformer",
                "org.apache.commons.collections.functors.InstantiateFactory",
                "org.apache.commons.collections.functors.InstantiateTransformer",
                "org.apache.commons.collections.functors.InvokerTransformer",
                "org.apache.commons.collections.functors.PrototypeFactory$PrototypeCloneFactory",
                "org.apache.commons.collections.functors.PrototypeFactory$PrototypeSerializationFactory",
                "org.apache.commons.collections.map.LazyMap",
                "org.apache.commons.collections.map.TransformedMap",
                "org.codehaus.groovy.runtime.ConvertedClosure",
                "org.codehaus.groovy.runtime.MethodClosure",
                "org.hibernate.engine.spi.TypedValue",
                "org.hibernate.property.access.spi.GetterMethodImpl",
                "org.hibernate.proxy.pojo.bytebuddy.SerializableProxy",
                "org.hibernate.type.ComponentType",
                "org.springframework.core.SerializableTypeWrapper$MethodInvokeTypeProvider",
                "com.sun.org.apache.xalan.internal.xsltc.trax.TemplatesImpl",
                "com.sun.rowset.JdbcRowSetImpl",
                "java.lang.invoke.SerializedLambda",
                "java.rmi.server.UnicastRemoteObject",
                "java.security.SignedObject",
                "javax.management.BadAttributeValueExpException"
            })
    void partsOfKnownChainsAreRefused(String name) throws ClassNotFoundException {
        Class<?> type = Class.forName(name, false, getClass().getClassLoader());
        assertThat(ClassFilter.of(FilterMode.DEFAULT, List.of()).allows(type)).isFalse();
    }
}
