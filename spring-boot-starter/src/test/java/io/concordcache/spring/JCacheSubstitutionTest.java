package io.concordcache.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.jcache.ConcordCachingProvider;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.member.FreePorts;
import io.concordcache.spring.contract.StarterWarnings;
import jakarta.persistence.EntityManagerFactory;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import javax.cache.CacheManager;
import javax.cache.configuration.FactoryBuilder;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.expiry.CreatedExpiryPolicy;
import javax.cache.expiry.Duration;
import javax.cache.expiry.ExpiryPolicy;
import javax.sql.DataSource;
import net.bytebuddy.ByteBuddy;
import org.hibernate.SessionFactory;
import org.hibernate.cache.spi.RegionFactory;
import org.hibernate.cfg.Configuration;
import org.hibernate.cfg.Environment;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.util.ClassUtils;

/** Applications that have the starter, and still configure {@code hibernate-jcache}. */
@Tag("slow")
@Timeout(120)
@Tag("each-version")
class JCacheSubstitutionTest {
    private static final String JPA = "spring.jpa.properties.";
    private static final String FACTORY = "hibernate.cache.region.factory_class";
    private static final String MANAGER = "hibernate.javax.cache.cache_manager";
    private static final String PROVIDER = "hibernate.javax.cache.provider";
    private static final String URI = "hibernate.javax.cache.uri";
    private static final String LEFTOVER = JPA + FACTORY + "=jcache";
    private static final String JCACHE = "org.hibernate.cache.jcache.internal.JCacheRegionFactory";

    @TempDir
    static Path directory;

    private static Server server;
    private static URLClassLoader withJCache;
    private static URLClassLoader withEhcache;

    private final String prefix = "p" + UUID.randomUUID();
    private final String region = prefix + "." + Customers.Customer.class.getName();
    private final DataSource database = new DriverManagerDataSource("jdbc:h2:mem:" + prefix + ";DB_CLOSE_DELAY=-1");
    private final StarterWarnings warnings = new StarterWarnings();

    @BeforeAll
    static void start() throws IOException {
        server = new Server(directory.resolve("data"));
        withJCache = loader("hibernate-jcache-" + (Boot.is4() ? 7 : 6), Boot.class.getClassLoader());
        withEhcache = loader("ehcache", withJCache);
    }

    static URLClassLoader loader(String jar, ClassLoader parent) throws IOException {
        return new URLClassLoader(
                new URL[] {
                    Path.of("target", "other-caches", jar + ".jar").toUri().toURL()
                },
                parent);
    }

    @AfterAll
    static void stop() throws IOException {
        server.close();
        withEhcache.close();
        withJCache.close();
    }

    @BeforeEach
    void populate() {
        Customers.populate(database, "Ada");
    }

    @AfterEach
    void stopListening() {
        warnings.close();
    }

    private ApplicationContextRunner singleNode() {
        return Customers.application()
                .withClassLoader(withJCache)
                .withBean(DataSource.class, () -> database)
                .withPropertyValues("concord.hibernate.enabled=false", JPA + "hibernate.cache.region_prefix=" + prefix);
    }

    private ApplicationContextRunner client() {
        return singleNode().withPropertyValues("concord.servers=" + server.address(), Customers.NO_READ_TIMEOUT);
    }

    private static ApplicationContextRunner clientWithoutJpa() {
        return Boot.with().withClassLoader(withJCache).withPropertyValues("concord.servers=" + server.address());
    }

    private Properties properties(Map<String, ?> more) {
        Properties properties = new Properties();
        properties.put("hibernate.connection.datasource", database);
        properties.put("hibernate.cache.region_prefix", prefix);
        properties.put("hibernate.generate_statistics", "true");
        properties.putAll(more);
        return properties;
    }

    private SessionFactory ownFactory(Map<String, ?> more) {
        return new Configuration()
                .addProperties(properties(more))
                .addAnnotatedClass(Customers.Customer.class)
                .buildSessionFactory();
    }

    /** Adds a bean of one of Spring Boot's customizer types, whose packages depend on its version. */
    @SuppressWarnings("unchecked")
    private static <T> ApplicationContextRunner withCustomizer(
            ApplicationContextRunner application, String name, Function<ApplicationContext, Consumer<T>> bean) {
        Class<Object> type = (Class<Object>) ClassUtils.resolveClassName("org.springframework.boot." + name, null);
        return application.withInitializer(context -> ((GenericApplicationContext) context).registerBean(type, () -> {
            Consumer<T> customizer = bean.apply(context);
            return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                if (method.getDeclaringClass() == Object.class) {
                    return method.invoke(customizer, arguments);
                }
                customizer.accept((T) arguments[0]);
                return null;
            });
        }));
    }

    private static ApplicationContextRunner passingTheManager(ApplicationContextRunner application) {
        return withCustomizer(
                application,
                (Boot.is4() ? "hibernate.autoconfigure" : "autoconfigure.orm.jpa") + ".HibernatePropertiesCustomizer",
                context -> {
                    CacheManager manager = context.getBean(CacheManager.class);
                    return (Map<String, Object> properties) -> properties.put(MANAGER, manager);
                });
    }

    static ApplicationContextRunner creatingCaches(
            ApplicationContextRunner application, Function<ApplicationContext, Consumer<CacheManager>> bean) {
        return withCustomizer(
                application,
                (Boot.is4() ? "cache.autoconfigure" : "autoconfigure.cache") + ".JCacheManagerCustomizer",
                bean);
    }

    private static EntityManagerFactory factoryOf(ApplicationContext context) {
        return context.getBean(EntityManagerFactory.class);
    }

    private static String regionFactory(EntityManagerFactory factory) {
        return factory.unwrap(SessionFactoryImplementor.class)
                .getServiceRegistry()
                .requireService(RegionFactory.class)
                .getClass()
                .getSimpleName();
    }

    private CacheDefinition sharedRegion() {
        return Objects.requireNonNull(server.store().cache(CacheDefinition.nameOfRegion(region)))
                .definition();
    }

    private static void assertCaches(EntityManagerFactory factory) {
        Customers customers = new Customers(factory);
        assertThat(customers.name()).isEqualTo(customers.name());
        assertThat(customers.statistics().getSecondLevelCacheHitCount()).isPositive();
    }

    private void assertReplaced(EntityManagerFactory factory) {
        assertThat(regionFactory(factory)).isEqualTo("ConcordRegionFactory");
        assertCaches(factory);
        assertThat(sharedRegion()).isNotNull();
        assertThat(warnings.messages()).singleElement().asString().contains("concord.hibernate.enabled=true");
        warnings.messages().clear();
    }

    private void assertLeftAlone(ApplicationContext context) {
        assertThat(regionFactory(factoryOf(context))).isEqualTo("JCacheRegionFactory");
        assertCaches(factoryOf(context));
        assertThat(warnings.messages()).isEmpty();
    }

    private void assertFresh(ApplicationContextRunner one, ApplicationContextRunner other) {
        one.run(first -> other.run(second -> {
            Customers reader = new Customers(factoryOf(first));
            assertCaches(reader.factory());
            new Customers(factoryOf(second)).update(customer -> customer.name = "Grace");
            assertThat(reader.name()).isEqualTo("Grace");
            assertThat(warnings.messages()).hasSize(2);
        }));
    }

    @Test
    void clientsSeeEachOthersCommits() {
        assertFresh(client().withPropertyValues(LEFTOVER), passingTheManager(client()));
    }

    @Test
    void clearingAJCacheCacheClearsItsRegion() {
        passingTheManager(client()).run(context -> {
            CacheManager manager = context.getBean(CacheManager.class);
            Customers customers = new Customers(factoryOf(context));
            for (Consumer<javax.cache.Cache<?, ?>> clear : List.<Consumer<javax.cache.Cache<?, ?>>>of(
                    javax.cache.Cache::clear, javax.cache.Cache::removeAll)) {
                await().untilAsserted(() -> {
                    customers.statistics().clear();
                    assertCaches(customers.factory());
                });
                String imported = UUID.randomUUID().toString();
                new JdbcTemplate(database).update("update Customer set name = ?", imported);
                manager.getCacheNames().forEach(name -> clear.accept(manager.getCache(name)));
                assertThat(customers.name()).isEqualTo(imported);
            }
        });
    }

    @Test
    void anEmbeddedMemberSeesAClientsCommits() throws IOException {
        String address = FreePorts.address();
        ApplicationContextRunner application =
                singleNode().withPropertyValues(LEFTOVER).withPropertyValues(Customers.NO_READ_TIMEOUT);
        assertFresh(
                application.withPropertyValues("concord.members=" + address),
                application.withPropertyValues("concord.servers=" + address, "concord.hibernate.enabled=true"));
    }

    @Test
    void everyWayToSelectTheFactoryIsReplaced() throws ReflectiveOperationException {
        Class<?> type = withJCache.loadClass(JCACHE);
        List<Map<String, ?>> ways = List.of(
                Map.of(FACTORY, JCACHE, "hibernate.cache.use_reference_entries", "true"),
                Map.of(FACTORY, "org.hibernate.cache.jcache.JCacheRegionFactory"),
                Map.of(FACTORY, type),
                Map.of(FACTORY, type.getConstructor().newInstance()),
                Map.of(
                        FACTORY,
                        new ByteBuddy()
                                .subclass(type)
                                .name("shop.Regions")
                                .make()
                                .load(withJCache)
                                .getLoaded()),
                Map.of(PROVIDER, ConcordCachingProvider.class.getName()),
                Map.of("hibernate.cache.use_second_level_cache", "true"));
        clientWithoutJpa().run(context -> {
            for (Map<String, ?> way : ways) {
                try (SessionFactory factory = ownFactory(way)) {
                    assertReplaced(factory);
                }
            }
        });
    }

    /** Hibernate reads that file once per JVM, into this field. */
    @Test
    void aFactoryInHibernatePropertiesIsReplaced() {
        Properties file = (Properties)
                Objects.requireNonNull(ReflectionTestUtils.getField(Environment.class, "GLOBAL_PROPERTIES"));
        file.setProperty(FACTORY, "jcache");
        try {
            client().run(context -> assertReplaced(factoryOf(context)));
        } finally {
            file.remove(FACTORY);
        }
    }

    @Test
    void aFactoryBeanThatStartsInTheBackgroundIsReplaced() {
        clientWithoutJpa()
                .withBean(LocalContainerEntityManagerFactoryBean.class, () -> {
                    var bean = new LocalContainerEntityManagerFactoryBean();
                    bean.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
                    bean.setManagedTypes(PersistenceManagedTypes.of(Customers.Customer.class.getName()));
                    bean.setJpaProperties(properties(Map.of(FACTORY, "jcache")));
                    bean.setBootstrapExecutor(new SimpleAsyncTaskExecutor());
                    return bean;
                })
                .run(context -> assertReplaced(factoryOf(context)));
    }

    @Test
    void theCacheManagerMayDependOnTheFactory() {
        creatingCaches(client().withPropertyValues(LEFTOVER), context -> {
                    assertThat(factoryOf(context)).isNotNull();
                    return manager -> {};
                })
                .run(context -> assertReplaced(factoryOf(context)));
    }

    @Test
    void regionsKeepTheLimitsOfTheirCachesUntilTheMigrationIsFinished() {
        var hourly =
                new MutableConfiguration<>().setExpiryPolicyFactory(CreatedExpiryPolicy.factoryOf(Duration.ONE_HOUR));
        creatingCaches(passingTheManager(client()), context -> manager -> manager.createCache(region, hourly))
                .withPropertyValues(
                        "concord.caches[" + region + "].max-entries=77",
                        "concord.caches.default.time-to-live=1d",
                        JPA + "hibernate.cache.use_query_cache=true")
                .run(context -> assertReplaced(factoryOf(context)));
        assertThat(sharedRegion().maxEntries()).isEqualTo(77);
        assertThat(sharedRegion().expiry().onCreation()).isEqualTo(Expiry.after(3_600_000));

        client().withPropertyValues("concord.hibernate.enabled=true", JPA + "hibernate.cache.concord.time-to-live=1m")
                .run(context -> assertThat(sharedRegion().expiry().onCreation()).isEqualTo(Expiry.after(60_000)));
    }

    public static final class CustomExpiry implements ExpiryPolicy {
        @Override
        public Duration getExpiryForCreation() {
            return Duration.ONE_HOUR;
        }

        @Override
        public Duration getExpiryForAccess() {
            return Duration.ONE_MINUTE;
        }

        @Override
        public Duration getExpiryForUpdate() {
            return Duration.ONE_DAY;
        }
    }

    @Test
    void aCustomExpiryPolicyIsReported() {
        var custom = new MutableConfiguration<>().setExpiryPolicyFactory(FactoryBuilder.factoryOf(CustomExpiry.class));
        creatingCaches(client().withPropertyValues(LEFTOVER), context -> manager -> manager.createCache(region, custom))
                .run(context -> assertCaches(factoryOf(context)));
        assertThat(warnings.messages()).hasSize(2).last().asString().contains(region + ".time-to-live");
    }

    private static String uriProperty(String file, String content) throws IOException {
        return JPA + URI + "="
                + Files.writeString(directory.resolve(file), content).toUri();
    }

    @Test
    void theLimitsInHibernatesFileApplyInTheApplicationsCluster() throws IOException {
        client().withPropertyValues(
                        LEFTOVER, uriProperty("limits.yaml", "caches: {'" + region + "': {max-entries: 55}}"))
                .run(context -> assertReplaced(factoryOf(context)));
        assertThat(sharedRegion().maxEntries()).isEqualTo(55);
    }

    @Test
    void theClusterInHibernatesFileIsKept() throws IOException {
        singleNode()
                .withPropertyValues(LEFTOVER, uriProperty("client.yaml", "servers: ['" + server.address() + "']"))
                .run(context -> assertReplaced(factoryOf(context)));
    }

    @Test
    void anotherProvidersFileStillFailsTheStart() throws IOException {
        client().withPropertyValues(LEFTOVER, uriProperty("ehcache.xml", "<config/>"))
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("ehcache.xml"));
    }

    @Test
    void singleNodesAreLeftAlone() {
        singleNode().withPropertyValues(LEFTOVER).run(this::assertLeftAlone);
        passingTheManager(singleNode()).run(this::assertLeftAlone);
    }

    @Test
    void anotherProviderIsLeftAloneUnlessConcordIsNamed() {
        ApplicationContextRunner application =
                client().withClassLoader(withEhcache).withPropertyValues(LEFTOVER);
        application.run(this::assertLeftAlone);
        application
                .withPropertyValues(JPA + PROVIDER + "=" + ConcordCachingProvider.class.getName())
                .run(context -> assertReplaced(factoryOf(context)));
    }
}
