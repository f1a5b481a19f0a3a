package io.concordcache.hibernate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.concordcache.hibernate.compat.reflect.HibernateVersion;
import io.concordcache.raft.local.LocalStore;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.JoinTable;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.MappedSuperclass;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.annotations.Filter;
import org.hibernate.annotations.FilterDef;
import org.hibernate.annotations.SQLJoinTableRestriction;
import org.hibernate.annotations.SQLRestriction;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.platform.commons.support.ReflectionSupport;

/** Hibernate 8 gives null for a reference to a hidden row, and takes no hits for an entity from which a restriction can be reached. */
@Tag("preview")
@Tag("each-version")
@Tag("slow")
class RestrictedReferenceTest {
    @MappedSuperclass
    static class Target {
        @Id
        long id;

        boolean hidden;
    }

    @Entity(name = "Target")
    static class Plain extends Target {}

    @Entity(name = "Target")
    @SQLRestriction("not hidden")
    static class Restricted extends Target {}

    @Entity(name = "Target")
    @FilterDef(name = "visible", defaultCondition = "not hidden", applyToLoadByKey = true)
    @Filter(name = "visible")
    static class Filtered extends Target {}

    @MappedSuperclass
    abstract static class Owner<T> {
        @Id
        long id;

        String name;

        abstract T target();

        abstract void refer(T target);
    }

    @MappedSuperclass
    static class LazyOwner<T> extends Owner<T> {
        @ManyToOne(fetch = FetchType.LAZY)
        T target;

        @Override
        T target() {
            return target;
        }

        @Override
        void refer(T other) {
            target = other;
        }
    }

    @Entity(name = "Owner")
    static class ToRestricted extends LazyOwner<Restricted> {}

    @Entity(name = "Owner")
    static class ToFiltered extends LazyOwner<Filtered> {}

    @Entity(name = "Owner")
    static class EagerOwner extends Owner<Restricted> {
        @ManyToOne
        Restricted target;

        @Override
        Restricted target() {
            return target;
        }

        @Override
        void refer(Restricted other) {
            target = other;
        }
    }

    @Entity(name = "Owner")
    static class WithOwnRestriction extends Owner<Plain> {
        @ManyToOne(fetch = FetchType.LAZY)
        @SQLRestriction("not hidden")
        Plain target;

        @Override
        Plain target() {
            return target;
        }

        @Override
        void refer(Plain other) {
            target = other;
        }
    }

    @Entity(name = "Owner")
    static class WithRestrictedLink extends Owner<Plain> {
        @ManyToOne(fetch = FetchType.LAZY)
        @JoinTable(name = "Link", joinColumns = @JoinColumn(name = "owner"))
        @SQLJoinTableRestriction("owner <> 1")
        Plain target;

        @Override
        Plain target() {
            return target;
        }

        @Override
        void refer(Plain other) {
            target = other;
        }
    }

    @Embeddable
    static class RestrictingElement {
        String label = "label";

        @ManyToOne(fetch = FetchType.LAZY)
        @SQLRestriction("not hidden")
        Plain target;
    }

    @Entity(name = "Owner")
    static class WithRestrictingElement extends Owner<Plain> {
        @ElementCollection
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        List<RestrictingElement> elements = new ArrayList<>(List.of(new RestrictingElement()));

        @Override
        Plain target() {
            return elements.getFirst().target;
        }

        @Override
        void refer(Plain other) {
            elements.getFirst().target = other;
        }
    }

    @Embeddable
    static class FilteredElement {
        String label = "label";

        @ManyToOne(fetch = FetchType.LAZY)
        Filtered target;
    }

    @Entity(name = "Owner")
    static class WithFilteredElement extends Owner<Filtered> {
        @ElementCollection
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        List<FilteredElement> elements = new ArrayList<>(List.of(new FilteredElement()));

        @Override
        Filtered target() {
            return elements.getFirst().target;
        }

        @Override
        void refer(Filtered other) {
            elements.getFirst().target = other;
        }
    }

    @BeforeAll
    static void requireHibernate8() {
        assumeTrue(HibernateVersion.isAtLeast(8, 0), "earlier versions do not hide references");
    }

    static List<Arguments> mappings() {
        return List.of(
                Arguments.of(ToRestricted.class, Restricted.class, true),
                Arguments.of(EagerOwner.class, Restricted.class, true),
                Arguments.of(ToFiltered.class, Filtered.class, true),
                Arguments.of(WithOwnRestriction.class, Plain.class, false),
                Arguments.of(WithRestrictedLink.class, Plain.class, false),
                Arguments.of(WithRestrictingElement.class, Plain.class, false),
                Arguments.of(WithFilteredElement.class, Filtered.class, false));
    }

    @ParameterizedTest
    @MethodSource("mappings")
    <T extends Target> void theAnswersAreThoseWithoutACache(
            Class<? extends Owner<T>> owner, Class<T> target, boolean ownerHits) {
        Map<String, Object> settings = Map.of(
                "hibernate.cache.concord.store", new LocalStore(System::currentTimeMillis),
                "hibernate.cache.default_cache_concurrency_strategy", "read-write",
                "jakarta.persistence.sharedCache.mode", "ALL");
        Map<String, Object> uncached =
                Map.of("hibernate.cache.use_second_level_cache", "false", "hibernate.cache.use_query_cache", "false");
        try (SessionFactory cached = new Databases().open(settings, owner, target);
                SessionFactory reference = new Databases().open(uncached, owner, target)) {
            assertThat(answers(cached, owner, target)).containsExactlyElementsOf(answers(reference, owner, target));

            Runnable page = () -> cached.inTransaction(session -> {
                session.find(target, 0L);
                if (ownerHits) {
                    session.find(owner, 0L);
                }
            });
            page.run();
            assertThat(Databases.selects(cached, page)).isZero();
        }
    }

    private static <T extends Target> List<String> answers(
            SessionFactory factory, Class<? extends Owner<T>> owner, Class<T> target) {
        Consumer<Session> insertOwner = session -> {
            Owner<T> row = ReflectionSupport.newInstance(owner);
            row.id = session.createSelectionQuery("select count(*) from Owner", Long.class)
                    .getSingleResult();
            row.refer(session.getReference(target, 0L));
            session.persist(row);
        };
        List<Consumer<Session>> writes = List.of(
                session -> session.persist(ReflectionSupport.newInstance(target)),
                insertOwner,
                session -> session.find(target, 0L).hidden = true,
                insertOwner,
                session -> session.find(owner, 0L).name = "keeps its hidden reference",
                session -> session.createNativeMutationQuery("update Target set hidden = false")
                        .executeUpdate());
        List<String> answers = new ArrayList<>();
        for (Consumer<Session> write : writes) {
            factory.inTransaction(write::accept);
            for (boolean filters : List.of(true, false, false, true)) {
                for (long id : List.of(0L, 1L)) {
                    factory.inTransaction(session -> {
                        if (filters && target == Filtered.class) {
                            session.enableFilter("visible");
                        }
                        answers.add("write " + writes.indexOf(write) + ", owner " + id + ": "
                                + print(session.find(owner, id)));
                    });
                }
            }
        }
        return answers;
    }

    private static String print(Owner<? extends Target> owner) {
        if (owner == null) {
            return "absent";
        }
        Target target = owner.target();
        return owner.name
                + (target == null
                        ? " without a target"
                        : " " + Hibernate.isInitialized(target) + " " + ((Target) Hibernate.unproxy(target)).hidden);
    }
}
