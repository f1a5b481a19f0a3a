package io.concordcache.hibernate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.hibernate.annotations.CacheConcurrencyStrategy.READ_WRITE;

import io.concordcache.raft.local.LocalStore;
import io.concordcache.raft.log.LogLines;
import jakarta.persistence.AttributeConverter;
import jakarta.persistence.Column;
import jakarta.persistence.Convert;
import jakarta.persistence.DiscriminatorColumn;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.MapsId;
import jakarta.persistence.OneToOne;
import jakarta.persistence.OrderColumn;
import java.sql.Clob;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.BatchSize;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.Filter;
import org.hibernate.annotations.FilterDef;
import org.hibernate.annotations.NotFound;
import org.hibernate.annotations.NotFoundAction;
import org.hibernate.annotations.SQLRestriction;
import org.hibernate.annotations.SQLSelect;
import org.hibernate.annotations.SoftDelete;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Mappings that Hibernate gets wrong with its stock cache give the right answer, or a warning. */
class MappingLimitationsTest {
    @Entity(name = "Series")
    @Cache(usage = READ_WRITE)
    static class Series {
        @Id
        long id;

        @ElementCollection
        @OrderColumn
        @Cache(usage = READ_WRITE)
        int[] points = {1, 2};

        @Override
        public String toString() {
            return Arrays.toString(points);
        }
    }

    @Embeddable
    @DiscriminatorColumn(name = "kind")
    static class Pet {
        String name = "pet";
    }

    @Embeddable
    static class Fish extends Pet {
        Integer fins = 2;
    }

    @Entity(name = "Owner")
    @Cache(usage = READ_WRITE)
    static class Owner {
        @Id
        long id;

        Pet pet = new Fish();

        @Override
        public String toString() {
            return pet.getClass().getSimpleName();
        }
    }

    @Entity(name = "Dangling")
    static class Dangling {
        @Id
        long id;

        @ManyToOne
        @NotFound(action = NotFoundAction.IGNORE)
        Dangling other;
    }

    @Entity(name = "Deletable")
    @SoftDelete
    static class Deletable {
        @Id
        long id;

        @ManyToOne
        Deletable other;
    }

    @Entity(name = "Restricted")
    @SQLRestriction("id >= 0")
    static class Restricted {
        @Id
        long id;

        @ManyToOne
        Restricted other;
    }

    @Entity(name = "Filtered")
    @FilterDef(name = "valid", defaultCondition = "id >= 0", applyToLoadByKey = true, autoEnabled = true)
    @Filter(name = "valid")
    static class Filtered {
        @Id
        long id;

        @ManyToOne
        Filtered other;
    }

    public static class UpperCase implements AttributeConverter<String, String> {
        @Override
        public String convertToDatabaseColumn(String value) {
            return value.toUpperCase(Locale.ROOT);
        }

        @Override
        public String convertToEntityAttribute(String column) {
            return column;
        }
    }

    @Entity(name = "Converted")
    @Cache(usage = READ_WRITE)
    static class Converted {
        @Id
        long id;

        @Convert(converter = UpperCase.class)
        String name = "low";

        @Override
        public String toString() {
            return name;
        }
    }

    @Entity(name = "Selected")
    @Cache(usage = READ_WRITE)
    @SQLSelect(sql = "select id, upper(name) name from Selected where id = ?")
    static class Selected {
        @Id
        long id;

        String name = "low";

        @Override
        public String toString() {
            return name;
        }
    }

    @Entity(name = "Document")
    @Cache(usage = READ_WRITE)
    static class Document {
        @Id
        @Column(columnDefinition = "varchar_ignorecase(9)")
        String id;

        Clob body;

        @ManyToOne
        Signature approval;

        @OneToOne(mappedBy = "document")
        Signature signature;
    }

    @Entity(name = "Signature")
    @BatchSize(size = 4)
    @SoftDelete
    static class Signature {
        @Id
        String id;

        @MapsId
        @OneToOne
        Document document;
    }

    @Entity(name = "Login")
    @Cache(usage = READ_WRITE)
    static class Login {
        @Id
        @Column(columnDefinition = "varchar_ignorecase(9)")
        String id = "bob";

        int failures;
    }

    @Entity(name = "Badge")
    @Cache(usage = READ_WRITE)
    @BatchSize(size = 4)
    @SQLRestriction("revoked = false")
    static class Badge {
        @Id
        long id;

        @Column(unique = true)
        String code;

        boolean revoked;
    }

    @Entity(name = "Porter")
    @Cache(usage = READ_WRITE)
    static class Porter {
        @Id
        long id;

        @ManyToOne(fetch = FetchType.LAZY)
        @JoinColumn(referencedColumnName = "code")
        Badge badge;
    }

    @Entity(name = "Warden")
    @Cache(usage = READ_WRITE)
    static class Warden {
        @Id
        long id;

        @ManyToOne
        Badge badge;
    }

    private final Map<String, ?> cached =
            Map.of("hibernate.cache.concord.store", new LocalStore(System::currentTimeMillis));

    private static List<String> answers(Map<String, ?> settings, Class<?>... types)
            throws ReflectiveOperationException {
        Class<?> type = types[0];
        Object entity = type.getDeclaredConstructor().newInstance();
        List<String> answers = new ArrayList<>();
        try (SessionFactory factory = new Databases().open(settings, types)) {
            factory.inTransaction(session -> session.persist(entity));
            for (int i = 0; i < 4; i++) {
                factory.inTransaction(
                        session -> answers.add(session.find(type, 0L).toString()));
                if (i == 0) {
                    factory.getCache().evictAllRegions(); // so that the query fills the cache
                }
                factory.inTransaction(
                        session -> answers.add(session.createSelectionQuery("from " + type.getSimpleName(), type)
                                .setCacheable(true)
                                .list()
                                .toString()));
            }
        }
        return answers;
    }

    @ParameterizedTest
    @ValueSource(classes = {Series.class, Owner.class, Converted.class, Selected.class})
    void theAnswersAreThoseWithoutACache(Class<?> type) throws ReflectiveOperationException {
        assertSameAnswers(type, Pet.class, Fish.class);
    }

    /** Persists a new instance of the first type, and reads it repeatedly. */
    static void assertSameAnswers(Class<?>... types) throws ReflectiveOperationException {
        assertThat(answers(Map.of("hibernate.cache.concord.store", new LocalStore(System::currentTimeMillis)), types))
                .isEqualTo(answers(
                        Map.of(
                                "hibernate.cache.use_second_level_cache",
                                "false",
                                "hibernate.cache.use_query_cache",
                                "false"),
                        types));
    }

    @ParameterizedTest
    @ValueSource(classes = {Dangling.class, Deletable.class, Restricted.class, Filtered.class})
    void aCacheableQueryFetchesAnAbsentTarget(Class<?> type) throws ReflectiveOperationException {
        Object entity = type.getDeclaredConstructor().newInstance();
        try (SessionFactory factory = new Databases().open(cached, type)) {
            factory.inTransaction(session -> session.persist(entity));
            for (int i = 0; i < 3; i++) {
                factory.inTransaction(session -> assertThat(session.createSelectionQuery(
                                        "from " + type.getSimpleName() + " e left join fetch e.other", type)
                                .setCacheable(true)
                                .list())
                        .hasSize(1));
            }
        }
    }

    private SessionFactory openBadges(Map<String, ?> settings) {
        SessionFactory factory = new Databases().open(settings, Badge.class, Porter.class, Warden.class);
        factory.inTransaction(session -> {
            Porter porter = new Porter();
            Warden warden = new Warden();
            porter.badge = new Badge();
            porter.badge.code = "a";
            warden.badge = porter.badge;
            List.of(porter.badge, porter, warden).forEach(session::persist);
        });
        return factory;
    }

    @Test
    void aHitLoadsTheTargetOfALazyReferenceToAUniqueKey() {
        try (SessionFactory factory = openBadges(cached)) {
            Supplier<Badge> badge = () -> factory.fromSession(session -> session.find(Porter.class, 0L).badge);
            assertThat(badge.get().code).isEqualTo("a");

            assertThat(Databases.selects(
                            factory, () -> assertThat(badge.get().code).isEqualTo("a")))
                    .isZero();

            factory.inTransaction(session -> session.find(Badge.class, 0L).revoked = true);
            for (int i = 0; i < 2; i++) {
                assertThat(badge.get()).isNull();
            }
        }
    }

    private List<String> answersWithAHiddenBadge(Map<String, ?> settings) {
        List<String> answers = new ArrayList<>();
        Consumer<Warden> record =
                warden -> answers.add(warden == null ? "no warden" : "badge: " + (warden.badge != null));
        try (SessionFactory factory = openBadges(settings)) {
            factory.inSession(session -> record.accept(session.find(Warden.class, 0L)));
            factory.inTransaction(session -> session.find(Badge.class, 0L).revoked = true);
            for (int i = 0; i < 2; i++) {
                factory.inSession(session -> record.accept(session.find(Warden.class, 0L)));
                factory.inSession(session -> session.createSelectionQuery("from Warden", Warden.class)
                        .list()
                        .forEach(record));
            }
        }
        return answers;
    }

    @Test
    void aBatchFetchedReferenceToAHiddenRowIsAsWithoutACache() {
        assertThat(answersWithAHiddenBadge(cached))
                .isEqualTo(answersWithAHiddenBadge(Map.of("hibernate.cache.use_second_level_cache", "false")));
    }

    @Test
    void aPolymorphicEmbeddableCanChangeItsClass() {
        try (SessionFactory factory = new Databases().open(cached, Owner.class, Pet.class, Fish.class)) {
            factory.inTransaction(session -> session.persist(new Owner()));
            factory.inTransaction(session -> session.find(Owner.class, 0L).pet = new Pet());

            factory.inSession(
                    session -> assertThat(session.find(Owner.class, 0L)).hasToString("Pet"));
        }
    }

    @Test
    void aWriteInvalidatesEachSpellingOfAnIdentifier() {
        try (SessionFactory factory = new Databases().open(cached, Login.class)) {
            factory.inTransaction(session -> session.persist(new Login()));
            factory.inSession(session -> session.find(Login.class, "BOB"));

            factory.inTransaction(session -> session.find(Login.class, "bob").failures++);

            factory.inSession(session ->
                    assertThat(session.find(Login.class, "BOB").failures).isOne());
        }
    }

    @Test
    void startupNamesTheAttributes() {
        try (LogLines log = new LogLines("io.concordcache")) {
            new Databases()
                    .open(cached, Document.class, Signature.class, Series.class)
                    .close();

            assertThat(String.join("\n", log.all()))
                    .contains(
                            Document.class.getName() + ": each change",
                            "Document.body",
                            "Document.approval",
                            "Series.points");
        }
    }
}
