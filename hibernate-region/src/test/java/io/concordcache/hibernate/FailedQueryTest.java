package io.concordcache.hibernate;

import static io.concordcache.hibernate.Databases.selects;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.local.LocalStore;
import io.concordcache.raft.store.CacheStore;
import java.util.List;
import java.util.Map;
import org.hibernate.SessionFactory;
import org.junit.jupiter.api.Test;

/** Hibernate offers the rows that a query has read before it failed. */
class FailedQueryTest {
    public record Numbered(Long id, String name) {
        public Numbered {
            name = Integer.valueOf(name).toString();
        }
    }

    private static <T> List<T> items(SessionFactory factory, Class<T> type) {
        return factory.fromSession(session -> session.createSelectionQuery("select id, name from Item", type)
                .setCacheable(true)
                .list());
    }

    @Test
    void theRowsBeforeAFailureAreNotCached() {
        try (CacheStore store = new LocalStore(() -> 1_000_000);
                SessionFactory factory = new Databases()
                        .open(
                                Map.of(
                                        "hibernate.cache.region.factory_class",
                                        "concord",
                                        "hibernate.cache.concord.store",
                                        store),
                                Item.class)) {
            factory.inTransaction(
                    session -> List.of(new Item(1, "1"), new Item(2, "two")).forEach(session::persist));
            assertThatThrownBy(() -> items(factory, Numbered.class))
                    .hasRootCauseInstanceOf(NumberFormatException.class);

            assertThat(items(factory, Object[].class)).hasSize(2);
            assertThat(selects(factory, () -> items(factory, Object[].class))).isZero();
        }
    }
}
