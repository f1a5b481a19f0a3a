package io.concordcache.hibernate.cost;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.Databases;
import io.concordcache.hibernate.PostgresqlServer;
import io.concordcache.hibernate.SharedServers;
import io.concordcache.hibernate.cost.CostEntities.Charge;
import io.concordcache.hibernate.cost.CostEntities.Invoice;
import io.concordcache.hibernate.cost.CostEntities.Rate;
import io.concordcache.raft.local.LocalStore;
import io.concordcache.raft.store.RoleClears;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.hibernate.SessionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A write needs no privilege on the table that has the keys of its readers. */
class KeySelectPrivilegesTest {
    @Test
    void onH2() {
        updateWithEachPrivilege("jdbc:h2:mem:" + UUID.randomUUID(), url -> url + ";USER=clerk;PASSWORD=secret");
    }

    @Test
    @Tag("system")
    void onPostgresql() throws IOException {
        PostgresqlServer server = SharedServers.takePostgresql();
        updateWithEachPrivilege(server.adminUrl(server.createDatabase()), url -> url + "&options=-c%20role=clerk");
    }

    private static void updateWithEachPrivilege(String url, UnaryOperator<String> asClerk) {
        try (LocalStore store = new LocalStore(System::currentTimeMillis);
                SessionFactory reader = open(url, store, "create-only")) {
            PostgresqlServer.execute(url, "create user clerk password 'secret'; grant select, update on Rate to clerk");
            for (long id : List.of(0L, 1L)) {
                reader.inTransaction(session -> CostEntities.add(
                        session,
                        new Invoice(),
                        id,
                        invoice -> invoice.rate = CostEntities.add(session, new Rate(), id).id));
                reader.inSession(session -> session.find(Invoice.class, id));
                assertThat(reader.getCache().contains(Invoice.class, id)).isTrue();
                try (SessionFactory writer = open(asClerk.apply(url), store, "none")) {
                    writer.inTransaction(session -> session.find(Rate.class, id).factor++);
                }

                reader.inSession(session ->
                        assertThat(session.find(Invoice.class, id).factor).isOne());
                assertThat(RoleClears.of(store).counts().values())
                        .as("only the first update clears")
                        .containsExactly(1L);
                PostgresqlServer.execute(url, "grant select on Invoice to clerk");
            }
        }
    }

    private static SessionFactory open(String url, LocalStore store, String schemaAction) {
        return new Databases()
                .open(
                        Map.of(
                                "hibernate.connection.url",
                                url,
                                "hibernate.cache.concord.store",
                                store,
                                "hibernate.hbm2ddl.auto",
                                schemaAction),
                        Invoice.class,
                        Charge.class,
                        Rate.class);
    }
}
