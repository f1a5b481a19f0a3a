package io.concordcache.hibernate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.local.LocalStore;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ReadLevel;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.OrderColumn;
import jakarta.persistence.Version;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.LocalDate;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.annotations.NaturalId;
import org.hibernate.annotations.NaturalIdCache;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Region entries of 0.4.0 to 0.7.0 keep their keys, so that releases invalidate each other's entries. Their values may be misses, but
 * are never misread. Commits 740286a3 and ca1264cb wrote the golden files with Hibernate 7.4, by calling {@link #open} and {@link #read}.
 * Commits 8cfa072e (0.6.0) and eaa78c9f (0.7.0) wrote the same bytes as 0.5.0. Neither the files nor the mapping may be edited.
 */
@Tag("each-version")
class OlderRegionsTest {
    @Entity(name = "Book")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE, region = "books")
    @NaturalIdCache(region = "titles")
    static class Book {
        @Id
        long id;

        @Version
        int version;

        @NaturalId
        String title;

        BigDecimal price;
        LocalDate published;

        @ElementCollection
        @OrderColumn
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE, region = "tags")
        List<String> tags;
    }

    private record GoldenEntry(long region, Bytes key, Bytes value) {}

    static SessionFactory open(CacheStore store) {
        SessionFactory factory = new Databases()
                .open(
                        Map.of("hibernate.cache.concord.store", store, "hibernate.cache.concord.database", "library"),
                        Book.class);
        factory.inTransaction(session -> session.createNativeMutationQuery("""
            insert into Book (id, version, title, price, published) values (1, 3, 'Emma', 7.50, '1815-12-23');
            insert into Book_tags (Book_id, tags_order, tags) values (1, 0, 'novel'), (1, 1, 'classic')""").executeUpdate());
        return factory;
    }

    @SuppressWarnings({"deprecation", "removal"}) // Hibernate 6.6 has no alternative
    static void read(SessionFactory factory) {
        factory.inSession(session -> {
            Book book = session.bySimpleNaturalId(Book.class).load("Emma");
            assertThat(List.of(book.id, book.version, book.title, book.price, book.published, book.tags))
                    .hasToString("[1, 3, Emma, 7.50, 1815-12-23, [novel, classic]]");
        });
    }

    private static List<GoldenEntry> golden(CacheStore store, String release) throws IOException {
        try (InputStream in = OlderRegionsTest.class.getResourceAsStream("/golden/regions-" + release + ".txt")) {
            return new String(in.readAllBytes(), StandardCharsets.US_ASCII)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .map(line -> line.split(" "))
                    .map(words -> new GoldenEntry(store.cache(words[0]).id(), bytes(words[1]), bytes(words[2])))
                    .toList();
        }
    }

    private static Bytes bytes(String hex) {
        return Bytes.wrap(HexFormat.of().parseHex(hex));
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.4.0", "0.5.0"})
    void entriesAreReadOrReplacedUnderTheirKeys(String release) throws IOException {
        try (LocalStore store = new LocalStore(System::currentTimeMillis);
                SessionFactory factory = open(store)) {
            List<GoldenEntry> golden = golden(store, release);
            for (GoldenEntry entry : golden) {
                Mutation put = new Mutation.Put(entry.value, Expiry.BY_RULE);
                assertThat(store.execute(new Command.Write(entry.region, entry.key, Condition.ABSENT, put))
                                .held())
                        .isTrue();
            }

            await().until(() -> Databases.selects(factory, () -> read(factory)) == 0);

            assertThat(golden)
                    .hasSize(3)
                    .allSatisfy(entry -> assertThat(store.keys(entry.region, ReadLevel.LINEARIZABLE))
                            .toIterable()
                            .containsExactly(entry.key));
        }
    }
}
