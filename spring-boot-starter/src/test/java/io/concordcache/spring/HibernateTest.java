package io.concordcache.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.marshal.ClassFilter;
import io.concordcache.raft.marshal.FilterMode;
import io.concordcache.raft.marshal.Marshaller;
import io.concordcache.raft.marshal.StandardMarshaller;
import io.concordcache.raft.member.StoreRole;
import io.concordcache.spring.contract.Cluster;
import jakarta.persistence.Cacheable;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToMany;
import jakarta.persistence.ManyToOne;
import java.io.IOException;
import java.io.Serializable;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import javax.management.MBeanServer;
import javax.management.MBeanServerFactory;
import org.hibernate.Hibernate;
import org.hibernate.LazyInitializationException;
import org.hibernate.SessionFactory;
import org.hibernate.stat.Statistics;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.actuate.autoconfigure.endpoint.EndpointAutoConfiguration;
import org.springframework.boot.actuate.autoconfigure.endpoint.jmx.JmxEndpointAutoConfiguration;
import org.springframework.boot.actuate.endpoint.InvocationContext;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.jmx.JmxEndpointsSupplier;
import org.springframework.boot.autoconfigure.AutoConfigurationPackage;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.interceptor.SimpleKey;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.io.ClassPathResource;

/** The second-level cache by one property. */
@Timeout(120)
@Tag("each-version")
@Tag("slow")
class HibernateTest {
    /** Cached. */
    @Entity
    @Cacheable
    static class Country {
        @Id
        String code = "";

        String name = "";
    }

    /** Its serialized fields are part of the golden bytes. */
    @Entity
    static class Author implements Serializable {
        private static final long serialVersionUID = 1;

        @Id
        Long id = 1L;

        String name = "Ann";
        transient String tenant;

        public Long getId() {
            return id;
        }

        public String getName() {
            return name;
        }
    }

    @Entity
    static class Book implements Serializable {
        @Id
        Long id = 2L;

        @ManyToOne(fetch = FetchType.LAZY)
        Author author;

        @ManyToMany
        List<Author> editors = new ArrayList<>();

        @ElementCollection
        Set<String> tags = new HashSet<>();
    }

    static class TenantScoped {
        String tenant;
    }

    @org.hibernate.annotations.Immutable
    static final class LedgerId extends TenantScoped implements Serializable {
        @Override
        public boolean equals(Object other) {
            return other instanceof LedgerId that && Objects.equals(tenant, that.tenant);
        }

        @Override
        public int hashCode() {
            return Objects.hashCode(tenant);
        }
    }

    @Entity
    @Cacheable
    static class Ledger {
        @Id
        LedgerId id;
    }

    @Configuration(proxyBeanMethods = false)
    @AutoConfigurationPackage
    static class Application {}

    private final ApplicationContextRunner application = Boot.with(
                    "DataSourceAutoConfiguration",
                    "HibernateJpaAutoConfiguration",
                    "TransactionAutoConfiguration",
                    "TransactionManagerCustomizationAutoConfiguration")
            .withUserConfiguration(Quotes.Application.class, Application.class)
            .withPropertyValues(
                    "spring.datasource.url=jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1",
                    "spring.jpa.hibernate.ddl-auto=update",
                    "spring.jpa.properties.hibernate.generate_statistics=true");

    private static <T> T inTransaction(EntityManagerFactory factory, Function<EntityManager, T> work) {
        EntityManager manager = factory.createEntityManager();
        try {
            manager.getTransaction().begin();
            T result = work.apply(manager);
            manager.getTransaction().commit();
            return result;
        } finally {
            manager.close();
        }
    }

    @ParameterizedTest
    @CsvSource({"true, 'hits=1, misses={absent='", "false, '{factories={}}'"})
    void actuatorReportsTheFactoriesThatUseConcord(boolean isEnabled, String expected) {
        application
                .withConfiguration(
                        AutoConfigurations.of(EndpointAutoConfiguration.class, JmxEndpointAutoConfiguration.class))
                .withBean(MBeanServer.class, () -> MBeanServerFactory.newMBeanServer())
                .withPropertyValues(
                        "concord.hibernate.enabled=" + isEnabled,
                        "spring.jpa.properties.hibernate.cache.use_second_level_cache=" + isEnabled,
                        "spring.jmx.enabled=true",
                        "management.endpoints.jmx.exposure.include=concord")
                .run(context -> {
                    readTwice(context.getBean(EntityManagerFactory.class));

                    inTransaction(
                            context.getBean(EntityManagerFactory.class),
                            manager ->
                                    manager.createNativeQuery("select 'secret'").getResultList());
                    JmxEndpointsSupplier endpoints = context.getBean(JmxEndpointsSupplier.class);

                    String report = invoke(endpoints, "report");
                    assertThat(report).contains(expected).doesNotContain("secret");
                    assertThat(report.contains(
                                    "{sql=select ?, hits=0, misses={uncached-query=1}, cause=uncached-query}"))
                            .isEqualTo(isEnabled);
                    invoke(endpoints, "reset");
                    assertThat(invoke(endpoints, "report")).doesNotContain("hits=1", "absent", "sql=");
                });
    }

    private static String invoke(JmxEndpointsSupplier endpoints, String name) {
        return String.valueOf(endpoints.getEndpoints().iterator().next().getOperations().stream()
                .filter(operation -> operation.getName().equals(name))
                .findFirst()
                .orElseThrow()
                .invoke(new InvocationContext(SecurityContext.NONE, Map.of())));
    }

    static Statistics readTwice(EntityManagerFactory factory) {
        inTransaction(factory, manager -> {
            Country country = new Country();
            country.code = "fr";
            country.name = "France";
            return manager.merge(country);
        });
        String name = inTransaction(factory, manager -> manager.find(Country.class, "fr").name);
        assertThat(name).isEqualTo("France");
        return factory.unwrap(SessionFactory.class).getStatistics();
    }

    @Test
    void entitiesAreInTheStoreOfTheApplication() {
        String[] properties = {"concord.hibernate.enabled=true", "concord.caches.default.time-to-live=1h"};
        application.withPropertyValues(properties).run(context -> {
            assertThat(context).hasNotFailed();
            Statistics statistics = readTwice(context.getBean(EntityManagerFactory.class));
            assertThat(statistics.getSecondLevelCacheHitCount()).isEqualTo(1);
            assertThat(context.getBean(ConcordCacheManager.class).store().caches())
                    .extracting(CacheInfo::definition)
                    .filteredOn(cache -> cache.name().contains(Country.class.getName()))
                    .map(cache -> cache.expiry().onCreation().millis())
                    .containsExactly(3_600_000L);
        });
    }

    @Test
    void anEntityWithAnUnloadedAssociationPassesTheFilterOfACluster() {
        checkUnloadedAssociation(application.withPropertyValues("concord.serialization.single-node=reject"));
    }

    @ParameterizedTest
    @EnumSource(names = {"MEMBER", "CLIENT"})
    void anEntityWithAnUnloadedAssociationIsCachedInACluster(StoreRole role) throws IOException {
        Cluster.run(role, application, HibernateTest::checkUnloadedAssociation);
    }

    private static void checkUnloadedAssociation(ApplicationContextRunner application) {
        application.run(context -> {
            EntityManagerFactory factory = context.getBean(EntityManagerFactory.class);
            inTransaction(factory, manager -> {
                Book book = new Book();
                book.author = manager.merge(new Author());
                return manager.merge(book);
            });
            Cache cache = context.getBean(CacheManager.class).getCache("books");
            cache.put(1, inTransaction(factory, manager -> manager.find(Book.class, 2L)));
            cache.put(2, cache.get(1, Book.class));

            Book cached = cache.get(2, Book.class);
            assertThat(Hibernate.isInitialized(cached.author)).isFalse();
            assertThat(cached.author.getId()).isEqualTo(1);
            assertThatThrownBy(cached.author::getName).isInstanceOf(LazyInitializationException.class);
            String name = inTransaction(
                    factory, manager -> manager.merge(cached).author.getName());
            assertThat(name).isEqualTo("Ann");
            assertStoredFormIsStable(cached.author);

            Book asKey = inTransaction(factory, manager -> {
                Book book = manager.find(Book.class, 2L);
                cache.put(new SimpleKey(book, 1), "of the book");
                return book;
            });
            assertThat(Hibernate.isInitialized(asKey.editors) || Hibernate.isInitialized(asKey.author))
                    .isFalse();
        });
    }

    private static void assertStoredFormIsStable(Author unloaded) throws IOException {
        Marshaller marshaller =
                new StandardMarshaller(ClassFilter.of(FilterMode.DEFAULT, List.of()), Author.class.getClassLoader());
        String golden = new ClassPathResource("golden/lazy-association-0.3.0.hex")
                .getContentAsString(StandardCharsets.US_ASCII)
                .strip();
        assertThat(HexFormat.of().formatHex(marshaller.marshal(unloaded))).isEqualTo(golden);
        Author read = (Author) marshaller.unmarshal(HexFormat.of().parseHex(golden));
        assertThat(read.getId()).isEqualTo(1);
    }

    @Test
    void aKeyThatLosesItsTenantBehindALoadedAssociationIsRefused() {
        application.run(context -> {
            EntityManagerFactory factory = context.getBean(EntityManagerFactory.class);
            inTransaction(factory, manager -> {
                Book book = new Book();
                book.author = manager.merge(new Author());
                book.editors.add(book.author);
                return manager.merge(book);
            });
            Cache cache = context.getBean(CacheManager.class).getCache("books");
            for (Function<Book, Author> load :
                    List.<Function<Book, Author>>of(book -> book.author, book -> book.editors.get(0))) {
                inTransaction(factory, manager -> {
                    Book book = manager.find(Book.class, 2L);
                    Author author = load.apply(book);
                    author.getName();
                    Object part = Hibernate.isInitialized(book.editors) ? book.editors : book.author;
                    cache.put(new SimpleKey(part, 1), "of nobody");
                    assertThat(cache.get(new SimpleKey(part, 1), String.class)).isEqualTo("of nobody");
                    ((Author) Hibernate.unproxy(author)).tenant = "acme";
                    assertThatThrownBy(() -> cache.get(new SimpleKey(part, 1)))
                            .hasMessageContaining("transient: tenant");
                    return book;
                });
            }
        });
    }

    @Test
    void aKeyWhoseEqualsLoadsACollectionIsAccepted() {
        application.run(context -> {
            EntityManagerFactory factory = context.getBean(EntityManagerFactory.class);
            inTransaction(factory, manager -> manager.merge(new Book()));
            Cache cache = context.getBean(CacheManager.class).getCache("books");
            Cache.ValueWrapper found =
                    inTransaction(factory, manager -> cache.get(List.of(manager.find(Book.class, 2L).tags, 1)));
            assertThat(found).isNull();
        });
    }

    @Test
    void anIdThatLosesItsTenantIsRefused() {
        application.withPropertyValues("concord.hibernate.enabled=true").run(context -> {
            LedgerId id = new LedgerId();
            id.tenant = "acme";
            assertThatThrownBy(() -> inTransaction(
                            context.getBean(EntityManagerFactory.class), manager -> manager.find(Ledger.class, id)))
                    .hasStackTraceContaining("second-level cache key")
                    .hasStackTraceContaining("field tenant");
        });
    }

    @Test
    void isDisabledByDefault() {
        assertOff(application);
        // As in a test of the database alone, which has no store of the application.
        assertOff(application.withPropertyValues(
                "concord.hibernate.enabled=true", "concord.enabled=false", "spring.cache.type=none"));
    }

    private static void assertOff(ApplicationContextRunner application) {
        application.run(context -> {
            assertThat(context).hasNotFailed();
            assertThat(readTwice(context.getBean(EntityManagerFactory.class)).getSecondLevelCacheHitCount())
                    .isZero();
        });
    }
}
