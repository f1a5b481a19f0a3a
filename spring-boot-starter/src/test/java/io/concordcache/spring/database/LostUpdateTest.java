package io.concordcache.spring.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.SharedServers;
import io.concordcache.hibernate.stress.Database;
import jakarta.persistence.EntityManagerFactory;
import java.io.IOException;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.data.jpa.repository.config.EnableJpaRepositories;
import org.springframework.data.repository.CrudRepository;

/** At MariaDB's default level, a transaction begins with a select, unless a repository has begun it for one find. */
@Tag("system")
class LostUpdateTest {
    interface Accounts extends CrudRepository<Account, Long> {}

    @EnableJpaRepositories(considerNestedRepositories = true)
    static class Repositories {}

    @Test
    void aWriterIsRefusedAndASingleFindHits() throws IOException {
        String url = SharedServers.take(Database.MARIADB).createDatabase();
        DatabaseServer.execute(
                url,
                "create table account (id bigint primary key, balance int, name varchar(255))",
                "insert into account (id, balance) values (1, 100)");
        try (HikariDataSource pool = Bank.pool(
                url + "&transactionIsolation=REPEATABLE-READ&sessionVariables=innodb_snapshot_isolation=ON")) {
            Bank.withSecondLevelCache(pool)
                    .withUserConfiguration(Repositories.class)
                    .run(context -> {
                        Bank bank = new Bank(context);
                        await().until(() -> {
                            bank.read(() -> bank.account(1));
                            return context.getBean(EntityManagerFactory.class)
                                    .getCache()
                                    .contains(Account.class, 1L);
                        });
                        DatabaseServer.execute(url, "update account set balance = 200"); // only a hit still returns 100

                        Supplier<Integer> find = () ->
                                context.getBean(Accounts.class).findById(1L).orElseThrow().balance;
                        assertThat(find.get()).isEqualTo(100);
                        assertThat(bank.inView(find)).isEqualTo(100);
                        assertThat(bank.read(find)).isEqualTo(200);
                        assertThatThrownBy(() -> bank.write(() -> {
                                    Account account = bank.account(1);
                                    DatabaseServer.execute(url, "update account set balance = balance + 10");
                                    return ++account.balance;
                                }))
                                .hasStackTraceContaining("Record has changed since last read");
                    });
        }
    }
}
