package io.concordcache.hibernate.differential;

import static org.hibernate.annotations.CacheConcurrencyStrategy.READ_ONLY;
import static org.hibernate.annotations.CacheConcurrencyStrategy.READ_WRITE;

import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Supplier;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.Filter;
import org.hibernate.annotations.FilterDef;
import org.hibernate.annotations.Immutable;
import org.hibernate.annotations.ParamDef;
import org.hibernate.annotations.View;

/** Entities whose rows depend on more than the mapping shows. {@link DatabaseObjects} has their views and triggers. */
final class ComputedEntities {
    /** The only filter whose argument a session does not set. */
    static final String RESOLVED_FILTER = "notCurrent";

    private ComputedEntities() {}

    /** Resolves the filter bound of the running {@link Script}. */
    public static class CurrentBound implements Supplier<Integer> {
        static final ThreadLocal<Integer> VALUE = new ThreadLocal<>();

        @Override
        public Integer get() {
            return VALUE.get();
        }
    }

    @Entity(name = "Desk")
    @Cache(usage = READ_WRITE)
    @FilterDef(
            name = RESOLVED_FILTER,
            parameters = @ParamDef(name = "current", type = Integer.class, resolver = CurrentBound.class),
            defaultCondition = "amount <> :current")
    static class Desk extends Row {
        @OneToMany(mappedBy = "desk")
        @Filter(name = RESOLVED_FILTER)
        @Cache(usage = READ_WRITE)
        Set<Memo> memos = new HashSet<>();
    }

    @Entity(name = "Memo")
    @Cache(usage = READ_WRITE)
    @Filter(name = RESOLVED_FILTER)
    static class Memo extends Row {
        @ManyToOne(fetch = FetchType.LAZY)
        Desk desk;
    }

    @Entity(name = "Dossier")
    @Cache(usage = READ_WRITE)
    @FilterDef(name = "permitted", parameters = @ParamDef(name = "bound", type = Integer.class))
    @Filter(
            name = "permitted",
            condition = "{alias}.id in (select p.id from Permit p where p.amount <> :bound)",
            deduceAliasInjectionPoints = false)
    static class Dossier extends Row {}

    @Entity(name = "Permit")
    @Cache(usage = READ_WRITE)
    static class Permit extends Row {}

    @Entity(name = "Stock")
    @Cache(usage = READ_WRITE)
    static class Stock extends Row {}

    @Entity(name = "Booking")
    static class Booking extends Row {}

    @Entity(name = "Supply")
    @Immutable
    @Cache(usage = READ_ONLY)
    @View(
            query =
                    "select s.id, s.amount + coalesce(b.amount, 0) as amount from Stock s left join Booking b on b.id = s.id")
    static class Supply extends Row {}

    @Entity(name = "Deposit")
    @Cache(usage = READ_WRITE)
    static class Deposit extends Row {}

    @Entity(name = "Total")
    @Cache(usage = READ_WRITE)
    static class Total extends Row {
        int balance;
    }

    /** Only a trigger of {@link Total} relates it to {@link Deposit}. */
    @Entity(name = "Tally")
    @Cache(usage = READ_WRITE)
    static class Tally extends Row {}

    @Entity(name = "Sheet")
    @Cache(usage = READ_WRITE)
    static class Sheet extends Row {
        int revision;
    }
}
