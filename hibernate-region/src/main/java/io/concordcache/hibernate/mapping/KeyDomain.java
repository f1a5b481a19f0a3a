package io.concordcache.hibernate.mapping;

import java.sql.Types;
import java.util.Locale;
import java.util.Set;
import java.util.UUID;
import org.hibernate.type.SqlTypes;
import org.jspecify.annotations.Nullable;

/**
 * Gives the values of a key column tokens, so that two values have the same token if the database may find them equal. A value has none if the database may
 * store another in its place, or if its equals are unknown. Immutable.
 */
public final class KeyDomain {
    private static final Set<Class<?>> INTEGERS = Set.of(Long.class, Integer.class, Short.class, Byte.class);
    private static final Set<Integer> ORDINALS = Set.of(Types.TINYINT, Types.SMALLINT, Types.INTEGER, Types.BIGINT);
    private static final Set<Integer> NAMES = Set.of(Types.VARCHAR, Types.NVARCHAR, SqlTypes.ENUM, SqlTypes.NAMED_ENUM);
    private static final Set<Integer> TEXTS =
            Set.of(Types.VARCHAR, Types.NVARCHAR, Types.CHAR, Types.NCHAR, Types.OTHER);
    private static final int MEDIUM_DIGITS = 8;
    private static final int MAX_MEDIUM = (1 << 23) - 1;
    private static final int LONG_DIGITS = 18;

    private enum Kind {
        INTEGER,
        UUID,
        TEXT,
        /** The text of an enum column, which takes digits for an index, and may reorder a list. */
        LABEL
    }

    private final Kind kind;
    private final Class<?> mapped;
    private final ColumnType column;
    private final boolean keepsNull;

    private KeyDomain(Kind kind, Class<?> mapped, ColumnType column, boolean hasDefault) {
        this.kind = kind;
        this.mapped = mapped;
        this.column = column;
        keepsNull = !hasDefault && !column.traits().contains(ColumnType.Trait.REPLACES_NULL);
    }

    /** Returns null if the column cannot be a key. */
    public static @Nullable KeyDomain of(
            MappedTable.@Nullable TypedColumn typed, @Nullable ColumnType column, boolean hasDefault) {
        if (typed == null || column == null) {
            return null;
        }
        Class<?> mapped = typed.type().getJdbcJavaType().getJavaTypeClass();
        Kind kind = kindOf(mapped, typed.type().getJdbcType().getDefaultSqlTypeCode(), column);
        return kind == null ? null : new KeyDomain(kind, mapped, column, hasDefault);
    }

    /** @param bound the SQL type with which Hibernate binds the values */
    private static @Nullable Kind kindOf(Class<?> mapped, int bound, ColumnType column) {
        if (mapped == UUID.class) {
            return Kind.UUID;
        }
        if (ORDINALS.contains(bound) && (mapped.isEnum() || INTEGERS.contains(mapped))) {
            return maxOf(column) > 0 ? Kind.INTEGER : null;
        }
        boolean isText = mapped.isEnum() ? NAMES.contains(bound) : mapped == String.class && TEXTS.contains(bound);
        if (!isText || !TEXTS.contains(column.code()) || !column.tellsAsciiApart()) {
            return null;
        }
        if (column.code() == Types.OTHER
                && column.collation() == null) { // an enum column of H2, or a type of unknown equality
            return mapped.isEnum() ? Kind.LABEL : null;
        }
        return column.traits().contains(ColumnType.Trait.REFORMATS) ? Kind.LABEL : Kind.TEXT;
    }

    /** Returns the greatest integer that the column certainly keeps, or zero. MySQL may store its limit in place of a greater one. */
    private static long maxOf(ColumnType column) {
        return switch (column.code()) {
            case Types.TINYINT -> Byte.MAX_VALUE;
            case Types.SMALLINT -> Short.MAX_VALUE;
            case Types.INTEGER -> column.size() > 0 && column.size() <= MEDIUM_DIGITS ? MAX_MEDIUM : Integer.MAX_VALUE;
            case Types.BIGINT -> Long.MAX_VALUE;
            case Types.NUMERIC, Types.DECIMAL -> {
                if (column.scale() != 0 || column.traits().contains(ColumnType.Trait.REFORMATS)) {
                    yield 0;
                }
                yield column.size() > 0 && column.size() <= LONG_DIGITS
                        ? Math.powExact(10L, column.size()) - 1
                        : Long.MAX_VALUE;
            }
            default -> 0;
        };
    }

    /** Returns whether a null that is written stays one, and so equals nothing. */
    public boolean keepsNull() {
        return keepsNull;
    }

    /** Names the rules of the tokens. Nodes agree on the token of a value if they agree on this. */
    public String name() {
        return kind.name();
    }

    /**
     * Returns the token of a value, or null if it has none.
     *
     * @param value a literal, a parameter of JDBC, or what Hibernate binds
     */
    @SuppressWarnings("EnumOrdinal") // what the column stores
    public @Nullable String token(Object value) {
        Object plain = value;
        if (value instanceof Enum<?> constant && constant.getDeclaringClass() == mapped) {
            plain = kind == Kind.INTEGER ? Integer.valueOf(constant.ordinal()) : constant.name();
        }
        return switch (kind) {
            case INTEGER ->
                KeyValues.convert(plain, Long.class, column) instanceof Long number && keeps(number)
                        ? number.toString()
                        : null;
            case UUID -> KeyValues.convert(plain, UUID.class, column) instanceof UUID id ? id.toString() : null;
            case TEXT, LABEL ->
                plain instanceof String text && keeps(text)
                        ? text.stripTrailing().toLowerCase(Locale.ROOT)
                        : null;
        };
    }

    /** The column may be unsigned. */
    private boolean keeps(long number) {
        return number >= (column.traits().contains(ColumnType.Trait.REPLACES_ZERO) ? 1 : 0) && number <= maxOf(column);
    }

    /** A collation or a change of case may equate any other character with one of ASCII. Some databases take empty text for null. */
    private boolean keeps(String text) {
        if (text.isEmpty() || (column.size() > 0 && text.length() > column.size())) {
            return false;
        }
        for (int i = 0; i < text.length(); i++) {
            char next = text.charAt(i);
            boolean isOfLabel = Character.isLetter(next) || next == '_' || (i > 0 && Character.isDigit(next));
            if (next < ' ' || next > '~' || (kind == Kind.LABEL && !isOfLabel)) {
                return false;
            }
        }
        return true;
    }
}
