package io.concordcache.hibernate;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.local.LocalStore;
import java.util.Map;
import org.hibernate.SessionFactory;
import org.hibernate.StatelessSession;
import org.junit.jupiter.api.Test;

/** Regressions that the differential test finds only with rare seeds, or not at all. */
class UnreportedWritesTest {
    private final LocalStore store = new LocalStore(System::currentTimeMillis);
    private final Databases database = new Databases();

    private SessionFactory open(Class<?>... entities) {
        return database.open(
                Map.of("hibernate.cache.concord.store", store, "hibernate.cache.use_query_cache", "false"), entities);
    }

    @Test
    void aStatelessSessionDoesNotCacheItsUncommittedInsert() {
        try (SessionFactory factory = open(Item.class);
                StatelessSession session = factory.openStatelessSession()) {
            session.beginTransaction();
            session.insert(new Item(1, "uncommitted"));
            assertThat(session.get(Item.class, 1L)).isNotNull();
            session.getTransaction().rollback();

            factory.inSession(other -> assertThat(other.find(Item.class, 1L)).isNull());
        }
    }
}
