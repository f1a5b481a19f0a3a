package io.concordcache.spring.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.QueryHint;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;
import org.hibernate.SessionFactory;
import org.hibernate.jpa.HibernateHints;
import org.hibernate.stat.Statistics;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.ComponentScan;
import org.springframework.context.annotation.FilterType;
import org.springframework.data.domain.Page;
import org.springframework.data.domain.PageRequest;
import org.springframework.data.domain.Pageable;
import org.springframework.data.domain.Sort;
import org.springframework.data.jpa.domain.Specification;
import org.springframework.data.jpa.repository.JpaRepository;
import org.springframework.data.jpa.repository.JpaSpecificationExecutor;
import org.springframework.data.jpa.repository.Query;
import org.springframework.data.jpa.repository.QueryHints;
import org.springframework.data.jpa.repository.config.EnableJpaRepositories;

/** A page whose query has the hint needs no SQL for its count, however Spring Data counts. */
@Tag("slow")
class PageTest {
    interface Pages extends JpaRepository<Account, Long>, JpaSpecificationExecutor<Account> {
        @QueryHints(@QueryHint(name = HibernateHints.HINT_CACHEABLE, value = "true"))
        Page<Account> findByBalance(int balance, Pageable page);

        @Query("select a from Account a where a.balance = ?1")
        @QueryHints(@QueryHint(name = HibernateHints.HINT_CACHEABLE, value = "true"))
        Page<Account> declared(int balance, Pageable page);

        @Query(
                value = "select a from Account a where a.balance = ?1",
                countQuery = "select count(*) from Account a where a.balance = ?1")
        @QueryHints(@QueryHint(name = HibernateHints.HINT_CACHEABLE, value = "true"))
        Page<Account> withCountQuery(int balance, Pageable page);

        @Override
        @QueryHints(@QueryHint(name = HibernateHints.HINT_CACHEABLE, value = "true"))
        Page<Account> findAll(Pageable page);

        @Override
        @QueryHints(@QueryHint(name = HibernateHints.HINT_CACHEABLE, value = "true"))
        Page<Account> findAll(Specification<Account> filter, Pageable page);
    }

    @EnableJpaRepositories(
            considerNestedRepositories = true,
            includeFilters = @ComponentScan.Filter(type = FilterType.ASSIGNABLE_TYPE, classes = Pages.class))
    static class Repositories {}

    @Test
    void eachKindOfPageIsAHitUntilItsCountChanges() {
        try (HikariDataSource pool = Bank.pool("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1")) {
            Bank.withSecondLevelCache(pool)
                    .withPropertyValues(
                            "spring.jpa.hibernate.ddl-auto=create",
                            "spring.jpa.properties.hibernate.generate_statistics=true")
                    .withUserConfiguration(Repositories.class)
                    .run(context -> {
                        Pages accounts = context.getBean(Pages.class);
                        Statistics statistics = context.getBean(EntityManagerFactory.class)
                                .unwrap(SessionFactory.class)
                                .getStatistics();
                        Pageable first = PageRequest.of(0, 2, Sort.by("id"));
                        List<Supplier<Page<Account>>> pages = List.of(
                                () -> accounts.findByBalance(0, first),
                                () -> accounts.declared(0, first),
                                () -> accounts.withCountQuery(0, first),
                                () -> accounts.findAll(first),
                                () -> accounts.findAll((root, _, cb) -> cb.equal(root.get("balance"), 0), first));
                        for (long total = 1; total <= 4; total++) {
                            Account account = new Account();
                            account.id = total;
                            accounts.save(account);
                            for (Supplier<Page<Account>> page : pages) {
                                awaitHit(page, total, statistics);
                            }
                        }
                    });
        }
    }

    private static void awaitHit(Supplier<Page<Account>> page, long total, Statistics statistics) {
        await().pollInSameThread().pollInterval(Duration.ofMillis(1)).until(() -> {
            long before = statistics.getPrepareStatementCount();
            assertThat(page.get().getTotalElements()).isEqualTo(total);
            return statistics.getPrepareStatementCount() == before;
        });
    }
}
