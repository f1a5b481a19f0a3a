package io.concordcache.hibernate.query;

import jakarta.persistence.AttributeConverter;
import jakarta.persistence.Convert;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OrderBy;
import jakarta.persistence.Table;
import java.time.Duration;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.annotations.CacheLayout;
import org.hibernate.annotations.Filter;
import org.hibernate.annotations.FilterDef;
import org.hibernate.annotations.Immutable;
import org.hibernate.annotations.JdbcTypeCode;
import org.hibernate.annotations.ParamDef;
import org.hibernate.annotations.QueryCacheLayout;
import org.hibernate.type.SqlTypes;

/** The mapping of {@link QueryKeyTest}. */
final class KeyEntities {
    static final Class<?>[] ALL = {Author.class, Book.class, BookCode.class, Shelf.class};

    private KeyEntities() {}

    /** Resolves the number of the current user. */
    public static class Caller implements Supplier<Integer> {
        private static final ScopedValue<Integer> USER = ScopedValue.newInstance();

        static <T> T as(int user, Supplier<T> work) {
            return ScopedValue.where(USER, user).call(work::get);
        }

        @Override
        public Integer get() {
            return USER.orElse(0);
        }
    }

    /** Counts from the number of the current user. */
    public static class RelativePlace implements AttributeConverter<Integer, Integer> {
        @Override
        public Integer convertToDatabaseColumn(Integer place) {
            return place + new Caller().get();
        }

        @Override
        public Integer convertToEntityAttribute(Integer column) {
            return column - new Caller().get();
        }
    }

    @Entity(name = "Author")
    static class Author {
        @Id
        int id;

        @OneToMany(mappedBy = "author")
        @OrderBy("id")
        List<Book> books = new ArrayList<>();

        Author() {}

        Author(int id) {
            this.id = id;
        }

        @Override
        public String toString() {
            return id + " " + books.stream().map(book -> book.id).toList();
        }
    }

    @Entity(name = "Book")
    @FilterDef(name = "own", parameters = @ParamDef(name = "user", type = Integer.class, resolver = Caller.class))
    @FilterDef(name = "placed", parameters = @ParamDef(name = "place", type = RelativePlace.class))
    @Filter(name = "own", condition = "author_id = :user")
    @Filter(name = "placed", condition = "place = :place")
    static class Book {
        @Id
        int id;

        @ManyToOne(fetch = FetchType.LAZY)
        Author author;

        @ManyToOne(fetch = FetchType.LAZY)
        Shelf shelf;

        @Convert(converter = RelativePlace.class)
        Integer place;

        @JdbcTypeCode(SqlTypes.INTERVAL_SECOND)
        Duration loan;

        String code;
        LocalDateTime added;

        @JdbcTypeCode(SqlTypes.BLOB)
        byte[] cover;

        Book() {}

        Book(int id, Author author, Shelf shelf, LocalDateTime added) {
            this.id = id;
            this.author = author;
            this.shelf = shelf;
            this.added = added;
            place = id;
            loan = Duration.ofDays(id);
            code = "0" + id;
            cover = new byte[] {(byte) id};
        }
    }

    /** Reads a column of {@link Book} as another type. */
    @Entity(name = "BookCode")
    @Table(name = "Book")
    @Immutable
    static class BookCode {
        @Id
        int id;

        @JdbcTypeCode(SqlTypes.VARCHAR)
        Integer code;

        @Override
        public String toString() {
            return id + " " + code;
        }
    }

    @Entity(name = "Shelf")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    @QueryCacheLayout(layout = CacheLayout.SHALLOW)
    static class Shelf {
        @Id
        int id;

        Shelf() {}

        Shelf(int id) {
            this.id = id;
        }

        @Override
        public String toString() {
            return String.valueOf(id);
        }
    }
}
