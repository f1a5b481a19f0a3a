package io.concordcache.hibernate.cost;

import static org.awaitility.Awaitility.await;

import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OrderBy;
import java.time.LocalDateTime;
import java.util.List;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.annotations.SQLDelete;
import org.hibernate.annotations.SQLInsert;
import org.hibernate.annotations.SQLRestriction;
import org.hibernate.annotations.SQLUpdate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A statement changes more, or something else, than its parameters show. */
class HiddenChangeTest extends FamilyFixture {
    @Entity(name = "Parent")
    static class SortingParent extends Row {
        @OneToMany(mappedBy = "parent")
        @OrderBy("edited, id")
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        List<StampedChild> children;

        @Override
        public String toString() {
            return String.valueOf(children);
        }
    }

    @Entity(name = "Child")
    static class StampedChild extends ChildOf<SortingParent> {
        @Column(
                insertable = false,
                updatable = false,
                columnDefinition = "timestamp default '2000-01-01 00:00:00' on update current_timestamp")
        LocalDateTime edited;
    }

    enum Edit {
        ENTITY,
        BULK
    }

    @ParameterizedTest
    @EnumSource
    void theDatabaseUpdatesTheSortColumn(Edit edit) {
        openWithChildren(SortingParent.class, StampedChild.class);
        assertReads(SortingParent.class, "[1, 2]");
        renameFirst(StampedChild.class, edit);
        assertReads(SortingParent.class, "[2, 1]");
    }

    @Entity(name = "Parent")
    static class RestrictedParent extends Row {
        @OneToMany(mappedBy = "parent")
        @SQLRestriction("id in (select v.id from Shown v)")
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        List<ViewedChild> children;

        @Override
        public String toString() {
            return String.valueOf(children);
        }
    }

    @Entity(name = "Child")
    static class ViewedChild extends ChildOf<RestrictedParent> {}

    @ParameterizedTest
    @EnumSource
    void aRestrictionReadsTheEditedColumnThroughAView(Edit edit) {
        openWithChildren(RestrictedParent.class, ViewedChild.class);
        sql("create view Shown as select id from Child where name = 'a'");
        await().untilAsserted(() -> assertReads(RestrictedParent.class, "[1]")); // the view is found in the background
        renameFirst(ViewedChild.class, edit);
        assertReads(RestrictedParent.class, "[]");
    }

    private void renameFirst(Class<? extends Row> child, Edit edit) {
        switch (edit) {
            case ENTITY -> write(session -> session.find(child, 1L).name = "z");
            case BULK -> bulk("update Child set name = 'z' where id = 1");
        }
    }

    @Entity(name = "Parent")
    static class ArchivingParent extends ParentOf<ArchivedChild> {}

    @SQLDelete(sql = "update Child set parent_id = 3 where id = ?")
    @Entity(name = "Child")
    static class ArchivedChild extends ChildOf<ArchivingParent> {}

    @Test
    void aCustomDeleteMovesTheChild() {
        openWithChildren(ArchivingParent.class, ArchivedChild.class);
        assertReads(ArchivingParent.class, "[1, 2]", "[]", "[]");
        write(session -> session.remove(session.find(ArchivedChild.class, 1L)));
        assertReads(ArchivingParent.class, "[2]", "[]", "[1]");
    }

    @Entity(name = "Parent")
    static class AdoptingParent extends ParentOf<AdoptedChild> {}

    @SQLUpdate(sql = "update Child set name = ?, parent_id = coalesce(?, 3) where id = ?")
    @Entity(name = "Child")
    static class AdoptedChild extends ChildOf<AdoptingParent> {}

    @Test
    void aCustomUpdateChoosesTheParent() {
        openWithChildren(AdoptingParent.class, AdoptedChild.class);
        assertReads(AdoptingParent.class, "[1, 2]", "[]", "[]");
        write(session -> session.find(AdoptedChild.class, 1L).parent = null);
        assertReads(AdoptingParent.class, "[2]", "[]", "[1]");
    }

    @Entity(name = "Parent")
    static class CountingParent extends Counting {}

    @SQLInsert(sql = "insert into Child(name, parent_id, id) values (?, coalesce(?, 3), ?)")
    @Entity(name = "Child")
    static class DefaultedChild extends ChildOf<CountingParent> {}

    @Test
    void aCustomInsertChoosesTheParent() {
        openWithParents(CountingParent.class, DefaultedChild.class);
        assertReads(CountingParent.class, "0", "0", "0");
        write(session -> session.persist(first(new DefaultedChild())));
        assertReads(CountingParent.class, "0", "0", "1");
    }
}
