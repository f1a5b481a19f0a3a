package io.concordcache.hibernate.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.hibernate.Databases;
import io.concordcache.hibernate.contract.Model.Author;
import io.concordcache.hibernate.contract.Model.Book;
import io.concordcache.hibernate.contract.Model.Comic;
import io.concordcache.hibernate.contract.Model.Currency;
import io.concordcache.hibernate.contract.Model.Remark;
import io.concordcache.hibernate.contract.Model.Stock;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.junit.jupiter.api.Test;

/** Tests which reads are hits after each kind of change, for each {@link org.hibernate.cache.spi.access.AccessType}. */
class AccessContractTest extends Contract {
    @Test
    void anInsertedEntityIsAHit() {
        write(session -> {
            book(session, 1, null);
            session.persist(new Currency("EUR", "euro"));
        });
        assertHits(() -> {
            assertThat(title(1)).isEqualTo("title 1");
            read(session -> assertThat(session.find(Currency.class, "EUR").name).isEqualTo("euro"));
        });
    }

    @Test
    void anUpdatedEntityIsAHitWithItsNewState() {
        write(session -> {
            book(session, 1, null);
            session.persist(new Stock(1, 10));
        });
        write(session -> {
            session.find(Book.class, 1L).title = "new";
            session.find(Stock.class, 1L).count = 11;
        });
        assertHits(() -> {
            assertThat(title(1)).isEqualTo("new");
            read(session -> {
                assertThat(session.find(Book.class, 1L).version).isEqualTo(1);
                assertThat(session.find(Stock.class, 1L).count).isEqualTo(11);
            });
        });
    }

    @Test
    void anUpdatedNonstrictEntityIsLoadedOnce() {
        write(session -> session.persist(new Remark(1, "before")));
        write(session -> session.find(Remark.class, 1L).text = "after");
        assertStatements(1, () -> {
            for (int round = 0; round < 3; round++) {
                read(session -> assertThat(session.find(Remark.class, 1L).text).isEqualTo("after"));
            }
        });
    }

    @Test
    void readOnlyEntitiesAreNotUpdated() {
        write(session -> session.persist(new Currency("EUR", "euro")));
        assertThatThrownBy(() -> write(session -> session.find(Currency.class, "EUR").name = "other"))
                .isInstanceOf(UnsupportedOperationException.class);
        read(session -> assertThat(session.find(Currency.class, "EUR").name).isEqualTo("euro"));
    }

    @Test
    void aRemovedEntityIsGone() {
        write(session -> {
            book(session, 1, null);
            session.persist(new Currency("EUR", "euro"));
            session.persist(new Remark(1, "text"));
        });
        write(session -> {
            session.remove(session.find(Book.class, 1L));
            session.remove(session.find(Currency.class, "EUR"));
            session.remove(session.find(Remark.class, 1L));
        });
        read(session -> {
            assertThat(session.find(Book.class, 1L)).isNull();
            assertThat(session.find(Currency.class, "EUR")).isNull();
            assertThat(session.find(Remark.class, 1L)).isNull();
        });
        assertThat(factory.getCache().contains(Book.class, 1L))
                .as("the reference cache reports its soft lock as an entry")
                .isEqualTo(provider == Provider.REFERENCE);
    }

    @Test
    void uncommittedChangesAreInvisibleToOtherSessions() {
        write(session -> book(session, 1, null));
        write(session -> {
            session.find(Book.class, 1L).title = "not yet";
            session.flush();
            assertThat(title(1)).as("in another session").isEqualTo("title 1");
        });
        assertThat(title(1)).isEqualTo("not yet");
    }

    @Test
    void rolledBackChangesAreNotCached() {
        write(session -> book(session, 1, null, "a"));
        read(session -> {
            session.beginTransaction();
            Book book = session.find(Book.class, 1L);
            book.title = "never";
            book.tags.add("b");
            book(session, 2, null);
            session.flush();
            session.getTransaction().rollback();
        });
        assertThat(factory.getCache().contains(Book.class, 2L)).isFalse();
        for (int round = 0; round < 2; round++) {
            read(session -> {
                assertThat(session.find(Book.class, 1L).title).isEqualTo("title 1");
                assertThat(session.find(Book.class, 1L).tags).containsExactly("a");
                assertThat(session.find(Book.class, 2L)).isNull();
            });
        }
    }

    @Test
    void aBulkStatementEvictsAffectedEntities() {
        write(session -> {
            book(session, 1, null);
            session.persist(new Author(1, "Ann"));
        });
        write(session ->
                session.createMutationQuery("update Book set title = 'bulk'").executeUpdate());
        assertThat(title(1)).isEqualTo("bulk");
        assertHits(() -> read(session -> session.find(Author.class, 1L)));
        write(session -> session.createMutationQuery("delete from Book").executeUpdate());
        read(session -> assertThat(session.find(Book.class, 1L)).isNull());
    }

    @Test
    void aNativeStatementEvictsItsTables() {
        write(session -> {
            book(session, 1, null);
            session.persist(new Author(1, "Ann"));
        });
        write(session -> session.createNativeQuery("update Book set title = 'named'", Object.class)
                .addSynchronizedEntityClass(Book.class)
                .executeUpdate());
        assertThat(title(1)).isEqualTo("named");
        assertHits(() -> read(session -> session.find(Author.class, 1L)));
        write(session -> session.createNativeMutationQuery("update Book set title = 'not named'")
                .executeUpdate());
        assertThat(title(1)).isEqualTo("not named");
    }

    @Test
    void collectionsAreCachedAsTheyWereCommitted() {
        write(session -> book(session, 1, null, "a"));
        write(session -> session.find(Book.class, 1L).tags.add("b"));
        read(session -> assertThat(session.find(Book.class, 1L).tags).containsExactly("a", "b"));
        assertHits(() ->
                read(session -> assertThat(session.find(Book.class, 1L).tags).containsExactly("a", "b")));
        write(session -> session.find(Book.class, 1L).tags.clear());
        read(session -> assertThat(session.find(Book.class, 1L).tags).isEmpty());
    }

    @Test
    void associationsOfACachedEntityAreHits() {
        write(session -> {
            Author author = new Author(1, "Ann");
            session.persist(author);
            book(session, 1, author);
            book(session, 2, author);
        });
        read(session -> assertThat(session.find(Author.class, 1L).books).hasSize(2));
        assertHits(() -> {
            read(session -> assertThat(((Author) Hibernate.unproxy(session.find(Book.class, 1L).author)).name)
                    .isEqualTo("Ann"));
            read(session -> assertThat(session.find(Author.class, 1L).books)
                    .extracting((Book book) -> ((Book) Hibernate.unproxy(book)).title)
                    .containsExactlyInAnyOrder("title 1", "title 2"));
        });
    }

    @Test
    void subclassesAreInTheRegionOfTheirRoot() {
        write(session -> session.persist(new Comic(1, "Tintin", "Herge")));
        assertHits(() -> read(session -> {
            assertThat(session.find(Book.class, 1L)).isInstanceOf(Comic.class);
            assertThat(session.find(Comic.class, 1L).artist).isEqualTo("Herge");
        }));
        assertThat(factory.getCache().contains(Comic.class, 1L)).isTrue();
        factory.getCache().evict(Comic.class, 1L);
        assertThat(factory.getCache().contains(Book.class, 1L)).isFalse();
    }

    @Test
    @SuppressWarnings("deprecation") // Hibernate 6.6 has no alternative
    void aNaturalIdResolvesToItsCurrentOwner() {
        write(session -> book(session, 1, null));
        assertHits(() ->
                read(session -> assertThat(session.bySimpleNaturalId(Book.class).load("isbn-1").id)
                        .isEqualTo(1)));
        write(session -> session.find(Book.class, 1L).isbn = "changed");
        read(session -> {
            assertThat(session.bySimpleNaturalId(Book.class).load("isbn-1")).isNull();
            assertThat(session.bySimpleNaturalId(Book.class).load("changed").id).isEqualTo(1);
        });
        write(session -> session.remove(session.find(Book.class, 1L)));
        read(session -> assertThat(session.bySimpleNaturalId(Book.class).load("changed"))
                .isNull());
    }

    private static void changeOutside(Session session, String title) {
        Databases.updateUnseen(session, "update Book set title = '" + title + "'");
    }

    @Test
    void laterSessionsSeeTheRefreshedState() {
        write(session -> book(session, 1, null));
        write(session -> changeOutside(session, "outside"));
        assertThat(title(1)).isEqualTo("title 1");
        write(session -> {
            Book book = session.find(Book.class, 1L);
            session.refresh(book);
            assertThat(book.title).isEqualTo("outside");
        });
        assertThat(title(1)).isEqualTo("outside");
    }

    @Test
    void insertThenRefreshYieldsTheDatabaseState() {
        write(session -> {
            Book book = book(session, 1, null);
            session.flush();
            changeOutside(session, "by a trigger");
            session.refresh(book);
        });
        assertThat(title(1)).isEqualTo("by a trigger");
    }

    @Test
    void aMergedEntityIsAHitWithItsMergedState() {
        write(session -> book(session, 1, null));
        Book detached = factory.fromSession(session -> session.find(Book.class, 1L));
        detached.title = "merged";
        write(session -> session.merge(detached));
        assertHits(() -> assertThat(title(1)).isEqualTo("merged"));
    }

    @Test
    @SuppressWarnings("removal") // Hibernate 6.6 has no alternative
    void aMultiLoadFetchesOnlyTheMisses() {
        write(session -> {
            for (long id = 1; id <= 4; id++) {
                book(session, id, null);
            }
        });
        factory.getCache().evict(Book.class, 3L);
        assertStatements(
                1,
                () -> read(session -> assertThat(session.byMultipleIds(Book.class)
                                .with(org.hibernate.CacheMode.NORMAL)
                                .multiLoad(1L, 2L, 3L, 4L))
                        .extracting((Book book) -> book.title)
                        .containsExactly("title 1", "title 2", "title 3", "title 4")));
    }

    @Test
    void removingAReferenceDoesNotLoadTheEntity() {
        write(session -> session.persist(new Remark(1, "text")));
        assertStatements(1, () -> write(session -> session.remove(session.getReference(Remark.class, 1L))));
        read(session -> assertThat(session.find(Remark.class, 1L)).isNull());
    }

    @Test
    void theRemoveCallbackRunsOnce() {
        write(session -> book(session, 1, null));
        int before = Book.REMOVED.get();
        write(session -> session.remove(session.find(Book.class, 1L)));
        assertThat(Book.REMOVED.get() - before).isEqualTo(1);
    }

    @Test
    void aReferenceIsInitializedFromTheCache() {
        write(session -> session.persist(new Author(1, "Ann")));
        assertHits(() -> read(session -> {
            Author author = session.getReference(Author.class, 1L);
            assertThat(Hibernate.isInitialized(author)).isFalse();
            assertThat(((Author) Hibernate.unproxy(author)).name).isEqualTo("Ann");
        }));
    }

    @Test
    void evictingFromTheSessionKeepsTheCacheEntry() {
        write(session -> book(session, 1, null));
        assertHits(() -> read(session -> {
            session.evict(session.find(Book.class, 1L));
            session.find(Book.class, 1L);
            session.clear();
            assertThat(session.find(Book.class, 1L).title).isEqualTo("title 1");
        }));
    }
}
