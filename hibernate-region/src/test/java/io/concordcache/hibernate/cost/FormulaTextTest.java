package io.concordcache.hibernate.cost;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.persistence.Entity;
import org.hibernate.annotations.Formula;
import org.hibernate.annotations.Subselect;
import org.junit.jupiter.api.Test;

/** A formula depends on what it reads, however its text is spelled. */
class FormulaTextTest extends FamilyFixture {
    @Entity(name = "Child")
    static class Child extends Row {
        String code = "a";
    }

    @Entity(name = "Parent")
    static class QuotingParent extends Row {
        @Formula("(select count(nullif('a', '\"')) from Child c where c.code <> '\"')")
        long total;

        @Override
        public String toString() {
            return String.valueOf(total);
        }
    }

    @Test
    void doubleQuotesInLiteralsHideNoTable() {
        open(QuotingParent.class, Child.class);
        sql("insert into Parent(id) values (1)");
        assertReads(QuotingParent.class, "0");
        write(session -> session.persist(first(new Child())));
        assertReads(QuotingParent.class, "1");
    }

    @Entity(name = "Parent")
    static class DistinctParent extends Row {
        @Formula("(select count(*) from (select distinct * from Child) c)")
        long total;

        @Override
        public String toString() {
            return String.valueOf(total);
        }
    }

    @Test
    void aStarAfterDistinctReadsAllColumns() {
        open(DistinctParent.class, Child.class);
        sql("alter table Child drop primary key; insert into Parent(id) values (1)");
        sql("insert into Child(id, code) values (1, 'a'), (1, 'b')");
        assertReads(DistinctParent.class, "2");
        bulk("update Child set code = 'a'");
        assertReads(DistinctParent.class, "1");
    }

    /** With an escape character of its own, the name cannot be read. */
    @Entity(name = "Parent")
    @Subselect("select 1 as id, 'a' as name, count(*) as total from U&\"!0043HILD\" uescape '!'")
    static class UnreadableParent extends Row {
        long total;

        @Override
        public String toString() {
            return String.valueOf(total);
        }
    }

    /** It gets no hits, because its select might write anything. */
    @Test
    void unreadableTextIsNeverStale() {
        open(UnreadableParent.class, Child.class);
        write(session -> assertThat(session.find(UnreadableParent.class, 1L)).hasToString("0"));
        write(session -> session.persist(first(new Child())));
        write(session -> assertThat(session.find(UnreadableParent.class, 1L)).hasToString("1"));
    }
}
