package io.concordcache.spring.jdbc;

import static io.concordcache.spring.jdbc.Shop.RAISE;
import static io.concordcache.spring.jdbc.Shop.price;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.member.StoreRole;
import io.concordcache.spring.contract.Cluster;
import jakarta.persistence.EntityManager;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import javax.sql.DataSource;
import org.hibernate.Session;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Writes through Spring's JDBC support, and through scripts that run before the session factory starts. */
@Timeout(120)
@Tag("each-version")
@Tag("slow")
class JdbcWritesTest {
    private static final Function<EntityManager, Object> TAGS =
            entities -> Set.copyOf(entities.find(Product.class, 1L).tags);
    private static final Function<EntityManager, Object> COUNT =
            entities -> entities.createQuery("select count(*) from Article", Long.class)
                    .setHint("org.hibernate.cacheable", true)
                    .getSingleResult();

    /** Each sets the price of product 1 to 12. */
    private static final Map<String, Consumer<Shop>> WRITES = Map.of(
            "auto-commit",
            shop -> shop.jdbc.update("update product set price = ? where id = ?", 12, 1),
            "transaction",
            shop -> shop.transactions.executeWithoutResult(_ -> {
                shop.jdbc.update(RAISE);
                assertThat(price(1).apply(shop.entities)).isEqualTo(12);
            }),
            "doWork",
            shop -> shop.transactions.executeWithoutResult(_ -> shop.entities
                    .unwrap(Session.class)
                    .doWork(connection -> connection.createStatement().execute(RAISE))),
            "batch",
            shop -> shop.jdbc.batchUpdate(
                    "update product set price = ? where id = ?", List.of(new Object[] {11, 1}, new Object[] {12, 1})),
            "upsert",
            shop -> shop.jdbc.update("merge into product key (id) values (1, 12, 'tea')"),
            "second transaction manager",
            shop -> new TransactionTemplate(new JdbcTransactionManager(shop.source))
                    .executeWithoutResult(_ -> shop.jdbc.update(RAISE)),
            "script",
            shop -> new ResourceDatabasePopulator(new ByteArrayResource("""
                            set referential_integrity false;
                            truncate table product;
                            insert into product values (1, 12, 'tea');
                            set referential_integrity true;
                            """.getBytes(StandardCharsets.UTF_8)))
                    .execute(shop.source),
            "procedure",
            shop -> shop.jdbc.execute("call bonus()"));

    private final String url = Shop.database();

    /** The source of an H2 procedure. */
    public static final class Procedures {
        public static void bonus(Connection connection) throws SQLException {
            connection.createStatement().execute(RAISE);
        }
    }

    @BeforeEach
    void createProcedure() {
        new JdbcTemplate(new DriverManagerDataSource(url))
                .execute("create alias bonus for '" + Procedures.class.getName() + ".bonus'");
    }

    @Test
    void aSingleNodeSeesEachWrite() {
        Shop.application(url).run(context -> {
            Shop shop = new Shop(context);
            checkWrites(shop, shop);
        });
    }

    /** As in a test run, which keeps the first context while it uses the second. */
    @Test
    void aContextWithAnotherPrivateStoreSeesEachWrite() {
        Shop.application(url).run(first -> {
            Shop reader = new Shop(first);
            Shop.application(url).run(second -> {
                Shop writer = new Shop(second);
                reader.awaitHit(price(1), 10);
                writer.read(entities -> entities.find(Product.class, 1L).price = 11);
                reader.awaitHit(price(1), 11);
                Shop.reset(writer.jdbc);
                checkWrites(writer, reader);
            });
            reader.assertSeesJdbcWrites();
        });
    }

    @Test
    void anotherClientSeesEachWrite(@TempDir Path directory) throws IOException {
        Path migration = Files.writeString(directory.resolve("migration.sql"), "update product set price = 1000");
        Path routine = Files.writeString(directory.resolve("routine.sql"), """
                create table if not exists audit (id bigint);
                select count(*) from product;
                """);
        Cluster.run(
                StoreRole.CLIENT,
                Shop.application(url).withPropertyValues("spring.jpa.properties.hibernate.cache.region_prefix=shop"),
                application -> application.run(first -> {
                    Shop reader = new Shop(first);
                    application.run(second -> checkWrites(new Shop(second), reader));

                    reader.awaitHit(price(1), 10);
                    withScript(application, routine).run(second -> {
                        assertThat(second).hasNotFailed();
                        assertThat(reader.hits(price(1), 10)).isTrue();
                    });
                    checkMigration(withScript(application, migration), reader);
                }));
    }

    @Test
    void theStartOfAnInstanceWithTheOutboxLeaseKeepsTheCache() throws IOException {
        Cluster.run(
                StoreRole.CLIENT,
                Shop.application(url)
                        .withPropertyValues(
                                "spring.jpa.hibernate.ddl-auto=update",
                                "spring.jpa.properties.hibernate.cache.concord.on-unavailable=outbox",
                                "spring.jpa.properties.hibernate.cache.concord.outbox-lease=all"),
                application -> application.run(first -> {
                    Shop reader = new Shop(first);
                    reader.awaitHit(price(1), 10);
                    application.run(second -> {
                        assertThat(second).hasNotFailed();
                        assertThat(reader.hits(price(1), 10)).isTrue();
                    });
                }));
    }

    private static ApplicationContextRunner withScript(ApplicationContextRunner application, Path script) {
        return application.withPropertyValues(
                "spring.sql.init.mode=always", "spring.sql.init.data-locations=" + script.toUri());
    }

    /** The other instance must see the script's commit while the session factory does not exist yet. */
    private static void checkMigration(ApplicationContextRunner application, Shop reader) {
        Object[] seen = new Object[1];
        application
                .withInitializer(context -> context.getBeanFactory().addBeanPostProcessor(new BeanPostProcessor() {
                    @Override
                    public Object postProcessBeforeInitialization(Object bean, String name) {
                        if (name.equals("entityManagerFactory")) {
                            seen[0] = reader.read(price(1));
                        }
                        return bean;
                    }
                }))
                .run(context -> new Shop(context).awaitHit(price(1), 1000));
        assertThat(seen).containsExactly(1000);
        reader.awaitHit(price(1), 1000);
    }

    private static void checkWrites(Shop writer, Shop reader) {
        WRITES.forEach((name, write) -> {
            reader.awaitHit(price(1), 10);
            writer.awaitHit(price(1), 10);
            write.accept(writer);
            assertThat(reader.read(price(1))).as(name).isEqualTo(12);

            reader.read(entities -> entities.find(Product.class, 1L).name = "green tea");
            assertThat(writer.jdbc.queryForObject("select price from product where id = 1", Integer.class))
                    .as(name)
                    .isEqualTo(12);
            Shop.reset(writer.jdbc);
        });

        reader.awaitHit(TAGS, Set.of("hot"));
        reader.awaitHit(price(2), 20);
        writer.jdbc.update("insert into product_tags (product_id, tags) values (?, ?)", 1, "new");
        writer.jdbc.update(RAISE);
        writer.jdbc.update("insert into audit values (1)");
        assertThat(reader.hits(price(2), 20)).isTrue();
        reader.awaitHit(TAGS, Set.of("hot", "new"));

        reader.awaitHit(COUNT, 2L);
        writer.jdbc.update("delete from product where id = ?", 1);
        assertThat(reader.read(price(1))).isEqualTo("none");
        reader.awaitHit(COUNT, 1L);
        writer.jdbc.update("insert into product (id, price) values (1, 10)");
        reader.awaitHit(TAGS, Set.of());
    }

    @Test
    void canaryTheSameWriteBelowTheProxyIsMissed() {
        Shop.application(url).run(context -> {
            Shop shop = new Shop(context);
            shop.awaitHit(price(1), 10);
            new JdbcTemplate((DataSource) AopProxyUtils.getSingletonTarget(shop.source)).update(RAISE);
            assertThat(shop.read(price(1))).isEqualTo(10);
        });
    }

    @Test
    void aResultOfAReadOnlyTransactionIsNotWrittenBackUnchecked() {
        String url = Shop.database();
        Function<EntityManager, Product> query =
                entities -> entities.createQuery("from Article where id = 1", Product.class)
                        .setHint("org.hibernate.cacheable", true)
                        .getSingleResult();
        Function<EntityManager, Object> rename = entities -> {
            Product product = query.apply(entities);
            entities.unwrap(Session.class).setReadOnly(product, false);
            product.name = "chai";
            entities.flush();
            return product.price;
        };
        Shop.application(url).run(context -> {
            Shop shop = new Shop(context);
            shop.transactions.setReadOnly(true);
            shop.awaitHit(query.andThen(product -> product.price), 10);
            new JdbcTemplate(new DriverManagerDataSource(url)).update(RAISE);

            assertThatThrownBy(() -> shop.read(rename))
                    .hasMessageContaining("came from the cache in a read-only session");

            assertThat(shop.read(rename)).isEqualTo(12);
        });
    }
}
