package io.concordcache.hibernate.cost;

import jakarta.persistence.CascadeType;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.MappedSuperclass;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OrderBy;
import jakarta.persistence.Version;
import java.util.List;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.annotations.ColumnDefault;
import org.hibernate.annotations.Formula;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A statement writes other values than its entity holds when Hibernate 8 plans the flush. */
@Tag("each-version")
class WrittenStateTest extends FamilyFixture {
    @Entity(name = "Parent")
    static class OwningParent extends Counting {
        @OneToMany(cascade = CascadeType.ALL)
        @JoinColumn(name = "parent_id", nullable = false, updatable = false)
        List<OwnedChild> children;
    }

    @Entity(name = "Child")
    static class OwnedChild extends Row {}

    @Test
    void anInsertTakesItsJoinColumnFromTheCollection() {
        openWithParents(OwningParent.class, OwnedChild.class);
        assertReads(OwningParent.class, "0");
        write(session -> session.find(OwningParent.class, 1L).children.add(first(new OwnedChild())));
        assertReads(OwningParent.class, "1");
    }

    @MappedSuperclass
    static class VersionedChildOf<P> extends ChildOf<P> {
        @Version
        @ColumnDefault("0")
        long revision;
    }

    @Entity(name = "Parent")
    static class SortingParent extends Row {
        @OneToMany(mappedBy = "parent")
        @OrderBy("revision, id")
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        List<SortedChild> children;

        @Override
        public String toString() {
            return String.valueOf(children);
        }
    }

    @Entity(name = "Child")
    static class SortedChild extends VersionedChildOf<SortingParent> {}

    @Test
    void anEditIncrementsTheVersionThatSortsACollection() {
        openWithChildren(SortingParent.class, SortedChild.class);
        assertReads(SortingParent.class, "[1, 2]");
        write(session -> session.find(SortedChild.class, 1L).name = "z");
        assertReads(SortingParent.class, "[2, 1]");
    }

    @Entity(name = "Parent")
    static class TrackingParent extends Row {
        @Formula("(select max(c.revision) from Child c where c.parent_id = id)")
        Long latest;

        @Override
        public String toString() {
            return String.valueOf(latest);
        }
    }

    @Entity(name = "Child")
    static class TrackedChild extends VersionedChildOf<TrackingParent> {}

    @Test
    void anEditIncrementsTheVersionThatAFormulaReads() {
        openWithChildren(TrackingParent.class, TrackedChild.class);
        assertReads(TrackingParent.class, "0");
        write(session -> session.find(TrackedChild.class, 1L).name = "z");
        assertReads(TrackingParent.class, "1");
    }

    @Entity(name = "Parent")
    static class CountingParent extends Counting {}

    @Entity(name = "Child")
    static class FixedChild extends Row {
        @ManyToOne(fetch = FetchType.LAZY)
        @JoinColumn(updatable = false)
        CountingParent parent;
    }

    @Test
    void anInsertKeepsTheParentThatTheChildWasPersistedWith() {
        openWithParents(CountingParent.class, FixedChild.class);
        assertReads(CountingParent.class, "0", "0");
        write(session -> {
            FixedChild child = first(new FixedChild());
            child.parent = session.find(CountingParent.class, 1L);
            session.persist(child);
            child.parent = session.find(CountingParent.class, 2L);
        });
        assertReads(CountingParent.class, "1", "0");
    }
}
