package io.concordcache.hibernate.cost;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.persistence.Column;
import jakarta.persistence.ConstraintMode;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.ForeignKey;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OrderBy;
import java.util.List;
import java.util.function.BiConsumer;
import org.hibernate.Session;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.annotations.Formula;
import org.hibernate.annotations.PartitionKey;
import org.junit.jupiter.api.Test;

/** The state that a session has loaded gives a row's keys only while it matches the database. */
class LoadedStateTest extends FamilyFixture {
    @Entity(name = "Parent")
    static class Parent extends ParentOf<Child> {}

    @Entity(name = "Child")
    static class Child extends ChildOf<Parent> {}

    @Test
    void aNewChildMovesTwiceAfterARefresh() {
        moveNewChildTwice((session, child) -> session.refresh(child));
    }

    @Test
    void aNewChildMovesTwiceAfterTheSessionIsCleared() {
        moveNewChildTwice((session, child) -> session.clear());
    }

    private void moveNewChildTwice(BiConsumer<Session, Child> reload) {
        openWithParents(Parent.class, Child.class);
        try (Session session = factory.openSession()) {
            commit(session, () -> {
                Child child = first(new Child());
                child.parent = session.find(Parent.class, 1L);
                session.persist(child);
                session.flush();
                reload.accept(session, child);
                session.find(Child.class, 1L).parent = session.find(Parent.class, 2L);
            });
            assertReads(Parent.class, "[]", "[1]", "[]");
            commit(session, () -> session.find(Child.class, 1L).parent = session.find(Parent.class, 3L));
        }
        assertReads(Parent.class, "[]", "[]", "[1]");
    }

    @Test
    void anEditUndoesAnOutsideMoveThatWasEvictedByKey() {
        openWithChildren(Parent.class, Child.class);
        assertReads(Parent.class, "[1, 2]", "[]");
        factory.getCache().evictEntityData(Child.class, 1L); // the edit of a hit would be refused
        write(session -> {
            Child child = session.find(Child.class, 1L);
            sql("update Child set parent_id = 2 where id = 1");
            factory.getCache().evictEntityData(Child.class, 1L);
            factory.getCache().evictCollectionData(Parent.class.getName() + ".children", 1L);
            factory.getCache().evictCollectionData(Parent.class.getName() + ".children", 2L);
            assertReads(Parent.class, "[2]", "[1]");
            child.name = "z";
        });
        assertReads(Parent.class, "[1, 2]", "[]");
    }

    /** The rollback detaches the child, which keeps the parent that was never committed. */
    @Test
    void aMergeRepeatsABulkMoveThatWasRolledBack() {
        openWithChildren(Parent.class, Child.class);
        try (Session session = factory.openSession()) {
            session.beginTransaction();
            session.createMutationQuery("update Child set parent = :parent where id = 1")
                    .setParameter("parent", session.find(Parent.class, 2L))
                    .executeUpdate();
            Child child = session.find(Child.class, 1L);
            assertThat(child.parent).hasToString("[1]");
            session.getTransaction().rollback();
            assertReads(Parent.class, "[1, 2]", "[]");
            commit(session, () -> session.merge(child));
        }
        assertReads(Parent.class, "[2]", "[1]");
    }

    @Entity(name = "Parent")
    static class OwningParent extends Row {
        @OneToMany
        @JoinColumn(name = "parent_id")
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        List<OwnedChild> children;

        @Override
        public String toString() {
            return String.valueOf(children);
        }
    }

    @Entity(name = "Child")
    static class OwnedChild extends Row {}

    @Test
    void aCollectionTakesAChildWhoseBulkMoveWasRolledBack() {
        openWithParents(OwningParent.class, OwnedChild.class);
        sql("insert into Child(id, parent_id) values (1, 1)");
        assertReads(OwningParent.class, "[1]");
        try (Session session = factory.openSession()) {
            session.beginTransaction();
            session.createNativeMutationQuery("update Child set parent_id = 2").executeUpdate();
            assertThat(session.find(OwningParent.class, 2L)).hasToString("[1]");
            session.getTransaction().rollback();
            assertReads(OwningParent.class, "[1]", "[]", "[]");
            commit(
                    session,
                    () -> session.find(OwningParent.class, 3L).children.add(session.find(OwnedChild.class, 1L)));
        }
        assertReads(OwningParent.class, "[]", "[]", "[1]");
    }

    @Entity(name = "Parent")
    static class CodedParent extends Row {
        @Column(unique = true)
        String code;

        @Formula("(select count(*) from Child c where c.parent_code = code)")
        long total;

        @Override
        public String toString() {
            return String.valueOf(total);
        }
    }

    @Entity(name = "Child")
    static class CodedChild extends Row {
        @ManyToOne(fetch = FetchType.LAZY)
        @JoinColumn(
                name = "parent_code",
                referencedColumnName = "code",
                foreignKey = @ForeignKey(ConstraintMode.NO_CONSTRAINT))
        CodedParent parent;
    }

    @Test
    void anEditWritesTheRenamedUniqueKeyOfTheParent() {
        open(CodedParent.class, CodedChild.class);
        sql("insert into Parent(id, code) values (1, 'old'); insert into Child(id, parent_code) values (1, 'old')");
        try (Session session = factory.openSession()) {
            session.beginTransaction();
            CodedParent parent = session.find(CodedParent.class, 1L);
            CodedChild child = session.find(CodedChild.class, 1L);
            parent.code = "new";
            session.getTransaction().commit();
            assertReads(CodedParent.class, "0");
            commit(session, () -> child.name = "z");
        }
        assertReads(CodedParent.class, "1");
    }

    @Entity(name = "Parent")
    static class SortingParent extends Row {
        @OneToMany(mappedBy = "parent")
        @OrderBy("name")
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        List<FixedChild> children;
    }

    @Entity(name = "Child")
    static class FixedChild extends Row {
        @ManyToOne(fetch = FetchType.LAZY)
        @JoinColumn(updatable = false)
        SortingParent parent;

        /** Puts the parent into the condition of each update, which makes it certain. */
        @PartitionKey
        @Column(name = "parent_id", insertable = false, updatable = false)
        long parentId;

        String note;
    }

    /** Each lock that awaits a conflict check retains its entity, also if all share one check. */
    @Test
    void aLargeJobLocksTheCollectionInsteadOfRetainingAllChildren() {
        // With or without a cache, the graph-based flush of Hibernate 8 fails to bind a read-only partition key.
        settings.put("hibernate.flush.queue.type", "legacy");
        openWithParents(SortingParent.class, FixedChild.class);
        sql("insert into Child(id, parent_id) select x, 1 from system_range(1, 1100)");
        write(session ->
                assertThat(session.find(SortingParent.class, 1L).children).hasSize(1_100));
        String role = SortingParent.class.getName() + ".children";

        editChildren(10);
        assertThat(factory.getCache().containsCollection(role, 1L)).isTrue();
        editChildren(1_100);
        assertThat(factory.getCache().containsCollection(role, 1L)).isFalse();
    }

    private void editChildren(int count) {
        write(session -> session.createSelectionQuery("from Child where id <= " + count, FixedChild.class)
                .getResultList()
                .forEach(child -> child.note = "one of " + count));
    }
}
