package io.concordcache.hibernate.cost;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.Databases;
import io.concordcache.hibernate.LockCanary;
import io.concordcache.hibernate.Stateless;
import io.concordcache.raft.store.RoleClears;
import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import java.util.ArrayList;
import java.util.List;
import org.hibernate.SessionEventListener;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.annotations.OnDelete;
import org.hibernate.annotations.OnDeleteAction;
import org.hibernate.resource.jdbc.spi.StatementInspector;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A cascading foreign key reaches rows that the writer has not seen. */
class CascadeRaceTest extends FamilyFixture {
    @Entity(name = "Parent")
    static class Parent extends Row {}

    @Entity(name = "Child")
    static class Child extends Row {
        @Column(name = "parent_id")
        long parentId = 1;

        @ManyToOne(fetch = FetchType.LAZY)
        @OnDelete(action = OnDeleteAction.CASCADE)
        @JoinColumn(name = "parent_id", insertable = false, updatable = false)
        Parent parent;
    }

    @Entity(name = "Child")
    static class IdentityChild {
        @Id
        @GeneratedValue(strategy = GenerationType.IDENTITY)
        Long id;

        @ManyToOne(fetch = FetchType.LAZY)
        @OnDelete(action = OnDeleteAction.CASCADE)
        Parent parent;

        @Override
        public String toString() {
            return String.valueOf(id);
        }
    }

    @Entity(name = "Grandchild")
    static class Grandchild extends Row {
        @ManyToOne(fetch = FetchType.LAZY)
        @OnDelete(action = OnDeleteAction.CASCADE)
        Child child;
    }

    @Test
    void aDeleteReachesAConcurrentIdentityInsert() {
        deleteParentOvertakenBy(
                IdentityChild.class,
                () -> write(session -> {
                    IdentityChild child = new IdentityChild();
                    child.parent = session.find(Parent.class, 1L);
                    session.persist(child);
                }));
    }

    @Test
    void aDeleteReachesAConcurrentNonstrictInsert() {
        settings.put("hibernate.cache.default_cache_concurrency_strategy", "nonstrict-read-write");
        deleteParentOvertakenBy(Child.class, () -> write(session -> session.persist(first(new Child()))));
    }

    @Test
    void aDeleteReachesAConcurrentStatelessInsert() {
        deleteParentOvertakenBy(
                Child.class,
                () -> factory.inStatelessTransaction(session -> Stateless.insert(session, first(new Child()))));
    }

    /** Inserts and caches a child between Concord's select of the children and the delete. */
    private void deleteParentOvertakenBy(Class<?> child, Runnable insert) {
        List<String> cached = new ArrayList<>();
        Runnable overtake = () -> {
            insert.run();
            cached.add(read(child, 1L));
        };
        // Before version 8, Hibernate prepares the delete before that select.
        boolean preparesLate = org.hibernate.Version.getVersionString().startsWith("8");
        settings.put("hibernate.session_factory.statement_inspector", (StatementInspector) sql -> {
            if (preparesLate && sql.startsWith("delete")) {
                overtake.run();
            }
            return sql;
        });
        openWithParents(Parent.class, child);
        write(session -> {
            session.remove(session.find(Parent.class, 1L));
            session.addEventListeners(new SessionEventListener() {
                @Override
                public void jdbcExecuteStatementStart() {
                    if (!preparesLate) {
                        overtake.run();
                    }
                }
            });
        });
        assertThat(cached).containsExactly("1");
        assertThat(read(child, 1L)).isNull();
    }

    @Test
    @Tag("each-version")
    void aDeleteReachesRowsThatABatchOfTheSameFlushMoves() {
        settings.put("hibernate.jdbc.batch_size", "20");
        openWithChildren(Parent.class, Child.class, Grandchild.class);
        sql("insert into Grandchild(id, child_id) values (1, 1), (2, 2)");
        assertReads(Child.class, "1", "2");
        assertReads(Grandchild.class, "1", "2");
        write(session -> {
            session.find(Child.class, 1L).parentId = 2;
            session.remove(session.find(Parent.class, 2L));
        });
        assertReads(Grandchild.class, null, "2");
        assertReads(Child.class, null, "2");
    }

    /** Has a snapshot of its row, because another role reads the table. */
    @Entity(name = "Parent")
    static class CodedParent extends Row {
        String code;

        @OneToMany
        @JoinColumn(name = "head_id")
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        List<CodedParent> branches;
    }

    @Entity(name = "Child")
    static class CodedChild extends Row {
        String code;

        @Override
        public String toString() {
            return code;
        }
    }

    @Test
    void anEditThatKeepsTheReferencedColumnClearsNothing() {
        openWithUpdateCascade();
        write(session -> session.find(CodedParent.class, 1L).name = "z");
        assertThat(Databases.selects(factory, () -> assertReads(CodedChild.class, "old", "other")))
                .isZero();
        assertThat(RoleClears.of(store).counts()).isEmpty();
    }

    @Test
    void thatEditClearsNothingWithoutASnapshotEither() {
        openWithUpdateCascade();
        write(session -> session.createNativeQuery("select * from Parent where id = 1", CodedParent.class)
                .getSingleResult()
                .name = "z");

        assertThat(Databases.selects(factory, () -> assertReads(CodedChild.class, "old", "other")))
                .isZero();
    }

    @Test
    void anEditUndoesAConcurrentChangeOfTheReferencedColumn() {
        undoConcurrentChangeOfCode();
        assertReads(CodedChild.class, "old", "other");
    }

    @Test
    void withoutChecksTheUndoneChangeStaysCached() {
        settings.put("hibernate.cache.concord.store", LockCanary.NO_CHECKS.on(store));
        undoConcurrentChangeOfCode();
        assertReads(CodedChild.class, "new", "other");
        factory.getCache().evictEntityData(CodedChild.class);
        assertReads(CodedChild.class, "old", "other");
    }

    private void undoConcurrentChangeOfCode() {
        openWithUpdateCascade();
        write(session -> {
            CodedParent parent = session.find(CodedParent.class, 1L);
            write(other -> other.find(CodedParent.class, 1L).code = "new");
            assertReads(CodedChild.class, "new", "other");
            parent.name = "z";
        });
    }

    private void openWithUpdateCascade() {
        sql("""
                create table Parent(id bigint primary key, name varchar(9), code varchar(9) unique, head_id bigint);
                create table Child(id bigint primary key, name varchar(9),
                    code varchar(9) references Parent(code) on update cascade);
                insert into Parent(id, code) values (1, 'old'), (2, 'other');
                insert into Child(id, code) values (1, 'old'), (2, 'other')
                """);
        settings.put("hibernate.hbm2ddl.auto", "none");
        open(CodedParent.class, CodedChild.class);
        assertReads(CodedChild.class, "old", "other");
    }
}
