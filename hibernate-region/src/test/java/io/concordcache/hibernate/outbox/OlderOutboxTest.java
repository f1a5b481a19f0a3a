package io.concordcache.hibernate.outbox;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.Databases;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.hibernate.Session;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.annotations.NaturalId;
import org.hibernate.annotations.NaturalIdCache;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The outbox and lease tables that 0.6.0 created need no migration, and its rows invalidate what they did then. Commit 8cfa072e wrote
 * the golden file with Hibernate 7.4 on H2: an instance with the lease was cut off from the store, and made {@link #CHANGES} through a session.
 * Release 0.7.0 has the same tables and rows. Neither the file nor the mapping may be edited.
 */
@Tag("slow")
class OlderOutboxTest extends LeaseFixture {
    static final Class<?>[] ENTITIES = {Article.class, Price.class, Rate.class};

    static final String ROWS = """
        insert into Article (id, code) values (1, 'old'), (2, 'kept');
        insert into Price (id, amount) values (1, 0);
        insert into Rate (id, amount) values (1, 0)""";

    /** The last two were native statements, which clear a role that shares its region, and a whole region. */
    private static final String CHANGES = """
        update Article set code = 'new' where id = 1;
        insert into Article_tags (Article_id, tags) values (1, 'sale');
        update Price set amount = 1;
        update Rate set amount = 1""";

    @Entity(name = "Article")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE, region = "shop")
    @NaturalIdCache(region = "codes")
    static class Article {
        @Id
        long id;

        @NaturalId(mutable = true)
        String code;

        @ElementCollection
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE, region = "tags")
        List<String> tags;
    }

    @Entity(name = "Price")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE, region = "shop")
    static class Price {
        @Id
        long id;

        int amount;
    }

    @Entity(name = "Rate")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE, region = "rates")
    static class Rate {
        @Id
        long id;

        int amount;
    }

    @SuppressWarnings("deprecation") // Hibernate 6.6 has no alternative
    private static String readChanged(Instance instance) {
        return Stream.<Function<Session, Object>>of(
                        session -> session.find(Article.class, 1L).code,
                        session -> List.copyOf(session.find(Article.class, 1L).tags),
                        session -> session.bySimpleNaturalId(Article.class).getReference("old") != null,
                        session -> session.createSelectionQuery(
                                        "select min(code) from Article where id = 1", String.class)
                                .setCacheable(true)
                                .getSingleResult(),
                        session -> session.find(Price.class, 1L).amount,
                        session -> session.find(Rate.class, 1L).amount)
                .map(read -> instance.factory().fromSession(read))
                .toList()
                .toString();
    }

    private static void readUnchanged(Instance instance) {
        instance.factory().inSession(session -> {
            Article article = session.find(Article.class, 2L);
            assertThat(article.code + article.tags).isEqualTo("kept[]");
        });
    }

    @Test
    void pendingRowsAreReplayedAndTheLeaseGoesOn() throws IOException {
        Map<String, Object> withLease = Map.copyOf(settings);
        settings.clear();
        settings.put(PREFIX + "database", "shop");
        Instance reader = startWith(ENTITIES);
        sql(ROWS);
        reader.awaitNoSql(() -> readChanged(reader));
        reader.awaitNoSql(() -> readUnchanged(reader));
        try (InputStream script = getClass().getResourceAsStream("/golden/outbox-0.6.0.sql")) {
            sql(CHANGES, new String(script.readAllBytes(), StandardCharsets.US_ASCII));
        }
        assertThat(readChanged(reader)).as("stale until the replay").isEqualTo("[old, [], true, old, 0, 0]");

        settings.putAll(withLease);
        Instance upgraded = startWith(ENTITIES); // validates the schema

        eventually().until(() -> outboxRows() == 0 && meters.areHeld());
        assertThat(readChanged(reader)).isEqualTo("[new, [sale], false, new, 1, 1]");
        assertThat(Databases.selects(reader.factory(), () -> readUnchanged(reader)))
                .isZero();

        upgraded.store().cutOff();
        upgraded.factory().inTransaction(session -> session.find(Price.class, 1L).amount = 2);
        assertThat(outboxRows()).isPositive();
        upgraded.store().resume();
        upgraded.awaitNoSql(() -> readUnchanged(upgraded));
        assertThat(readChanged(upgraded)).isEqualTo("[new, [sale], false, new, 2, 1]");
    }
}
