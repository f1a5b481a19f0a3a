package io.concordcache.hibernate.database;

import static org.hibernate.annotations.CacheConcurrencyStrategy.READ_WRITE;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.MappedSuperclass;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OrderBy;
import jakarta.persistence.Table;
import java.util.List;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.ColumnTransformer;
import org.hibernate.annotations.Filter;
import org.hibernate.annotations.FilterDef;
import org.hibernate.annotations.Formula;
import org.hibernate.annotations.Immutable;
import org.hibernate.annotations.NaturalId;
import org.hibernate.annotations.NaturalIdCache;
import org.hibernate.annotations.SQLRestriction;
import org.hibernate.annotations.Synchronize;

/** Entities whose SQL has further inputs than their tables, for {@link InputsContract}. */
final class InputEntities {
    private InputEntities() {}

    @MappedSuperclass
    static class Row {
        @Id
        long id;
    }

    /** A review stands for the permission to see a book. */
    @Entity(name = "permitted")
    @Table(name = "book")
    @FilterDef(name = "reviewed")
    @Filter(
            name = "reviewed",
            condition = "exists (select 1 from review r where r.book = {alias}.id)",
            deduceAliasInjectionPoints = false)
    static class Permitted extends Row {}

    @Entity(name = "review")
    static class Review extends Row {
        long book;
    }

    /** Nothing maps the table of its formula. */
    @Entity(name = "counted")
    @Table(name = "shelf")
    @Cache(usage = READ_WRITE)
    static class Counted extends Row {
        @Formula("(select count(*) from review z)")
        long reviews;
    }

    @Entity(name = "valued")
    @Table(name = "shelf")
    @Cache(usage = READ_WRITE)
    static class Valued extends Row {
        @Formula("worth(id)")
        long total;
    }

    /** Its view calls the same function. */
    @Entity(name = "appraised")
    @Immutable
    @Cache(usage = READ_WRITE)
    static class Appraised extends Row {
        long total;
    }

    @Entity(name = "incomplete")
    @Table(name = "priced")
    @Immutable
    @Synchronize("visitor")
    @Cache(usage = READ_WRITE)
    static class Incomplete extends Row {
        int price;
    }

    /** Is written through its view, and is not cached itself. */
    @Entity(name = "priced")
    static class Priced extends Row {
        int price;
    }

    /** Its view also reads the other rows of its table. */
    @Entity(name = "ranked")
    @Cache(usage = READ_WRITE)
    static class Ranked extends Row {
        int price;
    }

    @Entity(name = "doubled")
    @Table(name = "book")
    @Cache(usage = READ_WRITE)
    static class Doubled extends Row {
        @Formula("twice(price)")
        int price;
    }

    @Entity(name = "token")
    @Table(name = "book")
    @SQLRestriction("current_timestamp is not null")
    @Cache(usage = READ_WRITE)
    @NaturalIdCache
    static class Token extends Row {
        @NaturalId
        String title;
    }

    @Entity(name = "dated")
    @Table(name = "book")
    @Cache(usage = READ_WRITE)
    static class Dated extends Row {
        @Formula("extract(year from current_date) - price")
        int age;
    }

    @Entity(name = "aging")
    @Table(name = "shelf")
    @Cache(usage = READ_WRITE)
    static class Aging extends Row {
        @OneToMany
        @JoinColumn(name = "shelf")
        @OrderBy("age")
        @Cache(usage = READ_WRITE)
        List<Dated> books;
    }

    /** Its view reads the clock. */
    @Entity(name = "fresh")
    @Immutable
    @Cache(usage = READ_WRITE)
    static class Fresh extends Row {}

    /** This and the next two read a setting of the database session. */
    @Entity(name = "restricted")
    @Table(name = "book")
    @SQLRestriction("id = member_id()")
    @Cache(usage = READ_WRITE)
    static class Restricted extends Row {}

    @Entity(name = "decrypted")
    @Table(name = "book")
    @Cache(usage = READ_WRITE)
    static class Decrypted extends Row {
        @ColumnTransformer(read = "price * member_id()")
        int price;
    }

    @Entity(name = "own")
    @Immutable
    @Cache(usage = READ_WRITE)
    static class Own extends Row {}

    @Entity(name = "secretive")
    @Table(name = "shelf")
    @Cache(usage = READ_WRITE)
    static class Secretive extends Row {
        @Formula("secrets()")
        long total;
    }

    @Entity(name = "offer")
    @Cache(usage = READ_WRITE)
    static class Offer extends Row {}

    @Entity(name = "nickname")
    @Cache(usage = READ_WRITE)
    static class Nickname extends Row {
        int price;
    }
}
