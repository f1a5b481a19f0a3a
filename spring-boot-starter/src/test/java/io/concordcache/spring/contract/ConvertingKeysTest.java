package io.concordcache.spring.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.marshal.ClassFilter;
import io.concordcache.raft.marshal.Marshaller;
import io.concordcache.raft.marshal.StandardMarshaller;
import io.concordcache.raft.member.StoreRole;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.StoreHolder;
import io.concordcache.spring.Boot;
import java.io.IOException;
import java.io.Serializable;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.cache.CacheException;
import javax.cache.annotation.CacheKey;
import javax.cache.annotation.CacheRemove;
import javax.cache.annotation.CacheResult;
import javax.cache.configuration.FactoryBuilder;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.integration.CacheWriter;
import javax.security.auth.x500.X500Principal;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.context.annotation.Configurations;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.AnnotationCacheOperationSource;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.interceptor.CacheInterceptor;
import org.springframework.cache.interceptor.CacheResolver;
import org.springframework.cache.interceptor.SimpleKey;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.security.acls.domain.AclAuthorizationStrategy;
import org.springframework.security.acls.domain.AclImpl;
import org.springframework.security.acls.domain.BasePermission;
import org.springframework.security.acls.domain.ConsoleAuditLogger;
import org.springframework.security.acls.domain.DefaultPermissionGrantingStrategy;
import org.springframework.security.acls.domain.ObjectIdentityImpl;
import org.springframework.security.acls.domain.PrincipalSid;
import org.springframework.security.acls.domain.SpringCacheBasedAclCache;
import org.springframework.security.acls.model.AclCache;
import org.springframework.security.acls.model.MutableAcl;
import org.springframework.security.acls.model.ObjectIdentity;
import org.springframework.security.acls.model.Sid;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.MimeType;
import org.springframework.util.MimeTypeUtils;

/** A put or eviction reaches every equal key, also if {@code equals} converts a field, so that equal keys have different stored forms. */
@Tag("slow")
@Tag("each-version")
class ConvertingKeysTest {
    static final List<StoreRole> ROLES = List.of(StoreRole.SINGLE_NODE, StoreRole.CLIENT);

    private static final AtomicInteger CACHES = new AtomicInteger();
    private static final Map<StoreRole, AnnotationConfigApplicationContext> APPLICATIONS =
            new EnumMap<>(StoreRole.class);
    private static final Email ANN = new Email("Ann");
    private static final Email LOWER_ANN = new Email("ann");
    private static Cluster server;

    record Email(String address) implements Serializable {
        @Override
        public boolean equals(Object other) {
            return other instanceof Email that && address.equalsIgnoreCase(that.address);
        }

        @Override
        public int hashCode() {
            return address.toLowerCase(Locale.ROOT).hashCode();
        }
    }

    record Price(BigDecimal amount) implements Serializable {
        @Override
        public boolean equals(Object other) {
            return other instanceof Price that && amount.compareTo(that.amount) == 0;
        }

        @Override
        public int hashCode() {
            return amount.stripTrailingZeros().hashCode();
        }
    }

    record Login(long tenant, Email email) implements Serializable {}

    record Name(String text) implements Serializable {}

    /** The first argument names the cache. */
    static class Methods {
        @Cacheable(cacheResolver = "firstArgument", key = "#p1")
        public String read(String cache, Object key, Supplier<String> body) {
            return body.get();
        }

        @CachePut(cacheResolver = "firstArgument", key = "#p1")
        public String put(String cache, Object key, String value) {
            return value;
        }

        @CacheEvict(cacheResolver = "firstArgument", key = "#p1")
        public void evict(String cache, Object key) {}

        @Transactional
        @CacheEvict(cacheResolver = "firstArgument", key = "#p1")
        public void evictInTransaction(String cache, Object key, Runnable body) {
            body.run();
        }

        @Transactional
        @CachePut(cacheResolver = "firstArgument", key = "#p1")
        public String putInTransaction(String cache, Object key, String value) {
            return value;
        }

        @CacheResult(cacheName = "jsr107")
        public String readByJsr107(@CacheKey Email key, String value) {
            return value;
        }

        @CacheRemove(cacheName = "jsr107")
        public void removeByJsr107(Email key) {}
    }

    @Configuration(proxyBeanMethods = false)
    @EnableCaching
    @EnableTransactionManagement
    static class Beans {
        @Bean
        CacheResolver firstArgument(CacheManager manager) {
            return call -> List.of(manager.getCache((String) call.getArgs()[0]));
        }

        @Bean
        PlatformTransactionManager transactionManager() {
            return new DataSourceTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:"));
        }
    }

    private static AnnotationConfigApplicationContext start(List<String> properties) {
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        TestPropertyValues.of(properties)
                .and("concord.annotations.normalized-keys=other,normalized")
                .and("concord.serialization.allow=io.concordcache.spring.**,org.springframework.security.acls.**")
                .applyTo(context);
        context.register(Beans.class, Methods.class);
        context.register(Configurations.getClasses(Boot.autoConfigurations()));
        context.refresh();
        return context;
    }

    @BeforeAll
    static void startAll() throws IOException {
        server = new Cluster(1).start(0).awaitServing();
        APPLICATIONS.put(StoreRole.SINGLE_NODE, start(List.of()));
        APPLICATIONS.put(StoreRole.CLIENT, start(server.asClient()));
    }

    @AfterAll
    static void stopAll() {
        APPLICATIONS.values().forEach(AnnotationConfigApplicationContext::close);
        server.close();
    }

    /** One cache of an application. */
    private record Subject(AnnotationConfigApplicationContext context, String name) {
        Subject(StoreRole role) {
            this(APPLICATIONS.get(role), "cache-" + CACHES.incrementAndGet());
        }

        Methods methods() {
            return context.getBean(Methods.class);
        }

        Cache cache() {
            return context.getBean(CacheManager.class).getCache(name);
        }

        String read(Object key, String current) {
            return methods().read(name, key, () -> current);
        }

        void evict(Object key) {
            methods().evict(name, key);
        }

        void inTransaction(Runnable body) {
            new TransactionTemplate(context.getBean(PlatformTransactionManager.class))
                    .executeWithoutResult(status -> body.run());
        }

        List<String> warningsDuring(Runnable body) {
            try (StarterWarnings log = new StarterWarnings()) {
                body.run();
                return log.messages().stream()
                        .filter(line -> line.contains("'" + name + "'") && line.contains("equals"))
                        .toList();
            }
        }
    }

    private static List<List<Object>> equalKeys() {
        List<List<Object>> pairs = new ArrayList<>();
        List<Function<Email, Object>> holders = List.of(
                email -> email,
                email -> new SimpleKey(7, email),
                email -> new Login(7, email),
                email -> List.of(email));
        holders.forEach(holder -> pairs.add(List.of(holder.apply(ANN), holder.apply(LOWER_ANN))));
        pairs.add(List.of(new Price(new BigDecimal("1.50")), new Price(new BigDecimal("1.5"))));
        pairs.add(List.of(new X500Principal("CN=Ann"), new X500Principal("cn=ann")));
        return pairs;
    }

    @ParameterizedTest
    @FieldSource("ROLES")
    void aPutOrEvictionReachesEveryEqualKey(StoreRole role) {
        Subject subject = new Subject(role);
        List<String> warnings = subject.warningsDuring(() -> {
            for (List<Object> pair : equalKeys()) {
                Object read = pair.get(0);
                Object changed = pair.get(1);
                assertThat(read).isEqualTo(changed);
                subject.read(read, "first");
                subject.evict(changed);
                assertThat(subject.read(read, "second")).as("%s", read).isEqualTo("second");

                subject.methods().put(subject.name, changed, "third");
                assertThat(subject.cache().get(changed)).isNull();
                assertThat(subject.read(read, "third")).isEqualTo("third");
            }
        });
        assertThat(warnings)
                .singleElement()
                .asString()
                .contains("$Email", "letter case", "address", "clear", "concord.annotations.normalized-keys");
    }

    @ParameterizedTest
    @FieldSource("ROLES")
    void readsKeepTheirHitsAndUnequalKeysStayDistinct(StoreRole role) {
        Subject subject = new Subject(role);
        assertThat(subject.warningsDuring(() -> {
                    subject.read(ANN, "ann");
                    subject.read(new Email("Bob"), "bob");
                    subject.read(new Name("Ann"), "upper");
                    subject.read(new Name("ann"), "lower");
                    subject.evict(new Name("ann"));
                    subject.evict(MimeTypeUtils.APPLICATION_JSON); // its constructor normalizes
                    subject.cache().evict(new SimpleKey(7, new Name("ann")));

                    assertThat(subject.read(ANN, "a miss")).isEqualTo("ann");
                    assertThat(subject.read(new Email("Bob"), "a miss")).isEqualTo("bob");
                    assertThat(subject.read(new Name("Ann"), "a miss")).isEqualTo("upper");
                    assertThat(subject.read(new Name("ann"), "evicted")).isEqualTo("evicted");
                }))
                .isEmpty();
    }

    @ParameterizedTest
    @FieldSource("ROLES")
    void anEvictionReachesEverySpellingOfACharset(StoreRole role) {
        Subject subject = new Subject(role);
        MimeType lower = MimeType.valueOf("text/plain;charset=utf8");
        subject.read(lower, "old");
        assertThat(subject.read(lower, "a miss")).isEqualTo("old");

        subject.evict(MimeType.valueOf("text/plain;charset=UTF-8"));

        assertThat(subject.read(lower, "new")).isEqualTo("new");
    }

    @ParameterizedTest
    @FieldSource("ROLES")
    void jsr107AnnotationsReachEveryEqualKey(StoreRole role) {
        Methods methods = new Subject(role).methods();
        methods.readByJsr107(ANN, "old");
        methods.removeByJsr107(LOWER_ANN);
        assertThat(methods.readByJsr107(ANN, "new")).isEqualTo("new");
    }

    @ParameterizedTest
    @FieldSource("ROLES")
    void directChangesReachTheResultsOfMethods(StoreRole role) {
        Subject subject = new Subject(role);
        subject.read(ANN, "first");
        subject.cache().evict(LOWER_ANN);
        assertThat(subject.read(ANN, "second")).isEqualTo("second");

        subject.cache().put(LOWER_ANN, "third");
        assertThat(subject.cache().get(LOWER_ANN)).isNull();
        assertThat(subject.read(ANN, "third")).isEqualTo("third");
        assertThat(subject.cache().evictIfPresent(ANN)).isTrue();
        assertThat(subject.cache().get(LOWER_ANN)).isNull();
    }

    @ParameterizedTest
    @FieldSource("ROLES")
    void changesInTransactionsReachEveryEqualKey(StoreRole role) {
        Subject subject = new Subject(role);
        subject.read(ANN, "first");
        subject.methods().evictInTransaction(subject.name, LOWER_ANN, () -> {});
        assertThat(subject.read(ANN, "second")).isEqualTo("second");

        subject.methods().putInTransaction(subject.name, LOWER_ANN, "third");
        assertThat(subject.cache().get(LOWER_ANN)).isNull();
        assertThat(subject.read(ANN, "third")).isEqualTo("third");

        subject.inTransaction(() -> {
            subject.cache().evict(LOWER_ANN);
            assertThat(subject.read(ANN, "before the write")).isEqualTo("before the write");
        });
        assertThat(subject.read(ANN, "fourth")).isEqualTo("fourth");

        subject.inTransaction(() -> subject.cache().put(LOWER_ANN, "fifth"));
        assertThat(subject.cache().get(ANN)).isNull();
        assertThat(subject.cache().get(LOWER_ANN)).isNull();
    }

    @ParameterizedTest
    @FieldSource("ROLES")
    void putIfAbsentSucceedsForOneFormUntilAnEqualKeyChanges(StoreRole role) {
        Subject subject = new Subject(role);
        subject.read(ANN, "read");
        assertThat(subject.cache().putIfAbsent(LOWER_ANN, "first").get()).isEqualTo("read");
        assertThat(subject.read(ANN, "a miss")).isEqualTo("read");
        subject.evict(ANN);
        List<CompletableFuture<Boolean>> puts = Stream.of("bob", "Bob", "bOb", "boB", "BOB")
                .map(name -> CompletableFuture.supplyAsync(
                        () -> subject.cache().putIfAbsent(new Email(name), name) == null, Thread::startVirtualThread))
                .toList();
        assertThat(puts).map(CompletableFuture::join).containsOnlyOnce(true);
        assertThat(subject.cache().putIfAbsent(LOWER_ANN, "first")).isNull();
        assertThat(subject.cache().putIfAbsent(LOWER_ANN, "second").get()).isEqualTo("first");
        subject.evict(ANN);
        assertThat(subject.cache().get(LOWER_ANN)).isNull();
    }

    /** Its {@code hashCode} changes its stored form. */
    static final class LazyEmail implements Serializable {
        private final String address;
        private String normal;

        LazyEmail(String address) {
            this.address = address;
        }

        private String normal() {
            normal = normal == null ? address.toLowerCase(Locale.ROOT) : normal;
            return normal;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof LazyEmail that && normal().equals(that.normal());
        }

        @Override
        public int hashCode() {
            return normal().hashCode();
        }
    }

    @ParameterizedTest
    @FieldSource("ROLES")
    void aClearRemovesEveryFormOfAKey(StoreRole role) {
        Cache cache = new Subject(role).cache();
        List<Object> keys = List.of(ANN, LOWER_ANN, new LazyEmail("Bob"));
        keys.forEach(key -> cache.putIfAbsent(key, "old"));
        cache.clear();
        assertThat((Iterable<?>) cache.getNativeCache()).isEmpty();
    }

    @Test
    void anInstanceThatHasOnlyEvictedReachesEveryEqualKeyAlsoAfterAnOutage() throws IOException {
        try (Cluster own = new Cluster(1).start(0).awaitServing();
                var reading = start(own.asClient());
                var evicting = start(own.asClient(Cluster.SHORT_TIMEOUT))) {
            List<String> names = List.of("before", "opened", "unopened");
            names.forEach(name -> new Subject(reading, name).read(ANN, "old"));
            new Subject(evicting, "before").cache().evict(LOWER_ANN);
            assertThat(new Subject(reading, "before").read(ANN, "new")).isEqualTo("new");
            new Subject(evicting, "opened").evict("another key");

            own.stop(0);
            for (String name : names.subList(1, 3)) {
                assertThatThrownBy(() -> new Subject(evicting, name).evict(LOWER_ANN))
                        .isInstanceOf(CacheException.class);
            }
            own.start(0).awaitServing();

            Waits.eventually(() -> assertThat(names)
                    .allSatisfy(name -> assertThat(
                                    new Subject(reading, name).cache().get(ANN, String.class))
                            .isNotEqualTo("old")));
        }
    }

    @ParameterizedTest
    @FieldSource("ROLES")
    void aCacheWithNormalizedKeysIsNotCleared(StoreRole role) {
        Subject subject = new Subject(APPLICATIONS.get(role), "normalized");
        assertThat(subject.warningsDuring(() -> {
                    subject.read(LOWER_ANN, "old");
                    subject.read(new Email("bob"), "bob");
                    subject.evict(LOWER_ANN);
                }))
                .isEmpty();
        assertThat(subject.read(LOWER_ANN, "new")).isEqualTo("new");
        assertThat(subject.read(new Email("bob"), "a miss")).isEqualTo("bob");
    }

    private static void assertReachesOnlyEqualKeys(Subject subject, Runnable removal) {
        Cache cache = subject.cache();
        assertThat(subject.warningsDuring(() -> {
                    cache.put(new Email("Bob"), "bob");
                    cache.put(LOWER_ANN, "first");
                    cache.put(ANN, "second");
                    assertThat(cache.get(LOWER_ANN)).isNull();
                    assertThat(cache.get(ANN, String.class)).isEqualTo("second");
                    removal.run();
                }))
                .singleElement()
                .asString()
                .contains("scan", "$Email");
        assertThat(cache.get(ANN)).isNull();

        cache.put(ANN, "third");
        subject.inTransaction(() -> {
            removal.run();
            assertThat(cache.get(ANN)).isNull();
        });
        assertThat(cache.get(ANN)).isNull();
        assertThat(cache.get(new Email("Bob"), String.class)).isEqualTo("bob");
    }

    @ParameterizedTest
    @FieldSource("ROLES")
    void aCacheOfDirectPutsLosesOnlyEqualKeys(StoreRole role) {
        Subject subject = new Subject(role);
        assertReachesOnlyEqualKeys(subject, () -> subject.cache().evict(LOWER_ANN));
    }

    @ParameterizedTest
    @FieldSource("ROLES")
    void aPutThroughAnInterceptorOfTheApplicationReachesEveryEqualKey(StoreRole role) {
        Subject subject = new Subject(role);
        CacheInterceptor interceptor = new CacheInterceptor();
        interceptor.setCacheOperationSources(new AnnotationCacheOperationSource());
        interceptor.setCacheManager(subject.context.getBean(CacheManager.class));
        interceptor.setBeanFactory(subject.context);
        interceptor.afterSingletonsInstantiated();
        ProxyFactory proxies = new ProxyFactory(new Methods());
        proxies.addAdvice(interceptor);
        Methods methods = (Methods) proxies.getProxy();

        methods.read(subject.name, ANN, () -> "old");
        assertThat(methods.read(subject.name, ANN, () -> "a miss")).isEqualTo("old");
        methods.put(subject.name, LOWER_ANN, "new");
        assertThat(methods.read(subject.name, LOWER_ANN, () -> "a miss")).isEqualTo("new");
        assertThat(methods.read(subject.name, ANN, () -> "new")).isEqualTo("new");
    }

    record Customer(long id, String label) implements Serializable {
        @Override
        public boolean equals(Object other) {
            return other instanceof Customer that && id == that.id;
        }

        @Override
        public int hashCode() {
            return Long.hashCode(id);
        }
    }

    @ParameterizedTest
    @FieldSource("ROLES")
    void keysThatIgnoreAFieldShareAnEntryWithoutAClear(StoreRole role) {
        Subject subject = new Subject(role);
        for (Function<Customer, Object> key :
                List.<Function<Customer, Object>>of(customer -> customer, customer -> new SimpleKey(7, customer))) {
            subject.read(key.apply(new Customer(2, "Ann")), "other");
            subject.read(key.apply(new Customer(1, "Ann")), "first");
            assertThat(subject.read(key.apply(new Customer(1, "Anne")), "a miss"))
                    .isEqualTo("first");
            subject.evict(key.apply(new Customer(1, "A.")));
            assertThat(subject.read(key.apply(new Customer(1, "Ann")), "second"))
                    .isEqualTo("second");
            subject.methods().putInTransaction(subject.name, key.apply(new Customer(1, null)), "third");
            assertThat(subject.read(key.apply(new Customer(1, "Ann")), "a miss"))
                    .isEqualTo("third");
            assertThat(subject.read(key.apply(new Customer(2, "Bob")), "a miss"))
                    .isEqualTo("other");
        }
    }

    /** Stores a key with all its fields, as 0.7.0 does. */
    private static void putAsBefore(Subject subject, Object key, String value) {
        CacheStore store = subject.context
                .getBean(javax.cache.CacheManager.class)
                .unwrap(StoreHolder.class)
                .store();
        Marshaller before =
                new StandardMarshaller(ClassFilter.forTypes(Customer.class), Customer.class.getClassLoader());
        store.execute(new Command.Write(
                store.cache(subject.name).id(),
                Bytes.wrap(before.marshal(key)),
                Condition.ANY,
                new Mutation.Put(Bytes.wrap(before.marshal(value)), Expiry.ETERNAL)));
    }

    @ParameterizedTest
    @FieldSource("ROLES")
    void anEvictionOfAnEntryOfThePreviousReleaseKeepsOutLoadsUntilTheCommit(StoreRole role) {
        Subject subject = new Subject(role);
        subject.read(new Customer(2, "Bob"), "other");
        putAsBefore(subject, new Customer(1, "Ann"), "old");
        Waits.eventually(() -> assertThat(subject.cache().get(new Customer(1, "Anne"), String.class))
                .isEqualTo("old"));

        subject.inTransaction(() -> {
            subject.evict(new Customer(1, "A."));
            CompletableFuture.runAsync(() -> subject.read(new Customer(1, "Anne"), "before the commit"))
                    .join();
        });
        assertThat(subject.read(new Customer(1, "Ann"), "new")).isEqualTo("new");
    }

    /** Counts the deletions. */
    public static final class Writer implements CacheWriter<Object, Object>, Serializable {
        final AtomicInteger deletions = new AtomicInteger();

        @Override
        public void write(javax.cache.Cache.Entry<?, ?> entry) {}

        @Override
        public void writeAll(Collection<javax.cache.Cache.Entry<?, ?>> entries) {
            entries.clear();
        }

        @Override
        public void delete(Object key) {
            deletions.incrementAndGet();
        }

        @Override
        public void deleteAll(Collection<?> keys) {
            keys.forEach(this::delete);
            keys.clear();
        }
    }

    @ParameterizedTest
    @FieldSource("ROLES")
    void aWriteThroughCacheLosesOnlyEqualKeys(StoreRole role) {
        Subject subject = new Subject(role);
        Writer writer = new Writer();
        subject.context
                .getBean(javax.cache.CacheManager.class)
                .createCache(
                        subject.name,
                        new MutableConfiguration<>()
                                .setWriteThrough(true)
                                .setCacheWriterFactory(FactoryBuilder.factoryOf(writer)));
        subject.read("a result", "of a method");
        assertReachesOnlyEqualKeys(subject, () -> subject.evict(LOWER_ANN));
        assertThat(writer.deletions).hasValue(2);

        subject.inTransaction(() -> {
            subject.evict(LOWER_ANN);
            subject.read(ANN, "before the write");
        });
        assertThat(subject.read(ANN, "after it")).isEqualTo("after it");
    }

    private static ObjectIdentity document(Serializable id) {
        return new ObjectIdentityImpl("Document", id);
    }

    @ParameterizedTest
    @FieldSource("ROLES")
    void springSecuritysAclCacheHitsAndEvictsWithIntegerAndLongIds(StoreRole role) {
        AclAuthorizationStrategy anyone = (acl, change) -> {};
        var granting = new DefaultPermissionGrantingStrategy(new ConsoleAuditLogger());
        Sid ann = new PrincipalSid("ann");
        Subject subject = new Subject(role);
        AclCache acls = new SpringCacheBasedAclCache(subject.cache(), granting, anyone);
        acls.putInCache(new AclImpl(document(8L), 80L, anyone, granting, null, null, false, ann));
        List<Serializable> ids = List.of(7, 7L);

        assertThat(subject.warningsDuring(() -> {
                    for (Serializable stored : ids) {
                        for (Serializable deleted : ids) {
                            MutableAcl acl =
                                    new AclImpl(document(stored), 70L, anyone, granting, null, null, false, ann);
                            acl.insertAce(0, BasePermission.READ, ann, true);
                            acls.putInCache(acl);
                            assertThat(ids)
                                    .allMatch(id -> acls.getFromCache(document(id))
                                            .isGranted(List.of(BasePermission.READ), List.of(ann), false));
                            assertThat(acls.getFromCache(document("7"))).isNull();

                            acls.evictFromCache(document(deleted));
                            assertThat(ids).allMatch(id -> acls.getFromCache(document(id)) == null);
                            assertThat(acls.getFromCache(70L)).isNull();
                        }
                    }
                }))
                .isEmpty();
        assertThat(acls.getFromCache(document(8))).isNotNull();
    }
}
