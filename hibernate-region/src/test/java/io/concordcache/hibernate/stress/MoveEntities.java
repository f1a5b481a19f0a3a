package io.concordcache.hibernate.stress;

import static org.hibernate.annotations.CacheConcurrencyStrategy.READ_WRITE;

import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.MappedSuperclass;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OrderBy;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.hibernate.annotations.Cache;

/** An owner with two kinds of unversioned children, all in one region. */
final class MoveEntities {
    private static final String REGION = "moves";

    private MoveEntities() {}

    @Entity(name = "Depot")
    @Cache(usage = READ_WRITE, region = REGION)
    static class Depot {
        @Id
        long id;

        @OneToMany(mappedBy = "depot")
        @Cache(usage = READ_WRITE, region = REGION)
        Set<Crate> crates = new HashSet<>();

        @OneToMany
        @JoinColumn(name = "depot_id")
        @OrderBy("amount, id")
        @Cache(usage = READ_WRITE, region = REGION)
        List<Barrel> barrels = new ArrayList<>();
    }

    @MappedSuperclass
    abstract static class Child {
        @Id
        long id;

        int amount;

        @Override
        public String toString() {
            return id + "=" + amount;
        }
    }

    @Entity(name = "Crate")
    @Cache(usage = READ_WRITE, region = REGION)
    static class Crate extends Child {
        @ManyToOne(fetch = FetchType.LAZY)
        Depot depot;
    }

    @Entity(name = "Barrel")
    @Cache(usage = READ_WRITE, region = REGION)
    static class Barrel extends Child {}
}
