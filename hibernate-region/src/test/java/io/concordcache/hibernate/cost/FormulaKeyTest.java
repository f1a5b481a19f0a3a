package io.concordcache.hibernate.cost;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.persistence.Column;
import jakarta.persistence.DiscriminatorColumn;
import jakarta.persistence.DiscriminatorValue;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.math.BigDecimal;
import org.hibernate.annotations.Formula;
import org.junit.jupiter.api.Test;

/** The database matches a row with a formula's owner although their keys differ in Java. */
class FormulaKeyTest extends FamilyFixture {
    @Entity(name = "Parent")
    static class Parent {
        @Id
        String id;

        @Formula("(select count(*) from Child c where c.code = id)")
        long total;

        @Override
        public String toString() {
            return String.valueOf(total);
        }
    }

    @Entity(name = "Child")
    static class PaddedChild extends Row {
        @Column(columnDefinition = "char(5)")
        String code;
    }

    @Test
    void theColumnIsPadded() {
        open(Parent.class, PaddedChild.class);
        sql("insert into Parent(id) values ('ab'); insert into Child(id, code) values (1, 'ab')");
        assertThat(read(Parent.class, "ab")).isEqualTo("1");
        write(session -> session.remove(session.find(PaddedChild.class, 1L)));
        assertThat(read(Parent.class, "ab")).isEqualTo("0");
    }

    @Entity(name = "Child")
    static class UpperCaseChild extends Row {
        @Column(columnDefinition = "varchar_ignorecase(5)")
        String code = "AB";
    }

    @Test
    void theColumnIgnoresCase() {
        open(Parent.class, UpperCaseChild.class);
        assertInsertIsCounted(new UpperCaseChild());
    }

    @DiscriminatorColumn(name = "code")
    @Entity(name = "Child")
    static class BaseChild extends Row {}

    @Entity(name = "SpecialChild")
    @DiscriminatorValue("ab")
    static class SpecialChild extends BaseChild {}

    @Test
    void theColumnIsADiscriminator() {
        open(Parent.class, BaseChild.class, SpecialChild.class);
        assertInsertIsCounted(new SpecialChild());
    }

    private void assertInsertIsCounted(Row child) {
        sql("insert into Parent(id) values ('ab')");
        assertThat(read(Parent.class, "ab")).isEqualTo("0");
        write(session -> session.persist(first(child)));
        assertThat(read(Parent.class, "ab")).isEqualTo("1");
    }

    @Entity(name = "Parent")
    static class PricedParent extends Row {
        BigDecimal price;

        @Formula("(select count(*) from Child c where c.price = price)")
        long total;

        @Override
        public String toString() {
            return String.valueOf(total);
        }
    }

    @Entity(name = "Child")
    static class RoundedChild extends Row {
        BigDecimal price = new BigDecimal("1.001");
    }

    @Test
    void theColumnRounds() {
        open(PricedParent.class, RoundedChild.class);
        sql("insert into Parent(id, price) values (1, 1)");
        assertReads(PricedParent.class, "0");
        write(session -> session.persist(first(new RoundedChild())));
        assertReads(PricedParent.class, "1");
    }
}
