package io.concordcache.hibernate.reference;

import jakarta.persistence.CollectionTable;
import jakarta.persistence.ConstraintMode;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.Embedded;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.ForeignKey;
import jakarta.persistence.Id;
import jakarta.persistence.Inheritance;
import jakarta.persistence.InheritanceType;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.JoinTable;
import jakarta.persistence.ManyToMany;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.MappedSuperclass;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OneToOne;
import jakarta.persistence.PrimaryKeyJoinColumn;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.annotations.DynamicUpdate;
import org.hibernate.annotations.Fetch;
import org.hibernate.annotations.FetchMode;
import org.hibernate.annotations.NotFound;
import org.hibernate.annotations.NotFoundAction;

/** One entity for each way to refer to a {@link Target}, by an attribute named {@code link}. */
final class ReferenceEntities {
    static final List<Class<? extends Row>> REFERRERS = List.of(
            Eager.class,
            Dynamic.class,
            Unconstrained.class,
            Ignoring.class,
            Required.class,
            Lazy.class,
            Selected.class,
            Embedding.class,
            SharedKey.class,
            Concrete.class,
            Chain.class,
            Tree.class,
            Links.class,
            Billing.class,
            BareLines.class,
            Parent.class);

    /** Row 1 leads to target 1, row 2 to target 2, and row 3 to none. The trees' second root is node 5. */
    static final String[] ROWS = {
        "insert into Target(id) values (1), (2)",
        "insert into Eager(id, link_id) values (1, 1), (2, 2), (3, null)",
        "insert into Dynamic(id, link_id) values (1, 1), (2, 2), (3, null)",
        "insert into Unconstrained(id, link_id) values (1, 1), (2, 2), (3, null)",
        "insert into Ignoring(id, link_id) values (1, 1), (2, 2), (3, null)",
        "insert into Lazy(id, link_id) values (1, 1), (2, 2), (3, null)",
        "insert into Selected(id, link_id) values (1, 1), (2, 2), (3, null)",
        "insert into Embedding(id, target_id) values (1, 1), (2, 2), (3, null)",
        "insert into Concrete(id, link_id) values (1, 1), (2, 2), (3, null)",
        "insert into SharedKey(id) values (1), (2)",
        "insert into Parent(id) values (1), (2), (3)",
        "insert into Required(id, link_id, parent_id) values (1, 1, 1), (2, 2, 2)",
        "insert into Chain(id, link_id) values (1, 1), (2, 2)",
        "insert into Tree(id, link_id) values (3, null), (5, null)",
        "insert into Tree(id, link_id) values (1, 3), (4, 5)",
        "insert into Tree(id, link_id) values (2, 4)",
        "insert into Links(id) values (1), (2), (3)",
        "insert into Link(Links_id, link_id) values (1, 1), (2, 1), (2, 2)",
        "insert into Billing(id) values (1), (2), (3)",
        "insert into BillingLine(owner_id, amount, target_id) values (1, 1, 1), (2, 1, 1), (2, 2, 2)",
        "insert into BareLines(id) values (1), (2), (3)",
        "insert into BareLine(owner_id, target_id) values (1, 1), (2, 1), (2, 2)"
    };

    private ReferenceEntities() {}

    /** Follows the links of an entity, an embeddable or a collection. */
    static String print(Object value) {
        return switch (value) {
            case null -> "null";
            case Row row -> row.id() + ":" + row.name() + ">" + print(row.link());
            case Holder holder -> "(" + print(holder.target) + ")";
            case Line line -> line.amount + "(" + print(line.target) + ")";
            case Collection<?> all ->
                all.stream().map(ReferenceEntities::print).sorted().toList().toString();
            default -> throw new IllegalArgumentException(value.toString());
        };
    }

    @MappedSuperclass
    abstract static class Row {
        @Id
        long id;

        String name;

        long id() {
            return id;
        }

        String name() {
            return name;
        }

        abstract Object link();
    }

    @Entity(name = "Target")
    static class Target extends Row {
        @Override
        Object link() {
            return null;
        }
    }

    @Entity(name = "Eager")
    static class Eager extends Row {
        @ManyToOne
        Target link;

        @Override
        Object link() {
            return link;
        }
    }

    @Entity(name = "Dynamic")
    @DynamicUpdate
    static class Dynamic extends Row {
        @ManyToOne
        Target link;

        @Override
        Object link() {
            return link;
        }
    }

    @Entity(name = "Unconstrained")
    static class Unconstrained extends Row {
        @ManyToOne
        @JoinColumn(foreignKey = @ForeignKey(ConstraintMode.NO_CONSTRAINT))
        Target link;

        @Override
        Object link() {
            return link;
        }
    }

    @Entity(name = "Ignoring")
    static class Ignoring extends Row {
        @ManyToOne
        @NotFound(action = NotFoundAction.IGNORE)
        Target link;

        @Override
        Object link() {
            return link;
        }
    }

    @Entity(name = "Required")
    static class Required extends Row {
        @ManyToOne(optional = false)
        Target link;

        @ManyToOne(fetch = FetchType.LAZY)
        Parent parent;

        @Override
        Object link() {
            return link;
        }
    }

    @Entity(name = "Lazy")
    static class Lazy extends Row {
        @ManyToOne(fetch = FetchType.LAZY)
        Target link;

        @Override
        Object link() {
            return link;
        }
    }

    @Entity(name = "Selected")
    static class Selected extends Row {
        @ManyToOne
        @Fetch(FetchMode.SELECT)
        Target link;

        @Override
        Object link() {
            return link;
        }
    }

    @Embeddable
    static class Holder {
        @ManyToOne
        Target target;
    }

    @Entity(name = "Embedding")
    static class Embedding extends Row {
        @Embedded
        Holder link;

        @Override
        Object link() {
            return link;
        }
    }

    @Entity(name = "SharedKey")
    static class SharedKey extends Row {
        @OneToOne(optional = false)
        @PrimaryKeyJoinColumn
        Target link;

        @Override
        Object link() {
            return link;
        }
    }

    @Entity(name = "Base")
    @Inheritance(strategy = InheritanceType.TABLE_PER_CLASS)
    abstract static class Base extends Row {
        @ManyToOne
        Target link;

        @Override
        Object link() {
            return link;
        }
    }

    @Entity(name = "Concrete")
    static class Concrete extends Base {}

    /** Keeps its own foreign key. */
    @Entity(name = "Chain")
    static class Chain extends Row {
        @ManyToOne(optional = false)
        Required link;

        @Override
        Object link() {
            return link;
        }
    }

    @Entity(name = "Tree")
    static class Tree extends Row {
        @ManyToOne
        Tree link;

        @Override
        Object link() {
            return link;
        }
    }

    @Entity(name = "Links")
    static class Links extends Row {
        @ManyToMany
        @JoinTable(name = "Link")
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        Set<Target> link;

        @Override
        Object link() {
            return link;
        }
    }

    @Embeddable
    static class Line {
        int amount;

        @ManyToOne
        Target target;
    }

    @Entity(name = "Billing")
    static class Billing extends Row {
        @ElementCollection
        @CollectionTable(name = "BillingLine", joinColumns = @JoinColumn(name = "owner_id"))
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        List<Line> link;

        @Override
        Object link() {
            return link;
        }
    }

    @Entity(name = "BareLines")
    static class BareLines extends Row {
        @ElementCollection
        @CollectionTable(name = "BareLine", joinColumns = @JoinColumn(name = "owner_id"))
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        List<Holder> link;

        @Override
        Object link() {
            return link;
        }
    }

    @Entity(name = "Parent")
    static class Parent extends Row {
        @OneToMany(mappedBy = "parent")
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        Set<Required> link;

        @Override
        Object link() {
            return link;
        }
    }
}
