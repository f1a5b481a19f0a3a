package io.concordcache.hibernate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.hibernate.annotations.CacheConcurrencyStrategy.READ_WRITE;

import io.concordcache.raft.local.LocalStore;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToMany;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OrderBy;
import jakarta.persistence.criteria.CriteriaBuilder;
import jakarta.persistence.criteria.CriteriaQuery;
import jakarta.persistence.criteria.Join;
import jakarta.persistence.criteria.JoinType;
import jakarta.persistence.criteria.Root;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.Fetch;
import org.hibernate.annotations.FetchMode;
import org.hibernate.annotations.SoftDelete;
import org.hibernate.query.SelectionQuery;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A query fills the cache with what a load by id would return, and with nothing else. */
@Tag("each-version")
class LoadOriginTest {

    @Entity(name = "Post")
    @Cache(usage = READ_WRITE)
    static class Post {
        @Id
        long id;

        String title = "a";

        @ManyToOne(fetch = FetchType.LAZY)
        Author author;

        @ManyToOne(fetch = FetchType.LAZY)
        Label main;

        @ManyToMany
        @Cache(usage = READ_WRITE)
        List<Label> labels = new ArrayList<>();

        @OneToMany(mappedBy = "post")
        @OrderBy("id desc")
        @Cache(usage = READ_WRITE)
        Set<Remark> remarks = new HashSet<>();

        @ElementCollection
        @Cache(usage = READ_WRITE)
        List<String> words = new ArrayList<>();

        @ElementCollection
        @Fetch(FetchMode.SUBSELECT)
        @Cache(usage = READ_WRITE)
        Set<String> links = new HashSet<>();
    }

    @Entity(name = "Label")
    @Cache(usage = READ_WRITE)
    static class Label {
        @Id
        long id;

        String name;
    }

    @Entity(name = "Colour")
    static class Colour extends Label {
        String hue;
    }

    @Entity(name = "Author")
    @Cache(usage = READ_WRITE)
    static class Author {
        @Id
        long id;

        String name;
    }

    @Entity(name = "Remark")
    @Cache(usage = READ_WRITE)
    @SoftDelete
    static class Remark {
        @Id
        long id;

        @ManyToOne(fetch = FetchType.LAZY)
        Post post;

        @ManyToOne(optional = false)
        Author writer;

        @ManyToOne
        Author editor;
    }

    private static SessionFactory factory;

    @BeforeAll
    static void open() {
        factory = new Databases()
                .open(
                        Map.of("hibernate.cache.concord.store", new LocalStore(System::currentTimeMillis)),
                        Post.class,
                        Label.class,
                        Colour.class,
                        Author.class,
                        Remark.class);
        factory.inTransaction(session -> {
            Post post = new Post();
            post.author = new Author();
            post.words.addAll(List.of("x", "x", "y"));
            post.links.add("l");
            session.persist(post.author);
            session.persist(post);
            for (int i = 0; i < 2; i++) {
                Label label = i == 0 ? new Label() : new Colour();
                label.id = i;
                label.name = "n" + i;
                session.persist(label);
                post.labels.add(label);
                Remark remark = new Remark();
                remark.id = i;
                remark.post = post;
                remark.writer = post.author;
                remark.editor = i == 0 ? null : post.author;
                session.persist(remark);
            }
            post.main = post.labels.get(0);
            for (int id = 1; id < 5; id++) {
                Post empty = new Post();
                empty.id = id;
                session.persist(empty);
            }
        });
    }

    @AfterAll
    static void close() {
        factory.close();
    }

    @BeforeEach
    void evict() {
        factory.getCache().evictAllRegions();
    }

    private static boolean isCached(String collection, long id) {
        return factory.getCache().containsCollection(Post.class.getName() + "." + collection, id);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        true  | labels  | from Post p join fetch p.labels
        true  | labels  | from Post p left join fetch p.labels left join fetch p.author where lower(p.title) = 'a' order by p.title
        true  | labels  | from Post p join fetch p.labels where exists (select 1 from p.labels o where o.name = 'n0')
        true  | labels  | select p from Post p join fetch p.labels join p.labels o where o.name = 'n0'
        true  | labels  | from Post p join fetch p.labels where size(p.words) > 0 and current_date > {d '2000-01-01'}
        true  | words   | from Post p join fetch p.words
        true  | remarks | select distinct p from Post p join fetch p.remarks order by p.title
        true  | remarks | from Post p join fetch p.remarks r join fetch r.writer left join fetch r.editor
        true  | remarks | from Post p join fetch p.remarks join fetch p.labels
        false | labels  | from Post p join fetch p.remarks join fetch p.labels
        false | labels  | from Post p join fetch p.labels l where l.name = 'n0'
        false | labels  | from Post p join fetch p.labels l where l.id = 0
        false | labels  | from Post p join fetch p.labels l where type(l) = Colour
        false | labels  | select p, treat(l as Colour) from Post p join fetch p.labels l
        false | labels  | from Post p join fetch treat(p.labels as Colour)
        false | labels  | from Post p join fetch p.labels l where exists (select 1 from Author a where a.id = l.id)
        false | labels  | select p from Post p join fetch p.labels l join Author a on a.id = l.id
        false | labels  | from Post p join fetch p.labels l order by l.name desc
        false | labels  | select p from Post p join fetch p.labels, Label o
        false | labels  | from Remark r join fetch r.post p join fetch p.labels
        false | words   | select distinct p from Post p join fetch p.words
        false | remarks | from Post p join fetch p.remarks r order by r.id
        false | remarks | from Post p join fetch p.remarks r join fetch r.editor
        false | remarks | from Post p join fetch p.remarks r where r.editor.name is null
        """)
    void aFetchJoinCachesOnlyWholeCollections(boolean isWhole, String collection, String hql) {
        factory.inTransaction(
                session -> session.createSelectionQuery(hql, Object.class).list());

        assertThat(isCached(collection, 0)).isEqualTo(isWhole);
        assertThat(factory.getCache().contains(Post.class, 0L)).isTrue();

        evict();
        // Hibernate 7.4 rewrites a paged query.
        factory.inTransaction(session ->
                session.createSelectionQuery(hql, Object.class).setMaxResults(2).list());
        factory.inTransaction(session -> {
            Post post = session.find(Post.class, 0L);
            assertThat(post.labels).extracting(session::getIdentifier).containsExactly(0L, 1L);
            assertThat(post.remarks).extracting(session::getIdentifier).containsExactly(1L, 0L);
            assertThat(post.words).hasSize(3);
        });
    }

    @Test
    void aPagedFetchJoinCachesTheWholeCollection() {
        factory.inTransaction(
                session -> session.createSelectionQuery("from Post p join fetch p.labels order by p.id", Post.class)
                        .setMaxResults(1)
                        .list());

        assertThat(isCached("labels", 0)).isTrue();
        factory.inTransaction(
                session -> assertThat(session.find(Post.class, 0L).labels).hasSize(2));
    }

    @ParameterizedTest
    @CsvSource({"labels,", "author,", "labels,2", "author,2"})
    void aConditionOnAFetchIsNotCached(String attribute, Integer limit) {
        factory.inTransaction(session -> {
            CriteriaBuilder builder = ((EntityManager) session).getCriteriaBuilder();
            CriteriaQuery<Post> query = builder.createQuery(Post.class);
            Root<Post> root = query.from(Post.class);
            root.fetch("links", JoinType.LEFT);
            Join<?, ?> fetch = (Join<?, ?>) root.fetch(attribute, JoinType.LEFT);
            fetch.on(builder.equal(fetch.get("name"), "none"));
            SelectionQuery<Post> posts = session.createSelectionQuery(query);
            (limit == null ? posts : posts.setMaxResults(limit)).list();
        });

        factory.inTransaction(session -> {
            Post post = session.find(Post.class, 0L);
            assertThat(post.author).isNotNull();
            assertThat(post.labels).hasSize(2);
        });
    }

    @Test
    void aTreatOfAFetchedReferenceIsNotCached() {
        factory.inTransaction(session -> session.createSelectionQuery(
                        "from Post p left join fetch p.main m order by treat(m as Colour).hue", Post.class)
                .list());

        factory.inTransaction(
                session -> assertThat(session.find(Post.class, 0L).main).isNotNull());
    }

    @Test
    void aCursorCachesItsEntitiesUnlessItIsNative() {
        factory.inTransaction(session -> {
            try (Stream<Post> posts = session.createSelectionQuery("from Post p join fetch p.labels", Post.class)
                    .getResultStream()) {
                assertThat(posts).hasSize(1);
            }
        });
        assertThat(factory.getCache().contains(Post.class, 0L)).isTrue();
        assertThat(isCached("labels", 0)).isFalse();

        evict();
        factory.inTransaction(session -> {
            try (Stream<Post> posts = session.createNativeQuery(
                            "select id, author_id, main_id, 'other' title from Post", Post.class)
                    .getResultStream()) {
                posts.forEach(post -> Hibernate.initialize(post.words));
            }
        });
        assertThat(factory.getCache().contains(Post.class, 1L)).isFalse();
        assertThat(isCached("words", 1)).isTrue();
    }

    @Test
    void subselectFetchingDoesNotEmptyTheCollectionOfAnOwnerThatHasChanged() {
        factory.inTransaction(session -> {
            List<Post> posts = titledPosts(session);
            factory.inTransaction(other -> other.find(Post.class, 0L).title = "b");
            Hibernate.initialize(posts.get(0).links);
        });
        factory.inTransaction(session -> session.find(Post.class, 0L).title = "a");

        factory.inTransaction(
                session -> assertThat(session.find(Post.class, 0L).links).containsExactly("l"));
    }

    @Test
    void subselectFetchingBecomesWarmWithEmptyCollections() {
        Runnable page = () -> factory.inTransaction(
                session -> titledPosts(session).forEach(post -> Hibernate.initialize(post.links)));

        assertThat(Stream.generate(() -> Databases.selects(factory, page)).limit(3))
                .containsExactly(2L, 2L, 1L);
    }

    private static List<Post> titledPosts(Session session) {
        return session.createSelectionQuery("from Post where title = 'a' order by id", Post.class)
                .list();
    }
}
