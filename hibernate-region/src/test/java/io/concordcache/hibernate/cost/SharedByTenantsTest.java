package io.concordcache.hibernate.cost;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.Databases;
import io.concordcache.hibernate.ForwardingStore;
import io.concordcache.hibernate.cost.CostEntities.Site;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.SoftLockCommand;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.local.LocalStore;
import io.concordcache.raft.store.CacheStore;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A row that all tenants share is cached once for each of them. */
class SharedByTenantsTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aWriteInvalidatesOneIdForAllTenants(boolean isCanary) {
        CacheStore store = new ForwardingStore(new LocalStore(System::currentTimeMillis)) {
            @Override
            public Outcome execute(Command command) {
                return super.execute(
                        isCanary && command instanceof SoftLockCommand.SoftLock lock
                                ? new SoftLockCommand.SoftLock(lock.id(), lock.ttlMillis(), lock.slots(), lock.caches())
                                : command);
            }
        };
        try (store;
                SessionFactory factory =
                        new Databases().open(Map.of("hibernate.cache.concord.store", store), Site.class)) {
            inTenant(factory, "a", session -> List.of(0L, 1L).forEach(id -> CostEntities.add(session, new Site(), id)));
            inTenant(factory, "a", session -> List.of(0L, 1L).forEach(id -> session.find(Site.class, id)));
            inTenant(factory, "b", session -> session.find(Site.class, 0L).note = "x");

            inTenant(factory, "a", session -> {
                assertThat(session.find(Site.class, 0L).note).isEqualTo(isCanary ? "" : "x");
                assertThat(Databases.selects(factory, () -> session.find(Site.class, 1L)))
                        .isZero();
            });
        }
    }

    private static void inTenant(SessionFactory factory, Object tenant, Consumer<Session> work) {
        try (Session session = factory.withOptions().tenantIdentifier(tenant).openSession()) {
            session.beginTransaction();
            work.accept(session);
            session.getTransaction().commit();
        }
    }
}
