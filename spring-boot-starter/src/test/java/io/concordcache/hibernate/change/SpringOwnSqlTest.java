package io.concordcache.hibernate.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.Databases;
import io.concordcache.hibernate.Jta;
import jakarta.persistence.EntityManager;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import javax.sql.DataSource;
import org.hibernate.SessionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaDialect;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** A transaction sees the statements of {@code JdbcTemplate}, and of a library that keeps Spring's connection. */
@Tag("system")
class SpringOwnSqlTest extends ChangeFixture {
    private DataSource source;

    private PlatformTransactionManager startLocal() {
        source = new DriverManagerDataSource(url);
        startShop(Map.of(
                "hibernate.connection.datasource",
                source,
                "hibernate.connection.handling_mode",
                "DELAYED_ACQUISITION_AND_HOLD"));
        JpaTransactionManager manager = new JpaTransactionManager(app);
        manager.setDataSource(source);
        manager.setJpaDialect(new HibernateJpaDialect());
        return manager;
    }

    private PlatformTransactionManager startJta() {
        Jta.Connections enlisted = new Jta.Connections(url);
        source = new DriverManagerDataSource() {
            @Override
            public Connection getConnection() throws SQLException {
                return enlisted.getConnection();
            }
        };
        startShop(Map.of());
        app.close();
        LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
        factory.setJtaDataSource(source);
        factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
        factory.setManagedTypes(
                PersistenceManagedTypes.of(Shop.Category.class.getName(), Shop.Product.class.getName()));
        factory.setJpaPropertyMap(Map.of(
                "hibernate.cache.concord.database",
                "shop",
                STORE,
                store,
                WATCHED,
                "all",
                BOUND,
                "1m",
                "hibernate.cache.use_second_level_cache",
                "true",
                "hibernate.generate_statistics",
                "true",
                "hibernate.transaction.jta.platform",
                "JBossTS"));
        factory.afterPropertiesSet();
        app = closeLater(factory.getNativeEntityManagerFactory().unwrap(SessionFactory.class));
        return new JtaTransactionManager(Jta.manager());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noWriteIsLostAndOtherRowsHit(boolean isJta) throws SQLException {
        TransactionTemplate transactions = new TransactionTemplate(isJta ? startJta() : startLocal());
        JdbcTemplate jdbc = new JdbcTemplate(source);
        EntityManager entities = SharedEntityManagerCreator.createSharedEntityManager(app);
        product(1).caches("tea");
        product(2).caches("rice");
        product(3).caches("saw");

        transactions.executeWithoutResult(status -> {
            jdbc.execute("select 1");
            assertThat(Databases.selects(app, () -> entities.find(Shop.Product.class, 2L)))
                    .isZero();
            jdbc.update("update Product set name = 'mate' where id = 1");
            assertThat(Databases.selects(app, () -> entities.find(Shop.Product.class, 3L)))
                    .isZero();
            entities.find(Shop.Product.class, 1L).code = "z";
            jdbc.update("update Product set name = 'oats' where id = 2");
        });
        assertThat(count("Product where name = 'mate' and code = 'z'")).isOne();
        assertThat(product(2).get()).isEqualTo("oats");

        transactions.executeWithoutResult(status -> {
            Connection kept = DataSourceUtils.getConnection(source);
            entities.find(Shop.Category.class, 1L);
            jdbc.update("update Product set name = 'axe' where id = 3");
            assertThat(entities.find(Shop.Product.class, 3L)).hasToString("axe");
            DataSourceUtils.releaseConnection(kept, source);
        });
    }
}
