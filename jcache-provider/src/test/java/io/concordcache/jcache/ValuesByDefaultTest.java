package io.concordcache.jcache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedMap;
import com.google.protobuf.StringValue;
import io.concordcache.raft.log.LogLines;
import io.concordcache.raft.member.FreePorts;
import io.concordcache.raft.member.StoreRole;
import java.io.File;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.Serializable;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.URI;
import java.net.URL;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Currency;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.configuration.MutableConfiguration;
import javax.xml.datatype.DatatypeFactory;
import javax.xml.datatype.XMLGregorianCalendar;
import kotlin.Pair;
import kotlin.collections.CollectionsKt;
import kotlin.collections.MapsKt;
import org.apache.commons.lang3.tuple.ImmutablePair;
import org.eclipse.collections.api.factory.Lists;
import org.eclipse.collections.api.factory.Maps;
import org.hibernate.boot.spi.SessionFactoryOptions;
import org.hibernate.collection.spi.AbstractPersistentCollection;
import org.hibernate.collection.spi.PersistentBag;
import org.hibernate.collection.spi.PersistentMap;
import org.hibernate.collection.spi.PersistentSet;
import org.hibernate.engine.spi.LoadQueryInfluencers;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.internal.SessionFactoryRegistry;
import org.javamoney.moneta.Money;
import org.joda.time.DateTime;
import org.joda.time.DateTimeZone;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.cache.interceptor.SimpleKey;
import org.springframework.cache.support.NullValue;
import org.springframework.data.domain.Page;
import org.springframework.data.domain.PageImpl;
import org.springframework.data.domain.PageRequest;
import org.springframework.data.domain.Sort;
import org.springframework.util.LinkedMultiValueMap;

/**
 * Values that applications can store with default settings: on a single node, and on one that listens on a port and so
 * may hold untrusted bytes.
 */
class ValuesByDefaultTest {
    private static final ConcordCachingProvider PROVIDER = new ConcordCachingProvider();

    private static CacheManager alone;
    private static CacheManager member;

    @BeforeAll
    static void start() throws IOException {
        int port = FreePorts.port();
        alone = PROVIDER.getCacheManager(URI.create("concord:local?cluster.name=values-alone"), null);
        member = PROVIDER.getCacheManager(
                URI.create("concord:local?cluster.name=values-member&listen=127.0.0.1:" + port), null);
    }

    @AfterAll
    static void end() {
        PROVIDER.close();
    }

    private static <K, V> Cache<K, V> cache(StoreRole at, Class<K> keyType, Class<V> valueType) {
        CacheManager manager = at == StoreRole.SINGLE_NODE ? alone : member;
        manager.destroyCache("values");
        return manager.createCache("values", new MutableConfiguration<K, V>().setTypes(keyType, valueType));
    }

    private static Object stored(StoreRole at, Object value) {
        Cache<Object, Object> cache = cache(at, Object.class, Object.class);
        cache.put("k", value);
        return cache.get("k");
    }

    static final class Reflective implements Serializable {
        private void readObject(ObjectInputStream in) throws IOException, ClassNotFoundException {
            Class.forName(in.readUTF());
        }
    }

    @Test
    void aRejectedClassIsLoggedOnce() {
        try (LogLines log = new LogLines("io.concordcache.jcache")) {
            for (Object value : List.of(new Reflective(), List.of(new Reflective()))) {
                assertThatThrownBy(() -> stored(StoreRole.MEMBER, value)).isInstanceOf(CacheRejectedException.class);
            }
            assertThat(log.all())
                    .singleElement()
                    .asString()
                    .contains("'values'", "concord.serialization.allow=" + Reflective.class.getName());
        }
    }

    interface Payment {
        String label();
    }

    static final class Card implements Payment, Serializable {
        private final String number;

        Card(String number) {
            this.number = number;
        }

        @Override
        public String label() {
            return "card " + number;
        }
    }

    static class Order implements Serializable {
        Payment payment = new Card("17");
    }

    @ParameterizedTest
    @EnumSource(names = {"SINGLE_NODE", "MEMBER"})
    void implementationsOfFieldTypes(StoreRole at) {
        Cache<Integer, Order> orders = cache(at, Integer.class, Order.class);
        orders.put(1, new Order());
        assertThat(orders.get(1).payment.label()).isEqualTo("card 17");
    }

    /** A class as Lombok or an IDE generates it. */
    static class Product implements Serializable {
        private final String name;
        private final List<Payment> payments;

        Product(String name, List<Payment> payments) {
            this.name = name;
            this.payments = payments;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Product that
                    && Objects.equals(name, that.name)
                    && payments.size() == that.payments.size();
        }

        @Override
        public int hashCode() {
            return Objects.hash(name, payments.size());
        }

        @Override
        public String toString() {
            return "Product(" + name + ", " + payments + ")";
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"SINGLE_NODE", "MEMBER"})
    void applicationClassesInUntypedCaches(StoreRole at) {
        Product product = new Product("chair", List.of(new Card("1"), new Card("2")));
        assertThat(stored(at, product)).isEqualTo(product);
        assertThat(stored(at, List.of(product))).isEqualTo(List.of(product));
    }

    @ParameterizedTest
    @EnumSource(names = {"SINGLE_NODE", "MEMBER"})
    void springKeysAndNullValues(StoreRole at) {
        Cache<Object, Object> cache = cache(at, Object.class, Object.class);
        cache.put(SimpleKey.EMPTY, "none");
        cache.put(new SimpleKey("a", 1), "two");
        assertThat(cache.get(new SimpleKey())).isEqualTo("none");
        assertThat(cache.get(new SimpleKey("a", 1))).isEqualTo("two");
        assertThat(stored(at, NullValue.INSTANCE)).isSameAs(NullValue.INSTANCE);
    }

    static Stream<Object> values() throws Exception {
        return Stream.of(
                ImmutableList.of(1, 2),
                ImmutableSet.of("a", "b", "c"),
                ImmutableMap.of("a", 1, "b", 2),
                ImmutableSortedMap.of("b", 1, "a", 2),
                CollectionsKt.emptyList(),
                MapsKt.emptyMap(),
                new Pair<>("a", List.of(1)),
                new DateTime(5, DateTimeZone.UTC),
                new org.joda.time.LocalDate(2024, 2, 29),
                io.vavr.collection.List.of(1, 2),
                io.vavr.collection.HashMap.of("a", 1),
                io.vavr.control.Option.of("a"),
                io.vavr.Tuple.of("a", 1),
                Lists.mutable.of(1, 2),
                Lists.immutable.of(1, 2),
                Maps.mutable.of("a", 1),
                ImmutablePair.of("a", 1),
                JsonNodeFactory.instance.objectNode().put("a", 1),
                Money.of(5, "EUR"),
                new LinkedMultiValueMap<>(Map.of("a", List.of(1))),
                InetAddress.getByName("10.1.2.3"),
                InetAddress.getByName("::1"),
                new File("a/b"),
                Currency.getInstance("EUR"),
                Locale.CANADA_FRENCH,
                Optional.of("a"),
                Optional.empty(),
                DatatypeFactory.newInstance().newXMLGregorianCalendar("2024-02-29T12:00:00Z"),
                new ArrayList<>(List.of(1, 2, 3)).subList(1, 3));
    }

    @ParameterizedTest
    @MethodSource("values")
    void libraryAndJdkValues(Object value) {
        assertThat(stored(StoreRole.SINGLE_NODE, value)).isEqualTo(value);
        assertThat(stored(StoreRole.MEMBER, value)).isEqualTo(value);
    }

    /** Returns stubs, zero and empty collections; Hibernate's collections call their session when they are created. */
    private static <T> T stub(Class<T> type) {
        return stub(type, "", null);
    }

    private static <T> T stub(Class<T> type, String methodName, Object result) {
        return type.cast(Proxy.newProxyInstance(
                ValuesByDefaultTest.class.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) ->
                        method.getName().equals(methodName) ? result : answer(method.getReturnType())));
    }

    private static Object answer(Class<?> type) {
        if (type == LoadQueryInfluencers.class) {
            return new LoadQueryInfluencers(stub(SessionFactoryImplementor.class));
        } else if (type.isPrimitive() && type != void.class) {
            return Array.get(Array.newInstance(type, 1), 0);
        } else if (type == Map.class) {
            return Map.of();
        }
        return type.isInterface() && !Collection.class.isAssignableFrom(type) ? stub(type) : null;
    }

    @ParameterizedTest
    @EnumSource(names = {"SINGLE_NODE", "MEMBER"})
    void hibernateCollections(StoreRole at) {
        List<String> bag =
                new PersistentBag<>(stub(SharedSessionContractImplementor.class), new ArrayList<>(List.of("a", "b")));
        Set<String> set = new PersistentSet<>(stub(SharedSessionContractImplementor.class), new HashSet<>(Set.of("a")));
        Map<String, Integer> map =
                new PersistentMap<>(stub(SharedSessionContractImplementor.class), new HashMap<>(Map.of("a", 1)));
        assertThat(List.copyOf((List<?>) stored(at, bag))).isEqualTo(List.of("a", "b"));
        assertThat(stored(at, set)).isEqualTo(Set.of("a"));
        assertThat(stored(at, map)).isEqualTo(Map.of("a", 1));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLazyCollectionOpensASessionOnlyIfItsFactoryAllowsThat(boolean isAllowed) throws ReflectiveOperationException {
        String uuid = "values-by-default";
        SessionFactoryOptions options =
                stub(SessionFactoryOptions.class, "isInitializeLazyStateOutsideTransactionsEnabled", isAllowed);
        PersistentBag<String> bag = new PersistentBag<>();
        collectionField("sessionFactoryUuid").set(bag, uuid);
        Field opensSession = collectionField("allowLoadOutsideTransaction");
        opensSession.set(bag, true);

        SessionFactoryRegistry.INSTANCE.addSessionFactory(
                uuid, null, null, stub(SessionFactoryImplementor.class, "getSessionFactoryOptions", options), null);
        try {
            assertThat(opensSession.getBoolean(stored(StoreRole.MEMBER, bag))).isEqualTo(isAllowed);
        } finally {
            SessionFactoryRegistry.INSTANCE.removeSessionFactory(uuid, null, null, null);
        }
        assertThat(opensSession.getBoolean(stored(StoreRole.MEMBER, bag))).isFalse();
    }

    private static Field collectionField(String name) throws NoSuchFieldException {
        Field field = AbstractPersistentCollection.class.getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    @ParameterizedTest
    @EnumSource(names = {"SINGLE_NODE", "MEMBER"})
    void springDataPages(StoreRole at) {
        Page<String> page = new PageImpl<>(List.of("a"), PageRequest.of(2, 10, Sort.by("name")), 31);
        assertThat(stored(at, page)).isEqualTo(page);
    }

    static class Link implements Serializable {
        final URL url;
        final Pattern pattern;
        final XMLGregorianCalendar since;

        Link(URL url, Pattern pattern, XMLGregorianCalendar since) {
            this.url = url;
            this.pattern = pattern;
            this.since = since;
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"SINGLE_NODE", "MEMBER"})
    void jdkValuesInFields(StoreRole at) throws Exception {
        Cache<String, Link> links = cache(at, String.class, Link.class);
        XMLGregorianCalendar since = DatatypeFactory.newInstance().newXMLGregorianCalendar("2024-02-29");
        links.put("a", new Link(URI.create("http://anna@127.0.0.1:81/x?y#z").toURL(), Pattern.compile("a+b"), since));
        Link read = links.get("a");
        assertThat(read.url.toExternalForm()).isEqualTo("http://anna@127.0.0.1:81/x?y#z");
        assertThat(read.url)
                .isEqualTo(URI.create("http://anna@127.0.0.1:81/x?y#z").toURL());
        assertThat(read.pattern.matcher("aab").matches()).isTrue();
        assertThat(read.since).isEqualTo(since);
    }

    /** A message is serialized as bytes plus its class name, so its class must be declared. */
    @ParameterizedTest
    @EnumSource(names = {"SINGLE_NODE", "MEMBER"})
    void declaredProtobufMessages(StoreRole at) {
        Cache<String, StringValue> messages = cache(at, String.class, StringValue.class);
        messages.put("a", StringValue.of("b"));
        assertThat(messages.get("a")).isEqualTo(StringValue.of("b"));
    }

    @Test
    void nullValuesAreStillRejected() {
        assertThat(cache(StoreRole.SINGLE_NODE, Object.class, Object.class).get("missing"))
                .isNull();
    }
}
