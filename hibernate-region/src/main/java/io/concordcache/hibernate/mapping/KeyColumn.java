package io.concordcache.hibernate.mapping;

import java.sql.Types;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Function;
import org.hibernate.boot.model.naming.Identifier;
import org.hibernate.mapping.Column;
import org.hibernate.mapping.Value;
import org.hibernate.type.BasicType;
import org.hibernate.type.CustomType;
import org.jspecify.annotations.Nullable;

/** A column whose text converts to a part of a cache key. */
public record KeyColumn(Identifier name, Class<?> type) {
    private static final Map<Class<?>, Function<String, Object>> PARSERS = Map.of(
            Long.class,
            Long::valueOf,
            Integer.class,
            Integer::valueOf,
            Short.class,
            Short::valueOf,
            UUID.class,
            UUID::fromString,
            String.class,
            text -> text);

    /** Returns null for other types than integers, UUIDs and strings, and for a value that is converted on its way to the column. */
    static @Nullable KeyColumn of(Value value) {
        return value.getType() instanceof BasicType<?> basic
                        && !(basic instanceof CustomType)
                        && basic.getValueConverter() == null
                        && PARSERS.containsKey(basic.getReturnedClass())
                        && value.getSelectables().size() == 1
                        && value.getSelectables().get(0) instanceof Column column
                        && column.getCustomRead() == null
                ? new KeyColumn(new Identifier(column.getName(), column.isQuoted()), basic.getReturnedClass())
                : null;
    }

    /**
     * Converts a value of this column.
     *
     * @throws IllegalArgumentException if the text has another form, or the column's type may equate different strings
     */
    public Object parse(String text, ColumnType actual) {
        if (type == String.class && (actual.code() != Types.VARCHAR || actual.collation() == Collation.LOOSE)) {
            throw new IllegalArgumentException(name + " may ignore case or padding");
        }
        return Objects.requireNonNull(PARSERS.get(type)).apply(text);
    }
}
