package io.concordcache.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.test.util.ReflectionTestUtils.invokeMethod;

import jakarta.persistence.EntityManagerFactory;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Primary;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;

/** One application uses two databases that have different customers with the same id. */
@Timeout(120)
@Tag("slow")
class TwoDatabasesTest {
    private static final String EAST = "east";
    private static final String WEST = "west";

    enum Setup {
        TWO_UNITS,
        ROUTING,
        LAZY_ROUTING
    }

    private final EmbeddedDatabase east = database("Ann");
    private final EmbeddedDatabase west = database("Bob");

    @AfterEach
    void dropDatabases() {
        east.shutdown();
        west.shutdown();
    }

    @ParameterizedTest
    @EnumSource
    void aFindReturnsTheRowOfItsOwnDatabase(Setup setup) {
        run(setup, customers -> {
            for (int round = 0; round < 2; round++) {
                assertThat(customers.apply(EAST).name()).isEqualTo("Ann");
                assertThat(customers.apply(WEST).name()).isEqualTo("Bob");
            }
            customers.apply(WEST).update(customer -> customer.name = "Bert");
            assertThat(customers.apply(EAST).name()).isEqualTo("Ann");
            assertThat(customers.apply(WEST).name()).isEqualTo("Bert");
        });
    }

    @ParameterizedTest
    @EnumSource
    void anUpdateCopiesNothingFromTheOtherDatabase(Setup setup) {
        run(setup, customers -> {
            assertThat(customers.apply(EAST).name()).isEqualTo("Ann");
            customers.apply(WEST).update(customer -> customer.visits++);
            assertThat(row(west)).isEqualTo(Map.of("NAME", "Bob", "VISITS", 1));
            customers.apply(EAST).update(customer -> customer.visits++);
            assertThat(row(east)).isEqualTo(Map.of("NAME", "Ann", "VISITS", 1));
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {EAST, WEST})
    void eachPersistenceUnitUsesTheCache(String database) {
        runTwoUnits(customers -> {
            Customers unit = customers.apply(database);
            unit.update(customer -> customer.name = "Cyd");
            assertThat(unit.name()).isEqualTo("Cyd");
            assertThat(unit.statistics().getSecondLevelCacheHitCount()).isEqualTo(1);
        });
    }

    /** Starts the application, and gives the test a function that selects a database by name. */
    private void run(Setup setup, Consumer<Function<String, Customers>> test) {
        switch (setup) {
            case TWO_UNITS -> runTwoUnits(test);
            case ROUTING -> runRouted(UnaryOperator.identity(), test);
            case LAZY_ROUTING -> runRouted(LazyConnectionDataSourceProxy::new, test);
        }
    }

    private void runTwoUnits(Consumer<Function<String, Customers>> test) {
        Customers.application()
                .withBean(EAST, DataSource.class, () -> east, bean -> bean.setPrimary(true))
                .withBean(WEST, DataSource.class, () -> west)
                .withUserConfiguration(TwoUnits.class)
                .run(context ->
                        test.accept(name -> new Customers(context.getBean(name + "Unit", EntityManagerFactory.class))));
    }

    private void runRouted(UnaryOperator<DataSource> wrapper, Consumer<Function<String, Customers>> test) {
        Router router = new Router();
        router.setTargetDataSources(Map.of(EAST, east, WEST, west));
        router.setDefaultTargetDataSource(east);
        router.afterPropertiesSet();
        Customers.application()
                .withBean(DataSource.class, () -> wrapper.apply(router))
                .run(context -> test.accept(name -> {
                    router.route.set(name);
                    return new Customers(context.getBean(EntityManagerFactory.class));
                }));
    }

    private static EmbeddedDatabase database(String customer) {
        EmbeddedDatabase database = new EmbeddedDatabaseBuilder()
                .setType(EmbeddedDatabaseType.H2)
                .generateUniqueName(true)
                .build();
        Customers.populate(database, customer);
        return database;
    }

    private static Map<String, Object> row(DataSource database) {
        return new JdbcTemplate(database).queryForMap("select name, visits from customer");
    }

    private static final class Router extends AbstractRoutingDataSource {
        private final ThreadLocal<String> route = new ThreadLocal<>();

        @Override
        protected Object determineCurrentLookupKey() {
            return route.get();
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class TwoUnits {
        @Bean
        @Primary
        LocalContainerEntityManagerFactoryBean eastUnit(BeanFactory beans) {
            return unit(beans, EAST);
        }

        @Bean
        LocalContainerEntityManagerFactoryBean westUnit(BeanFactory beans) {
            return unit(beans, WEST);
        }

        /** Uses reflection because Spring Boot 3 and 4 have {@code EntityManagerFactoryBuilder} in different packages. */
        private static LocalContainerEntityManagerFactoryBean unit(BeanFactory beans, String name) {
            Object builder =
                    invokeMethod(beans.getBean("entityManagerFactoryBuilder"), "dataSource", beans.getBean(name));
            invokeMethod(builder, "managedTypes", beans.getBean(PersistenceManagedTypes.class));
            invokeMethod(builder, "persistenceUnit", name);
            return invokeMethod(builder, "build");
        }
    }
}
