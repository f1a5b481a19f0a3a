package io.concordcache.hibernate.outbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.hibernate.Databases;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The lease is opt-in, and is refused where it would be unsafe or useless. */
class LeaseStartupTest extends LeaseFixture {
    private void assertRefused(String cause) {
        assertThatThrownBy(this::start).hasStackTraceContaining("outbox-lease").hasStackTraceContaining(cause);
    }

    @Test
    void onlyTheSettingMapsTheTableOrReservesAConnection() {
        settings.put(PREFIX + "outbox-lease", "False");
        poolConfig.setMaximumPoolSize(1);
        startWithStock().awaitHit(1, 0);
        assertThat(meters.isEmpty()).isTrue();

        poolConfig.setMaximumPoolSize(2);
        settings.putAll(Map.of(PREFIX + "outbox-lease", "True", "hibernate.hbm2ddl.auto", "none"));
        assertRefused("needs write access to the tables concord_lease");
    }

    @Test
    void theTablesOfTheManualWorkAndMustBeWritable() throws IOException {
        String manual = Files.readString(Path.of("../docs/outbox.md"));
        Pattern.compile("(?s)```sql\\n(create table.*?)```")
                .matcher(manual)
                .results()
                .forEach(block -> sql(block.group(1)));
        sql("create table Stock (id bigint primary key, amount int)");
        settings.put("hibernate.hbm2ddl.auto", "none");
        startWithStock().awaitHit(1, 0);

        sql("create user reader password ''", "grant select on schema public to reader");
        poolConfig.setJdbcUrl(url.replaceFirst(";.*", ";USER=reader"));
        settings.put("hibernate.hbm2ddl.auto", "none");
        assertRefused("needs write access");
    }

    @Test
    void aPoolOfOneIsRefused() {
        settings.putAll(Map.of(PREFIX + "store", store, "hibernate.connection.pool_size", "1"));
        assertThatThrownBy(() -> new Databases().open(settings, Stock.class))
                .hasStackTraceContaining("the pool has no second one");
    }

    @Test
    void dirtyReadsAreRefused() {
        poolConfig.setTransactionIsolation("TRANSACTION_READ_UNCOMMITTED");
        assertRefused("READ UNCOMMITTED");
    }

    @Test
    void contradictorySettingsAreRefused() {
        settings.put(PREFIX + "outbox-poll", "5s");
        assertRefused("outbox-poll has no effect");
        settings.put(PREFIX + "on-unavailable", "degrade");
        assertRefused("cannot protect the commits");
        settings.put(PREFIX + "outbox-lease", "1s");
        assertRefused("expected true, false or all");
    }
}
