package io.concordcache.hibernate;

import static io.concordcache.hibernate.Databases.selects;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.registry.InstanceRegistry;
import io.concordcache.raft.cluster.SourceCompiler;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.local.LocalStore;
import io.concordcache.raft.store.ReadLevel;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.hibernate.SessionFactory;
import org.hibernate.boot.MetadataSources;
import org.hibernate.boot.registry.BootstrapServiceRegistryBuilder;
import org.hibernate.boot.registry.StandardServiceRegistryBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests two application versions side by side that map a class of the same name differently. */
@Tag("slow")
class RollingUpgradeTest {
    private static final String BEFORE = "String name;";
    /** Adds an attribute that sorts before the existing one, and a collection with its own table. */
    private static final String AFTER = """
            Integer amount = 7;
            String name;
            @jakarta.persistence.ElementCollection
            @org.hibernate.annotations.Cache(usage = org.hibernate.annotations.CacheConcurrencyStrategy.READ_WRITE)
            java.util.List<String> tags = new java.util.ArrayList<>(java.util.List.of("tag"));
            """;

    private final Databases database = new Databases();
    private final LocalStore store = new LocalStore(System::currentTimeMillis);
    private final List<AutoCloseable> opened = new ArrayList<>();

    @TempDir
    Path directory;

    /** An application with its own classes. */
    private record Application(SessionFactory factory, Class<?> product) {
        void persist(long id, String name) {
            factory.inTransaction(session -> {
                try {
                    var constructor = product.getDeclaredConstructor(long.class, String.class);
                    session.persist(constructor.newInstance(id, name));
                } catch (ReflectiveOperationException e) {
                    throw new IllegalStateException(e);
                }
            });
        }

        private Object key(long id) {
            return factory.getMetamodel().entity(product).getIdType().getJavaType() == int.class
                    ? (Object) (int) id
                    : (Object) id;
        }

        String name(long id) {
            return factory.fromSession(session -> String.valueOf((Object) session.find(product, key(id))));
        }

        List<String> names() {
            return factory.fromSession(session -> session.createSelectionQuery("select name from Product", String.class)
                    .setCacheable(true)
                    .list());
        }

        @SuppressWarnings("deprecation") // Hibernate 6.6 has no alternative
        String ofCode(String code) {
            return factory.fromSession(session ->
                    String.valueOf((Object) session.bySimpleNaturalId(product).load(code)));
        }

        void rename(long id, String name) {
            factory.inTransaction(session -> {
                Object found = session.find(product, key(id));
                try {
                    product.getDeclaredMethod("rename", String.class).invoke(found, name);
                } catch (ReflectiveOperationException e) {
                    throw new IllegalStateException(e);
                }
            });
        }
    }

    private static String source(String attributes) {
        return """
                package shop;
                @jakarta.persistence.Entity
                @jakarta.persistence.Cacheable
                @org.hibernate.annotations.Cache(usage = org.hibernate.annotations.CacheConcurrencyStrategy.READ_WRITE)
                @org.hibernate.annotations.NaturalIdCache
                public class Product {
                    @jakarta.persistence.Id
                    long id;
                    @org.hibernate.annotations.NaturalId
                    String code;
                    ATTRIBUTES
                    public Product() {}
                    public Product(long id, String name) {
                        this.id = id;
                        this.code = "code " + id;
                        this.name = name;
                    }
                    public void rename(String name) {
                        this.name = name;
                    }
                    @Override
                    public String toString() {
                        return name;
                    }
                }
                """.replace("ATTRIBUTES", attributes);
    }

    private Application start(String attributes, Map<String, String> more) throws Exception {
        return startFrom(source(attributes), more);
    }

    private Application startFrom(String source, Map<String, String> more) throws Exception {
        Path home = Files.createTempDirectory(directory, "application");
        Path file = Files.writeString(home.resolve("Product.java"), source);
        SourceCompiler.compile(file, home);
        URLClassLoader loader =
                new URLClassLoader(new URL[] {home.toUri().toURL()}, getClass().getClassLoader());
        Class<?> product = loader.loadClass(source.substring("package ".length(), source.indexOf(';')) + ".Product");
        StandardServiceRegistryBuilder registry = new StandardServiceRegistryBuilder(
                        new BootstrapServiceRegistryBuilder()
                                .applyClassLoader(loader)
                                .build())
                .applySetting("hibernate.connection.url", database.url())
                .applySetting("hibernate.hbm2ddl.auto", "update")
                .applySetting("hibernate.cache.use_query_cache", "true")
                .applySetting("hibernate.generate_statistics", "true")
                .applySetting("hibernate.cache.region.factory_class", "concord")
                .applySetting("hibernate.cache.concord.store", store);
        more.forEach(registry::applySetting);
        SessionFactory factory = new MetadataSources(registry.build())
                .addAnnotatedClass(product)
                .buildMetadata()
                .buildSessionFactory();
        opened.add(0, loader);
        opened.add(0, factory);
        return new Application(factory, product);
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
        store.close();
    }

    private static void readsAndCaches(Application application, String name) {
        for (int round = 0; round < 3; round++) {
            assertThat(application.name(1)).isEqualTo(name);
            assertThat(application.ofCode("code 1")).isEqualTo(name);
            assertThat(application.names()).containsExactly(name);
        }
        assertThat(selects(application.factory, () -> {
                    assertThat(application.name(1)).isEqualTo(name);
                    assertThat(application.ofCode("code 1")).isEqualTo(name);
                    assertThat(application.names()).containsExactly(name);
                }))
                .isZero();
    }

    private static void assertEachSeesTheOthersCommits(Application old, Application next) {
        old.persist(1, "one");
        readsAndCaches(old, "one");
        readsAndCaches(next, "one");
        readsAndCaches(old, "one");
        next.rename(1, "two");
        readsAndCaches(old, "two");
        readsAndCaches(next, "two");
        old.rename(1, "three");
        readsAndCaches(next, "three");
        old.factory.inTransaction(session ->
                session.createMutationQuery("update Product set name = 'bulk'").executeUpdate());
        readsAndCaches(next, "bulk");
        next.factory.getCache().evictAllRegions();
        old.factory.inTransaction(session -> session.remove(session.find(old.product, 1L)));
        assertThat(next.name(1)).isEqualTo("null");
        assertThat(next.ofCode("code 1")).isEqualTo("null");
        assertThat(next.names()).isEmpty();
    }

    @Test
    void versionsWithNamespacesSeeEachOthersCommitsAndNotTheirState() throws Exception {
        assertEachSeesTheOthersCommits(
                start(BEFORE, Map.of("hibernate.cache.concord.namespace", "1")),
                start(AFTER, Map.of("hibernate.cache.concord.namespace", "2")));
    }

    /** State with a different mapping is not read, even if no namespace is configured. */
    @Test
    void versionsWithoutNamespacesAreIsolatedByTheirMapping() throws Exception {
        assertEachSeesTheOthersCommits(start(BEFORE, Map.of()), start(AFTER, Map.of()));
    }

    private static final Map<String, String> UNCACHED = Map.of(
            "hibernate.cache.use_second_level_cache",
            "false",
            "hibernate.cache.use_query_cache",
            "false",
            "hibernate.hbm2ddl.auto",
            "none");
    private static final Map<String, String> INVALIDATE_ONLY =
            Map.of("hibernate.cache.concord.invalidate-only", "true");

    /** Returns the class with an attribute {@code extra}, which it prints. */
    private static String withExtra(String declaration) {
        return source(BEFORE + declaration).replace("return name;", "return name + extra;");
    }

    private static String converted(String converter, int offset) {
        return withExtra("""
                @jakarta.persistence.Convert(converter = NAME.class) Integer extra = 1;
                public static class NAME implements jakarta.persistence.AttributeConverter<Integer, Integer> {
                    public Integer convertToDatabaseColumn(Integer value) { return value + OFFSET; }
                    public Integer convertToEntityAttribute(Integer column) { return column - OFFSET; }
                }
                """.replace("NAME", converter).replace("OFFSET", String.valueOf(offset)));
    }

    static Stream<Arguments> changedMappings() {
        String number = withExtra("Integer extra = 1;");
        String list =
                "@jakarta.persistence.ElementCollection @org.hibernate.annotations.Cache(usage = org.hibernate.annotations.CacheConcurrencyStrategy.READ_WRITE)"
                        + " java.util.List<Integer> extra = java.util.List.of(1, 2);";
        return Stream.of(
                Arguments.of("Integer to Long", number, withExtra("Long extra;"), ""),
                Arguments.of(
                        "String to enum",
                        withExtra("String extra = \"A\";"),
                        withExtra(
                                "enum E { A } @jakarta.persistence.Enumerated(jakarta.persistence.EnumType.STRING) E extra;"),
                        ""),
                Arguments.of(
                        "column name",
                        number,
                        withExtra("@jakarta.persistence.Column(name = \"other\") Integer extra;"),
                        ""),
                Arguments.of(
                        "formula",
                        number,
                        withExtra("@org.hibernate.annotations.Formula(\"extra + 1\") Integer extra;"),
                        ""),
                Arguments.of(
                        "restriction",
                        number,
                        number.replace(
                                "public class",
                                "@org.hibernate.annotations.SQLRestriction(\"extra > 1\") public class"),
                        ""),
                Arguments.of(
                        "collection restriction",
                        withExtra(list),
                        withExtra("@org.hibernate.annotations.SQLRestriction(\"extra > 1\") " + list),
                        ""),
                Arguments.of(
                        "enum order",
                        withExtra("enum E { A, B } E extra = E.A;"),
                        withExtra("enum E { B, A } E extra;"),
                        ""),
                Arguments.of("converter class", converted("One", 1), converted("Two", 2), ""),
                Arguments.of("converter code", converted("One", 1), converted("One", 2), "2"));
    }

    private static List<String> answers(Application application) {
        String all =
                application.factory.fromSession(session -> session.createSelectionQuery("from Product", Object.class)
                        .setCacheable(true)
                        .list()
                        .toString());
        return List.of(application.name(1), application.ofCode("code 1"), all);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("changedMappings")
    void eachVersionAnswersAsWithoutACache(String change, String before, String after, String namespace)
            throws Exception {
        Application old = startFrom(before, Map.of());
        old.persist(1, "one");
        List<String> oldAnswers = answers(old);

        Application next = startFrom(after, Map.of("hibernate.cache.concord.namespace", namespace));

        assertThat(answers(next)).as(change).isEqualTo(answers(startFrom(after, UNCACHED)));
        assertThat(answers(old)).isEqualTo(oldAnswers);
    }

    /** The first step of enabling the cache for an entity, and the last of disabling it. */
    @Test
    void anInvalidateOnlyNodeSeesTheCommitsOfAVersionThatDoesNotCache() throws Exception {
        assertEachReadsTheOthersWrites(start(BEFORE, UNCACHED), start(BEFORE, INVALIDATE_ONLY));
    }

    static Stream<Arguments> changedKeys() {
        String source = source(BEFORE);
        return Stream.of(
                Arguments.of("region name", source.replace("(usage", "(region = \"other\", usage"), Map.of()),
                Arguments.of("class name", source.replace("package shop", "package catalog"), Map.of()),
                Arguments.of(
                        "identifier type",
                        source.replace("long id;", "int id;").replace("= id;", "= (int) id;"),
                        Map.of()),
                Arguments.of(
                        "natural id",
                        source.replace("String code;", "@jakarta.persistence.Column(name = \"code\") String sku;")
                                .replace("this.code", "this.sku"),
                        Map.of()),
                Arguments.of(
                        "excluded table", source, Map.of("hibernate.cache.concord.query-excluded-tables", "Product")),
                Arguments.of(
                        "table in a formula",
                        source(
                                BEFORE
                                        + "@org.hibernate.annotations.Formula(\"(select count(*) from Product p)\") int total;"),
                        Map.of()),
                Arguments.of(
                        "cascade",
                        source(
                                BEFORE
                                        + "@jakarta.persistence.ManyToOne @org.hibernate.annotations.OnDelete(action = org.hibernate.annotations.OnDeleteAction.CASCADE) Product parent;"),
                        Map.of()));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("changedKeys")
    void versionsWithDifferentKeysInvalidateEachOther(String change, String after, Map<String, String> settings)
            throws Exception {
        Application old = start(BEFORE, Map.of());
        Application next = startFrom(after, settings);

        assertEachReadsTheOthersWrites(old, next);

        assertThat(next.name(1)).isEqualTo("third");
        assertThat(selects(next.factory, () -> next.name(1))).as(change).isZero();
    }

    private static void assertEachReadsTheOthersWrites(Application one, Application other) {
        one.persist(1, "first");
        assertThat(answers(other)).isEqualTo(answers(one));
        one.rename(1, "second");
        assertThat(answers(other)).containsExactly("second", "second", "[second]");
        other.rename(1, "third");
        assertThat(answers(one)).containsExactly("third", "third", "[third]");
    }

    /** The old version neither reads the new column, nor has the new collection. */
    @Test
    void aNewAttributeCostsTheOtherRowsNoHits() throws Exception {
        Application old = start(BEFORE, Map.of());
        Application next = start(AFTER, Map.of());
        next.persist(1, "one");
        next.persist(2, "two");
        assertThat(next.name(2)).isEqualTo("two");

        old.rename(1, "changed");

        assertThat(selects(next.factory, () -> next.name(2))).isZero();
        assertThat(next.name(1)).isEqualTo("changed");
    }

    /** Both versions share the cached state of an unchanged class. */
    @Test
    void versionsShareUnchangedEntities() throws Exception {
        Application old = start(BEFORE, Map.of());
        Application next = start(BEFORE, Map.of());
        old.persist(1, "one");
        assertThat(selects(next.factory, () -> assertThat(next.name(1)).isEqualTo("one")))
                .isZero();
    }

    /** Values written by another Hibernate version also have a different tag. */
    @Test
    void aValueWithAnotherTagIsAMissAndIsReplaced() throws Exception {
        Application application = start(AFTER, Map.of());
        application.persist(1, "one");
        readsAndCaches(application, "one");
        for (CacheInfo cache : store.caches()) {
            if (cache.definition().name().endsWith(InstanceRegistry.REGION)) {
                continue;
            }
            Iterator<Bytes> keys = store.keys(cache.id(), ReadLevel.LINEARIZABLE);
            while (keys.hasNext()) {
                var key = keys.next();
                Entry entry = store.get(cache.id(), key, ReadLevel.LINEARIZABLE);
                byte[] bytes = entry.value().unwrap().clone();
                if (bytes.length > 0) { // table timestamps have empty values
                    bytes[0]++;
                    store.execute(new Command.Write(
                            cache.id(), key, Condition.ANY, new Mutation.Put(Bytes.wrap(bytes), Expiry.BY_RULE)));
                }
            }
        }
        assertThat(selects(
                        application.factory,
                        () -> assertThat(application.name(1)).isEqualTo("one")))
                .isPositive();
        readsAndCaches(application, "one");
    }

    /**
     * Enabling caching in a running application starts with nodes that invalidate on writes, but neither read nor
     * store.
     */
    @Test
    void invalidateOnlyNodesInvalidateTheirWrites() throws Exception {
        Application first = start(BEFORE, Map.of("hibernate.cache.concord.invalidate-only", "true"));
        Application next = start(BEFORE, Map.of());
        first.persist(1, "one");
        assertThat(first.name(1)).isEqualTo("one");
        assertThat(store.size(store.cache("hibernate:shop.Product").id())).isZero();
        readsAndCaches(next, "one");
        first.rename(1, "two");
        readsAndCaches(next, "two");
        assertThat(selects(first.factory, () -> assertThat(first.name(1)).isEqualTo("two")))
                .isEqualTo(1);
    }
}
