package io.concordcache.hibernate;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.local.LocalStore;
import jakarta.persistence.Column;
import jakarta.persistence.Embeddable;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.JoinColumn;
import java.util.Map;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.Any;
import org.hibernate.annotations.AnyDiscriminatorValue;
import org.hibernate.annotations.AnyKeyJavaClass;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Some versions of Hibernate give the joined target of an {@code @Any} the {@code @Any} of its owner. */
@Tag("each-version")
class JoinedAnyTest {
    @Entity(name = "Link")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    static class Link {
        @Id
        String id;

        @Any
        @AnyKeyJavaClass(String.class)
        @AnyDiscriminatorValue(discriminator = "L", entity = Link.class)
        @Column(name = "kind")
        @JoinColumn(name = "target")
        Object target;
    }

    @Entity(name = "Bookmark")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    static class Bookmark {
        @Id
        String id;

        @Any
        @AnyKeyJavaClass(Long.class)
        @AnyDiscriminatorValue(discriminator = "I", entity = Item.class)
        @Column(name = "kind")
        @JoinColumn(name = "target")
        Object target;
    }

    @Embeddable
    static class Pointer {
        String label;

        @Any
        @AnyKeyJavaClass(String.class)
        @AnyDiscriminatorValue(discriminator = "S", entity = Shortcut.class)
        @Column(name = "kind")
        @JoinColumn(name = "target")
        Object target;
    }

    @Entity(name = "Shortcut")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    static class Shortcut {
        @Id
        String id;

        Pointer pointer;
    }

    @Test
    void aMisreadTargetInAnEmbeddableIsNotCached() {
        try (SessionFactory factory = new Databases()
                .open(
                        Map.of("hibernate.cache.concord.store", new LocalStore(System::currentTimeMillis)),
                        Shortcut.class)) {
            factory.inTransaction(session -> session.createNativeMutationQuery(
                            "insert into Shortcut (id, label, kind, target) values ('a', '', 'S', 'b'), ('b', '', null, null)")
                    .executeUpdate());
            factory.inTransaction(session -> session.find(Shortcut.class, "a"));

            factory.inTransaction(session ->
                    assertThat(session.find(Shortcut.class, "b").pointer.target).isNull());
        }
    }

    @Test
    void anAnyWhoseTargetHasNoneIsCached() {
        try (SessionFactory factory = new Databases()
                .open(
                        Map.of("hibernate.cache.concord.store", new LocalStore(System::currentTimeMillis)),
                        Bookmark.class,
                        Item.class)) {
            factory.inTransaction(session -> session.createNativeMutationQuery("insert into Bookmark (id) values ('a')")
                    .executeUpdate());

            factory.inTransaction(session -> session.find(Bookmark.class, "a"));

            assertThat(factory.getCache().contains(Bookmark.class, "a")).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @SuppressWarnings({"deprecation", "removal"}) // Hibernate 6.6 has no findMultiple
    void aMisreadTargetIsNotCached(boolean isMultiLoad) {
        try (SessionFactory factory = new Databases()
                .open(Map.of("hibernate.cache.concord.store", new LocalStore(System::currentTimeMillis)), Link.class)) {
            factory.inTransaction(session -> session.createNativeMutationQuery(
                            "insert into Link (id, kind, target) values ('a', 'L', 'b'), ('b', null, null)")
                    .executeUpdate());

            factory.inTransaction(session -> assertThat(
                            isMultiLoad
                                    ? session.byMultipleIds(Link.class)
                                            .multiLoad("b", "a")
                                            .get(1)
                                    : session.find(Link.class, "a"))
                    .isNotNull());

            factory.inTransaction(
                    session -> assertThat(session.find(Link.class, "b").target).isNull());
        }
    }
}
