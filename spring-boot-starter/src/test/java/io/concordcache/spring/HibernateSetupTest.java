package io.concordcache.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.ConcordRegionFactory;
import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.jcache.ConcordCachingProvider;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.member.FreePorts;
import io.concordcache.spring.contract.StarterWarnings;
import jakarta.persistence.EntityManagerFactory;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.hibernate.SessionFactory;
import org.hibernate.cache.spi.RegionFactory;
import org.hibernate.cfg.Configuration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.cache.CacheManager;
import org.springframework.cache.caffeine.CaffeineCacheManager;
import org.springframework.context.ApplicationContext;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;

/** However the second-level cache is set up, two instances see each other's commits, or startup says why not. */
@Tag("slow")
@Timeout(120)
class HibernateSetupTest {
    private static final String JPA = "spring.jpa.properties.";
    private static final String FACTORY = "hibernate.cache.region.factory_class";
    private static final String NAMED = JPA + FACTORY + "=concord";
    private static final String PRIVATE = "private to this instance";

    /**
     * The starter, the factory's name, concord.hibernate.enabled, the store and the outcome. With "member" the second instance is a client of the
     * first; with "uri" a Hibernate property names the server.
     */
    private static final List<String> SETUPS = List.of(
            "on     unset  unset servers uncached",
            "on     unset  true  member  shared",
            "off    unset  false none    uncached",
            "absent unset  unset uri     shared",
            "on     short  unset servers shared",
            "on     short  false servers private",
            "on     short  unset none    single",
            "off    short  true  uri     shared",
            "absent short  false member  shared",
            "on     class  unset member  shared",
            "on     class  false uri     shared",
            "off    class  unset member  private",
            "absent class  true  servers shared",
            "on     class  true  none    single",
            "on     jcache false member  replaced",
            "on     jcache unset uri     replaced",
            "off    jcache true  servers jcache",
            "absent jcache unset none    jcache");

    @TempDir
    static Path directory;

    private static Server server;
    private static URLClassLoader withJCache;

    private final String prefix = "p" + UUID.randomUUID();
    private final DataSource database = new DriverManagerDataSource("jdbc:h2:mem:" + prefix + ";DB_CLOSE_DELAY=-1");
    private final StarterWarnings log = new StarterWarnings("io.concordcache");

    @BeforeAll
    static void start() throws IOException {
        server = new Server(directory.resolve("data"));
        withJCache =
                JCacheSubstitutionTest.loader("hibernate-jcache-" + (Boot.is4() ? 7 : 6), Boot.class.getClassLoader());
        Files.writeString(directory.resolve("client.yaml"), "servers: ['" + server.address() + "']");
    }

    @AfterAll
    static void stop() throws IOException {
        server.close();
        withJCache.close();
    }

    @BeforeEach
    void populate() {
        Customers.populate(database, "Ada");
    }

    @AfterEach
    void stopListening() {
        log.close();
    }

    record Setup(String starter, String factory, String enabled, String store, String outcome) {}

    static Stream<Setup> setups() {
        return SETUPS.stream()
                .map(line -> line.split(" +"))
                .map(row -> new Setup(row[0], row[1], row[2], row[3], row[4]));
    }

    @Test
    void theSetupsCoverEveryPairOfValues() {
        int[] values = {3, 4, 3, 4};
        for (int a = 0; a < values.length; a++) {
            for (int b = a + 1; b < values.length; b++) {
                Set<String> pairs = new HashSet<>();
                for (String line : SETUPS) {
                    String[] row = line.split(" +");
                    pairs.add(row[a] + " " + row[b]);
                }
                assertThat(pairs).hasSize(values[a] * values[b]);
            }
        }
    }

    @ParameterizedTest
    @MethodSource("setups")
    void bothInstancesSeeACommitOrStartupSaysWhyNot(Setup setup) throws Exception {
        String member = FreePorts.address();
        List<String> stores = switch (setup.store) {
            case "member" -> List.of("concord.members=" + member, "concord.servers=" + member);
            case "servers" -> List.of(servers(), servers());
            default -> List.of("", "");
        };
        ContextLoaders.call(setup.factory.equals("jcache") ? withJCache : Boot.class.getClassLoader(), () -> {
            run(
                    setup,
                    stores.get(0),
                    first -> run(setup, stores.get(1), second -> check(setup.outcome, first, second)));
            return setup;
        });
    }

    private void check(String outcome, Customers first, Customers second) {
        List<String> atStartup = warnings();
        switch (outcome) {
            case "private" ->
                assertThat(atStartup)
                        .hasSize(2)
                        .allMatch(line -> line.contains(PRIVATE) && line.contains("enabled=false"));
            case "replaced" ->
                assertThat(atStartup).hasSize(2).allMatch(line -> line.contains("region factory replaces"));
            case "jcache" -> assertThat(atStartup).isNotEmpty().allMatch(line -> line.contains(FACTORY + "=concord"));
            default -> assertThat(atStartup).isEmpty();
        }
        if (outcome.equals("single")) {
            assertThat(log.all()).anyMatch(line -> line.contains("single node"));
        }
        assertThat(hits(first)).isEqualTo(outcome.equals("uncached") ? 0 : 1);
        second.update(customer -> customer.name = "Grace");
        if (!outcome.equals("jcache")) { // whose instances share the default manager of this JVM
            assertThat(first.name()).isEqualTo("Grace"); // private stores agree only because they are in one JVM
        }
    }

    private void run(Setup setup, String store, Consumer<Customers> check) {
        Map<String, String> hibernate = new HashMap<>();
        if (!setup.factory.equals("unset")) {
            hibernate.put(
                    FACTORY,
                    Map.of("short", "concord", "class", ConcordRegionFactory.class.getName())
                            .getOrDefault(setup.factory, "jcache"));
        }
        if (Set.of("shared", "replaced").contains(setup.outcome)) {
            hibernate.put("hibernate.cache.concord.read-timeout", "off"); // keeps the hits repeatable
        }
        if (setup.store.equals("uri")) {
            hibernate.putAll(
                    setup.factory.equals("jcache")
                            ? Map.of("hibernate.javax.cache.uri", clientFile())
                            : Map.of("hibernate.cache.concord.uri", "concord://" + server.address()));
        }
        List<String> properties = new ArrayList<>(store.isEmpty() ? List.of() : List.of(store));
        if (setup.starter.equals("absent")) { // nothing reads concord.hibernate.enabled
            if (store.startsWith(
                    "concord.members")) { // one JVM cannot have a member and a client under the default URI
                hibernate.put("hibernate.cache.concord.uri", store.replace("concord.", "concord:local?"));
            }
            try (SessionFactory factory =
                    TestPropertyValues.of(properties).applyToSystemProperties(() -> ownFactory(hibernate))) {
                check.accept(new Customers(factory));
            }
            return;
        }
        hibernate.forEach((key, value) -> properties.add(JPA + key + "=" + value));
        properties.add("concord.enabled=" + setup.starter.equals("on"));
        if (!setup.enabled.equals("unset")) {
            properties.add("concord.hibernate.enabled=" + setup.enabled);
        }
        application(properties.toArray(String[]::new)).run(context -> check.accept(customers(context)));
    }

    /** Leaves out those of the store, which a busy machine can cause. */
    private List<String> warnings() {
        return log.messages().stream()
                .filter(line -> line.matches("(?is).*(hibernate|spring).*"))
                .filter(line -> !line.startsWith("The store has not responded"))
                .toList();
    }

    private static String servers() {
        return "concord.servers=" + server.address();
    }

    private static String store(boolean isClient) {
        return isClient ? servers() : "concord.durability=memory";
    }

    private static String clientFile() {
        return directory.resolve("client.yaml").toUri().toString();
    }

    private ApplicationContextRunner application(String... properties) {
        return Customers.withoutCache()
                .withInitializer(new HibernateContexts())
                .withBean(DataSource.class, () -> database)
                .withPropertyValues(JPA + "hibernate.cache.region_prefix=" + prefix)
                .withPropertyValues(properties);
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

    private static Customers customers(ApplicationContext context) {
        return new Customers(context.getBean(EntityManagerFactory.class));
    }

    private static long hits(Customers customers) {
        assertThat(customers.name()).isEqualTo(customers.name());
        return customers.statistics().getSecondLevelCacheHitCount();
    }

    private void assertShared(EntityManagerFactory factory) {
        assertThat(new Customers(factory).name()).isEqualTo("Ada");
        assertThat(server.store().caches())
                .anyMatch(cache -> cache.definition().name().contains(prefix));
        assertThat(warnings()).isEmpty();
    }

    private void assertShared(ApplicationContextRunner application) {
        application.run(context -> assertShared(customers(context).factory()));
    }

    static Stream<Map<String, ?>> otherSelections() {
        return Stream.of(
                Map.of(FACTORY, "ConcordRegionFactory"),
                Map.of(FACTORY, ConcordRegionFactory.class),
                Map.of(FACTORY, new ConcordRegionFactory()),
                Map.of(
                        FACTORY,
                        "concord",
                        "hibernate.cache.use_second_level_cache",
                        "false",
                        "hibernate.cache.use_query_cache",
                        "true"));
    }

    @ParameterizedTest
    @MethodSource("otherSelections")
    void aFactoryBeanThatStartsInTheBackgroundGetsTheSharedStore(Map<String, ?> selection) {
        assertShared(Boot.with()
                .withPropertyValues(servers())
                .withBean(LocalContainerEntityManagerFactoryBean.class, () -> {
                    var bean = new LocalContainerEntityManagerFactoryBean();
                    bean.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
                    bean.setManagedTypes(PersistenceManagedTypes.of(Customers.Customer.class.getName()));
                    bean.setJpaProperties(properties(selection));
                    bean.setBootstrapExecutor(new SimpleAsyncTaskExecutor());
                    return bean;
                }));
    }

    @Test
    void theCacheManagerMayDependOnTheFactory() {
        assertShared(JCacheSubstitutionTest.creatingCaches(application(NAMED, servers()), context -> {
            assertThat(customers(context).name()).isEqualTo("Ada");
            return manager -> {};
        }));
    }

    @Test
    void theApplicationsOwnManagerIsUsedOrReported() {
        ApplicationContextRunner own = application()
                .withBean(
                        javax.cache.CacheManager.class,
                        () -> new ConcordCachingProvider()
                                .getCacheManager(URI.create("concord://" + server.address()), null));
        assertShared(own.withPropertyValues(NAMED));
        own.withPropertyValues("concord.hibernate.enabled=true")
                .run(context -> assertThat(warnings())
                        .singleElement()
                        .asString()
                        .contains("no bean of the type ConcordCacheManager"));
    }

    @Test
    void aWrappedRegionFactoryWithAPrivateStoreIsReported() {
        RegionFactory target = new ConcordRegionFactory();
        Object wrapper = Proxy.newProxyInstance(
                RegionFactory.class.getClassLoader(),
                new Class<?>[] {RegionFactory.class},
                (proxy, method, arguments) -> method.invoke(target, arguments));
        Boot.with()
                .withPropertyValues(servers())
                .run(context -> ownFactory(Map.of(FACTORY, wrapper)).close());
        assertThat(warnings()).singleElement().asString().contains(PRIVATE, "hibernate.cache.concord.uri");
    }

    @Test
    void aStoreThatHibernateFindsInSystemPropertiesNeedsNoWarning() {
        assertShared(application(NAMED, "concord.hibernate.enabled=false").withSystemProperties(servers()));
    }

    @Test
    void anApplicationThatStartsWithoutServersReadsTheDatabase() throws IOException {
        application(
                        NAMED,
                        "concord.servers=" + FreePorts.address(),
                        "concord.start-without-servers=true",
                        "concord.operation-timeout=200ms")
                .run(context -> assertAnswersFromTheDatabase(customers(context)));
    }

    private void assertAnswersFromTheDatabase(Customers customers) {
        assertThat(customers.name()).isEqualTo("Ada");
        new JdbcTemplate(database).update("update Customer set name = 'Grace'");
        assertThat(customers.name()).isEqualTo("Grace");
    }

    private void assertTrial(ApplicationContext context) {
        assertThat(warnings()).isEmpty();
        assertThat(log.all()).anyMatch(line -> line.contains("verify is 100%"));
        assertAnswersFromTheDatabase(customers(context));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("each-version")
    void hibernateJCacheGetsAWarningAndNoHitsFromASharedStore(boolean isClient) throws Exception {
        Map<String, String> jcache = isClient
                ? Map.of(
                        FACTORY,
                        "jcache",
                        "hibernate.javax.cache.uri",
                        clientFile(),
                        "hibernate.cache.use_query_cache",
                        "true")
                : Map.of(FACTORY, "jcache", "hibernate.cache.use_query_cache", "true");
        try (SessionFactory factory = ContextLoaders.call(withJCache, () -> ownFactory(jcache))) {
            Customers customers = new Customers(factory);
            assertThat(hits(customers)).isEqualTo(isClient ? 0 : 1);
            customers.update(customer -> customer.visits++);
            factory.inSession(session -> assertThat(
                            session.createSelectionQuery("from Customer where name = ?1", Customers.Customer.class)
                                    .setParameter(1, "Ada")
                                    .setCacheable(true)
                                    .list())
                    .hasSize(1));
        }
        assertThat(warnings())
                .singleElement()
                .asString()
                .contains(FACTORY + "=concord")
                .doesNotContain("serialization.allow");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDisabledCacheIsOneLineInTheLog(boolean isClient) {
        application(NAMED, store(isClient), JPA + "hibernate.cache.use_second_level_cache=false")
                .run(context -> assertThat(hits(customers(context))).isZero());
        assertThat(log.all())
                .filteredOn(line -> line.contains("use_second_level_cache=false"))
                .hasSize(1);
        assertThat(warnings()).isEmpty();
    }

    @Test
    void settingsThatSelectNoCacheAreOneLineInTheLog() {
        application("concord.replica-lag=1s").run(context -> assertThat(context).hasNotFailed());
        application("concord.hibernate.verify=100%")
                .run(context -> assertThat(context).hasNotFailed());
        assertThat(log.all())
                .filteredOn(line -> line.contains("it is not selected"))
                .hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theShortPrefixSuppliesDefaults(boolean isClient) {
        String entity = Customers.Customer.class.getName();
        application(
                        store(isClient),
                        "concord.enabled=Yes",
                        "concord.hibernate.enabled=on",
                        "concord.hibernate.awaitUnlock=False",
                        "concord.hibernate.read-timeout=No",
                        "concord.hibernate.query-excluded-tables[0]=customer",
                        "concord.hibernate[" + entity + "].max-entries=5",
                        "concord.hibernate.query.maxEntries=${queries:6}",
                        "concord.hibernate.time-to-live=1h",
                        JPA + "hibernate.cache.concord.time-to-live=1m")
                .withInitializer(context -> context.getEnvironment()
                        .getPropertySources()
                        .addFirst(new SystemEnvironmentPropertySource(
                                "test-systemEnvironment",
                                Map.of(
                                        "CONCORD_HIBERNATE_VERIFY",
                                        "100%",
                                        "CONCORD_HIBERNATE_LOCK_TIMEOUT",
                                        "9s",
                                        "CONCORD_HIBERNATE_QUERY_MAX_ENTRIES",
                                        "7"))))
                .run(context -> {
                    assertTrial(context);
                    assertThat(customers(context).factory().getProperties())
                            .containsEntry("hibernate.cache.concord.await-unlock", "False")
                            .containsEntry("hibernate.cache.concord.query-excluded-tables", "customer")
                            .containsEntry("hibernate.cache.concord.lock-timeout", "9s")
                            .containsEntry("hibernate.cache.concord.query.max-entries", "7");
                    CacheDefinition region = Objects.requireNonNull(context.getBean(ConcordCacheManager.class)
                                    .store()
                                    .cache(CacheDefinition.nameOfRegion(prefix + "." + entity)))
                            .definition();
                    assertThat(region.maxEntries()).isEqualTo(5);
                    assertThat(region.expiry().onCreation().millis()).isEqualTo(60_000);
                });
    }

    @Test
    void theStartersPropertiesMayBeSystemPropertiesBesideHibernatesOwnStore() {
        application(NAMED, "concord.hibernate.enabled=false")
                .withSystemProperties("concord.hibernate.verify=100%", "concord.annotations.on-unavailable=fail")
                .run(this::assertTrial);
    }

    @Test
    void aUriUnderTheShortPrefixSelectsTheStoreUnlessDisabled() {
        String uri = "concord.hibernate.uri=concord://" + server.address();
        application(uri, "concord.hibernate.enabled=false")
                .run(context -> assertThat(hits(customers(context))).isZero());
        assertShared(application(uri, "concord.hibernate.enabled=true"));
    }

    private ApplicationContextRunner trial(int block) throws IOException {
        return application(Stream.of(MigrationPage.properties("With Hibernate, start with a trial", block))
                        .map(line -> line.replace("a:7800,b:7800,c:7800", server.address()))
                        .toArray(String[]::new))
                .withUserConfiguration(Quotes.Application.class);
    }

    @Test
    void theDocumentedTrialLeavesSpringsCachesInCaffeine() throws IOException {
        trial(0).withPropertyValues("spring.cache.caffeine.spec=maximumSize=5").run(context -> {
            assertThat(context.getBean(CacheManager.class)).isInstanceOf(CaffeineCacheManager.class);
            Quotes quotes = context.getBean(Quotes.class);
            assertThat(quotes.quote("tea")).isSameAs(quotes.quote("tea"));
            assertShared(customers(context).factory());
            assertTrial(context);
        });
    }

    @Test
    void theDocumentedTrialLeavesSpringsCachesInAnotherJCacheProvider() throws IOException {
        try (URLClassLoader withEhcache = JCacheSubstitutionTest.loader("ehcache", withJCache)) {
            trial(1).withClassLoader(withEhcache).run(context -> {
                assertThat(context.getBean(javax.cache.CacheManager.class)
                                .getClass()
                                .getName())
                        .startsWith("org.ehcache.");
                assertShared(customers(context).factory());
                assertTrial(context);
            });
        }
    }
}
