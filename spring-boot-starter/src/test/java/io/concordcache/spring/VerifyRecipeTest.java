package io.concordcache.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.hibernate.CacheReport;
import jakarta.persistence.EntityManagerFactory;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The manual's recipe for a test suite, with Spring's transactions. */
@Tag("slow")
class VerifyRecipeTest {
    @Test
    void aTestFailsWithoutAComparisonAndAfterAnUnseenWriteButNotAfterItsOwn() {
        Customers.application()
                .withPropertyValues(
                        Customers.NO_READ_TIMEOUT,
                        "concord.hibernate.verify=100%",
                        "concord.hibernate.on-wrong-hit=throw")
                .run(context -> {
                    EntityManagerFactory factory = context.getBean(EntityManagerFactory.class);
                    DataSource database = context.getBean(DataSource.class);
                    Customers.populate(database, "Ann");
                    Runnable test = () -> new TransactionTemplate(context.getBean(PlatformTransactionManager.class))
                            .executeWithoutResult(status -> {
                                status.setRollbackOnly();
                                new JdbcTemplate(database).update("update customer set name = 'Bea'");
                                assertThat(SharedEntityManagerCreator.createSharedEntityManager(factory)
                                                .find(Customers.Customer.class, 1L)
                                                .name)
                                        .isEqualTo("Bea");
                            });

                    test.run();
                    assertThatThrownBy(CacheReport.of(factory)::requireVerified)
                            .hasMessageContaining("No cache hit was compared");

                    await().untilAsserted(() -> {
                        assertThat(new Customers(factory).name()).isEqualTo("Ann");
                        assertThat(CacheReport.of(factory).verifiedHits()).isPositive();
                    });
                    test.run();

                    new JdbcTemplate((DataSource) AopProxyUtils.getSingletonTarget(database))
                            .update("update customer set name = 'Cleo'");
                    assertThatThrownBy(new Customers(factory)::name).hasMessageContaining("Wrong cache hit");
                });
    }
}
