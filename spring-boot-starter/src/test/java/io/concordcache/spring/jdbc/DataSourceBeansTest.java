package io.concordcache.spring.jdbc;

import static io.concordcache.spring.jdbc.Shop.price;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.pool.ProxyConnection;
import io.concordcache.hibernate.SharedServers;
import io.concordcache.hibernate.stress.Database;
import io.concordcache.spring.Boot;
import io.concordcache.spring.contract.StarterWarnings;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.io.StringReader;
import java.net.URL;
import java.net.URLClassLoader;
import java.sql.Connection;
import java.util.Map;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;
import org.slf4j.Logger;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.boot.fixture.FinalSetterPoolConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;

/** Data source beans of each kind are observed, and keep working. */
@Timeout(120)
@Tag("each-version")
@Tag("slow")
class DataSourceBeansTest {
    private final String url = Shop.database();

    private ApplicationContextRunner with(DataSource source) {
        return Shop.application(url).withBean("dataSource", DataSource.class, () -> source);
    }

    @Test
    void aPoolKeepsItsClassAndItsMetrics() {
        try (StarterWarnings log = new StarterWarnings("io.concordcache.hibernate")) {
            Shop.application(url)
                    .withConfiguration(Boot.autoConfigurations(
                            "MetricsAutoConfiguration", "DataSourcePoolMetricsAutoConfiguration"))
                    .withBean(SimpleMeterRegistry.class)
                    .run(context -> {
                        HikariDataSource pool = context.getBean(HikariDataSource.class);
                        assertThat(pool.unwrap(HikariDataSource.class)).isSameAs(pool);
                        try (Connection _ = pool.getConnection()) {
                            assertThat(pool.getHikariPoolMXBean().getActiveConnections())
                                    .isPositive();
                            for (String name :
                                    new String[] {"jdbc.connections.active", "hikaricp.connections.active"}) {
                                assertThat(context.getBean(MeterRegistry.class)
                                                .get(name)
                                                .gauge()
                                                .value())
                                        .isPositive();
                            }
                        }
                        new Shop(context).assertSeesJdbcWrites();
                    });
            assertThat(log.all()).anyMatch(line -> line.endsWith("and on the application's data sources"));
        }
    }

    @Test
    void dataSourcesAreObservedOnlyIfConcordIsTheCache() {
        Shop.withoutSwitch(url)
                .withPropertyValues("spring.jpa.properties.hibernate.cache.use_query_cache=false")
                .run(context -> {
                    try (Connection connection =
                            context.getBean(HikariDataSource.class).getConnection()) {
                        assertThat(connection).isInstanceOf(ProxyConnection.class);
                    }
                });
        Shop.withoutSwitch(url)
                .withBean(DataSource.class, () -> finalClass(url))
                .withPropertyValues("spring.jpa.properties.hibernate.cache.use_query_cache=false")
                .run(context -> assertThat(context.getBean(DataSource.class)).isInstanceOf(JdbcDataSource.class));
        Shop.withoutSwitch(url)
                .withPropertyValues(
                        "concord.hibernate.enabled=false",
                        "spring.jpa.properties.hibernate.cache.use_query_cache=false")
                .run(context ->
                        assertThat(context.getBean(DataSource.class)).isExactlyInstanceOf(HikariDataSource.class));
        Shop.withoutSwitch(url)
                .withPropertyValues("spring.jpa.properties.hibernate.cache.region.factory_class=concord")
                .run(context -> new Shop(context).assertSeesJdbcWrites());
    }

    @Configuration
    static class SelectedByCode {
        @Bean
        LocalContainerEntityManagerFactoryBean entityManagerFactory(DataSource source, PersistenceManagedTypes types) {
            var bean = new LocalContainerEntityManagerFactoryBean();
            bean.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
            bean.setDataSource(source);
            bean.setManagedTypes(types);
            bean.setJpaPropertyMap(
                    Map.of("hibernate.cache.region.factory_class", "concord", "hibernate.generate_statistics", "true"));
            return bean;
        }
    }

    @Test
    void dataSourcesAreObservedIfOnlyCodeSelectsConcord() {
        Shop.withoutSwitch(url)
                .withUserConfiguration(SelectedByCode.class)
                .run(context -> new Shop(context).assertSeesJdbcWrites());
    }

    @Test
    void springsProxiesKeepTheirReadOnlyTarget() {
        String replica = Shop.database();
        LazyConnectionDataSourceProxy lazy = new LazyConnectionDataSourceProxy(new DriverManagerDataSource(url));
        lazy.setReadOnlyDataSource(new DriverManagerDataSource(replica));
        with(new TransactionAwareDataSourceProxy(lazy))
                .withPropertyValues("concord.hibernate.database=shop")
                .run(context -> {
                    Shop shop = new Shop(context);
                    shop.assertSeesJdbcWrites();
                    shop.transactions.setReadOnly(true);
                    Object ofReplica =
                            shop.read(entities -> entities.createQuery("select price from Article where id = 1")
                                    .getSingleResult());
                    assertThat(ofReplica).isEqualTo(10);
                });
    }

    /** As from JNDI. The container's class loaders do not see Spring. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aDataSourceOfTheContainerIsObserved(boolean isPool) throws Exception {
        URL[] libraries = Stream.of(HikariDataSource.class, JdbcDataSource.class, Logger.class)
                .map(each -> each.getProtectionDomain().getCodeSource().getLocation())
                .toArray(URL[]::new);
        try (URLClassLoader container = new URLClassLoader(libraries, ClassLoader.getPlatformClassLoader())) {
            DataSource driver = create(container, JdbcDataSource.class, "URL", url);
            new BeanWrapperImpl(driver).setPropertyValue("user", "sa");
            Shop.fill(driver); // this copy of H2 has databases of its own
            with(isPool ? create(container, HikariDataSource.class, "dataSource", driver) : driver)
                    .run(context -> new Shop(context).assertSeesJdbcWrites());
        }
    }

    private static DataSource create(ClassLoader loader, Class<?> type, String property, Object value)
            throws ReflectiveOperationException {
        Object source = loader.loadClass(type.getName()).getConstructor().newInstance();
        new BeanWrapperImpl(source).setPropertyValue(property, value);
        return (DataSource) source;
    }

    static class Router extends AbstractRoutingDataSource {
        @Override
        protected Object determineCurrentLookupKey() {
            return "primary";
        }
    }

    @Test
    void aRouterIsObservedWithTargetsThatAreNoBeans() {
        Router router = new Router();
        router.setTargetDataSources(Map.of("primary", new DriverManagerDataSource(url)));
        with(router).withPropertyValues("concord.hibernate.database=shop").run(context -> {
            assertThat(context).hasSingleBean(Router.class);
            new Shop(context).assertSeesJdbcWrites();
        });
    }

    private static JdbcDataSource finalClass(String url) {
        JdbcDataSource source = new JdbcDataSource();
        source.setURL(url);
        source.setUser("sa");
        return source;
    }

    @Test
    void aFinalClassIsObservedIfItIsDeclaredAsDataSource() {
        JdbcDataSource original = finalClass(url);
        with(original).run(context -> {
            Shop shop = new Shop(context);
            shop.assertSeesJdbcWrites();
            assertThat(shop.source.unwrap(JdbcDataSource.class)).isSameAs(original);
            assertThat(shop.source.unwrap(DataSource.class)).isSameAs(shop.source);
        });
    }

    @Test
    void aPoolWithAFinalMethodIsObservedIfSpringBootDeclaresIt() {
        Shop.application(url)
                .withUserConfiguration(FinalSetterPoolConfiguration.class)
                .run(context -> {
                    new Shop(context).assertSeesJdbcWrites();
                    var pool = context.getBean(FinalSetterPoolConfiguration.Pool.class);
                    pool.setToken("new");
                    assertThat(pool.token()).isEqualTo("new");
                });
    }

    /** Another instance may have created a lazy bean already. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDeclaredFinalClassStopsTheHits(boolean isLazy) {
        try (StarterWarnings log = new StarterWarnings("io.concordcache")) {
            Shop.application(url)
                    .withBean("dataSource", DataSource.class, () -> finalClass(url), bean -> bean.setPrimary(true))
                    .withBean("reports", JdbcDataSource.class, () -> finalClass(url), bean -> bean.setLazyInit(isLazy))
                    .run(context -> {
                        Shop shop = new Shop(context);
                        assertThat(shop.read(price(1))).isEqualTo(10);
                        assertThat(shop.hits(price(1), 10)).isFalse();
                        new JdbcTemplate(context.getBean(JdbcDataSource.class)).update(Shop.RAISE);
                        assertThat(shop.read(price(1))).isEqualTo(12);
                    });
            assertThat(log.messages())
                    .filteredOn(line -> line.contains("bean 'reports'"))
                    .hasSize(1);
        }
    }

    @Test
    void anUnrelatedDatabaseInvalidatesNothingAndKeepsItsOnlyConnection() {
        Shop.application(url)
                .withBean(
                        "dataSource",
                        DataSource.class,
                        () -> new DriverManagerDataSource(url),
                        bean -> bean.setPrimary(true))
                .withBean(
                        "other",
                        SingleConnectionDataSource.class,
                        () -> new SingleConnectionDataSource(Shop.database(), false))
                .run(context -> {
                    Shop shop = new Shop(context);
                    shop.awaitHit(price(1), 10);
                    JdbcTemplate other = new JdbcTemplate(context.getBean("other", DataSource.class));
                    other.update(Shop.RAISE);
                    other.execute("drop table product cascade");
                    assertThat(shop.hits(price(1), 10)).isTrue();
                });
    }

    @Test
    void aTransactionCanSpanSeveralLoansOfASingleConnection() {
        Shop.application(url)
                .withBean(
                        "dataSource",
                        DataSource.class,
                        () -> new DriverManagerDataSource(url),
                        bean -> bean.setPrimary(true))
                .withBean("single", DataSource.class, () -> new SingleConnectionDataSource(url, true))
                .run(context -> {
                    Shop shop = new Shop(context);
                    DataSource single = context.getBean("single", DataSource.class);
                    single.getConnection().setAutoCommit(false);
                    new JdbcTemplate(single).update(Shop.RAISE);
                    single.getConnection().close();
                    assertThat(shop.read(price(1))).isEqualTo(10);
                    single.getConnection().commit();
                    shop.awaitHit(price(1), 12);
                });
    }

    @Test
    @Tag("system")
    void copyWorksAndIsSeen() throws IOException {
        String postgresql = SharedServers.take(Database.POSTGRESQL).createDatabase();
        Shop.fill(postgresql);
        Shop.application(postgresql).run(context -> {
            Shop shop = new Shop(context);
            shop.awaitHit(entities -> entities.find(Product.class, 1L).tags.size(), 1);
            try (Connection connection = shop.source.getConnection()) {
                connection
                        .unwrap(PGConnection.class)
                        .getCopyAPI()
                        .copyIn("copy product_tags from stdin", new StringReader("1\tnew\n"));
            }
            shop.awaitHit(entities -> entities.find(Product.class, 1L).tags.size(), 2);
        });
    }
}
