package io.concordcache.hibernate.cost;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.concordcache.hibernate.Databases;
import io.concordcache.hibernate.compat.reflect.HibernateVersion;
import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.ManyToOne;
import java.util.function.Consumer;
import org.hibernate.Session;
import org.hibernate.annotations.OnDelete;
import org.hibernate.annotations.OnDeleteAction;
import org.hibernate.annotations.TenantId;
import org.hibernate.context.spi.CurrentTenantIdentifierResolver;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Neither subqueries nor the database's cascades are filtered by {@code @TenantId}. */
class CrossTenantWriteTest extends FamilyFixture {
    private String tenant = "a";

    @Entity(name = "Parent")
    static class Parent extends Counting {
        @TenantId
        String tenant;
    }

    @Entity(name = "Child")
    static class CountedChild extends Row {
        @TenantId
        String tenant;

        @Column(name = "parent_id")
        long parent = 1;
    }

    @Entity(name = "Child")
    static class CascadedChild extends Row {
        @TenantId
        String tenant;

        @ManyToOne(fetch = FetchType.LAZY)
        @OnDelete(action = OnDeleteAction.CASCADE)
        Parent parent;
    }

    @Entity(name = "Parent")
    static class Cart extends ParentOf<Line> {
        @TenantId
        String tenant;
    }

    @Entity(name = "Child")
    static class Line extends ChildOf<Cart> {}

    @BeforeEach
    void resolveTenants() {
        settings.put("hibernate.tenant_identifier_resolver", new CurrentTenantIdentifierResolver<String>() {
            @Override
            public String resolveCurrentTenantIdentifier() {
                return tenant;
            }

            @Override
            public boolean validateExistingCurrentSessions() {
                return false;
            }
        });
    }

    @Test
    void aFormulaCountsTheRowOfAnotherTenant() {
        open(Parent.class, CountedChild.class);
        sql("insert into Parent(id, tenant) values (1, 'a')");
        assertReads(Parent.class, "0");
        writeAsOtherTenant(session -> session.persist(first(new CountedChild())));
        assertReads(Parent.class, "1");
    }

    @Test
    void aCascadeDeletesTheRowOfAnotherTenant() {
        assumeCrossTenantReferences();
        open(Parent.class, CascadedChild.class);
        sql("insert into Parent(id, tenant) values (1, 'b')");
        sql("insert into Child(id, parent_id, tenant) values (1, 1, 'a')");
        assertReads(CascadedChild.class, "1");
        writeAsOtherTenant(session -> session.remove(session.find(Parent.class, 1L)));
        assertThat(read(CascadedChild.class, 1L)).isNull();
    }

    @Test
    void aChildWithoutATenantInvalidatesOnlyItsParents() {
        assumeCrossTenantReferences();
        open(Cart.class, Line.class);
        sql("insert into Parent(id, tenant) values (1, 'a'), (2, 'a'), (3, 'b')");
        assertReads(Cart.class, "[]", "[]");

        writeAsOtherTenant(session -> {
            Line line = first(new Line());
            line.parent = session.find(Cart.class, 3L);
            session.persist(line);
        });
        assertThat(Databases.selects(factory, () -> assertReads(Cart.class, "[]", "[]")))
                .isZero();

        writeAsOtherTenant(session -> session.find(Line.class, 1L).parent = session.getReference(Cart.class, 1L));
        assertReads(Cart.class, "[1]", "[]");
        writeAsOtherTenant(session -> session.remove(session.getReference(Line.class, 1L)));
        assertReads(Cart.class, "[]", "[]");
        assertThat(clearCauses()).isEmpty();
    }

    @Test
    void aDeleteNoticesThatAnotherTenantHasMovedTheChild() {
        assumeCrossTenantReferences();
        open(Cart.class, Line.class);
        sql("insert into Parent(id, tenant) values (1, 'a'), (2, 'b')");
        sql("insert into Child(id, parent_id) values (1, 2)");

        writeAsOtherTenant(session -> {
            Line line = session.find(Line.class, 1L);
            tenant = "a";
            write(other -> other.find(Line.class, 1L).parent = other.getReference(Cart.class, 1L));
            assertReads(Cart.class, "[1]");
            session.remove(line);
        });

        assertReads(Cart.class, "[]");
    }

    private static void assumeCrossTenantReferences() {
        assumeFalse(
                HibernateVersion.isAtLeast(8, 0),
                "a reference to a tenant's entity depends on the target's row, so its owner is not cached");
    }

    private void writeAsOtherTenant(Consumer<Session> work) {
        tenant = "b";
        write(work);
        tenant = "a";
    }
}
