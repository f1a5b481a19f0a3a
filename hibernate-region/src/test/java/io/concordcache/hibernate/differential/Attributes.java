package io.concordcache.hibernate.differential;

import jakarta.persistence.Entity;
import jakarta.persistence.ManyToMany;
import jakarta.persistence.MapsId;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OneToOne;
import jakarta.persistence.OrderBy;
import jakarta.persistence.OrderColumn;
import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.math.BigDecimal;
import java.sql.Clob;
import java.sql.SQLException;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.OffsetTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Calendar;
import java.util.Collection;
import java.util.Comparator;
import java.util.Date;
import java.util.GregorianCalendar;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.sql.rowset.serial.SerialClob;
import org.hibernate.Hibernate;
import org.hibernate.annotations.Subselect;
import org.hibernate.annotations.View;

/** Creates, changes and prints any entity of a {@link Model} by reflection. */
final class Attributes {
    private static final Set<String> MANAGED = Set.of("id", "version", "tenant");
    private static final Map<Class<?>, List<Field>> FIELDS = new ConcurrentHashMap<>();

    private Attributes() {}

    static List<Field> fields(Class<?> type) {
        return FIELDS.computeIfAbsent(type, Attributes::findFields);
    }

    private static List<Field> findFields(Class<?> type) {
        return Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass)
                .flatMap(each -> Stream.of(each.getDeclaredFields()))
                .filter(field -> !field.isSynthetic())
                .sorted(Comparator.comparing(Field::getName))
                .toList();
    }

    static List<Field> writableFields(Class<?> type) {
        return fields(type).stream()
                .filter(field -> !MANAGED.contains(field.getName())
                        && !isInverse(field)
                        && !field.isAnnotationPresent(MapsId.class))
                .toList();
    }

    private static boolean isInverse(Field field) {
        return Stream.of(field.getAnnotations())
                .anyMatch(each -> (each instanceof OneToMany many
                                && !many.mappedBy().isEmpty())
                        || (each instanceof ManyToMany both && !both.mappedBy().isEmpty())
                        || (each instanceof OneToOne one && !one.mappedBy().isEmpty()));
    }

    static boolean isEntity(Class<?> type) {
        return type.isAnnotationPresent(Entity.class);
    }

    static boolean isPlural(Field field) {
        return field.getGenericType() instanceof ParameterizedType;
    }

    static boolean isWritable(Class<?> type) {
        return !type.isAnnotationPresent(Subselect.class) && !type.isAnnotationPresent(View.class);
    }

    static boolean isJoinable(Field field) {
        return isPlural(field) || isEntity(field.getType());
    }

    static boolean isBag(Field field) {
        return field.getType() == Collection.class
                || (field.getType() == List.class && !field.isAnnotationPresent(OrderColumn.class));
    }

    /** Returns the type of a singular attribute, of the elements of a collection, or of the values of a map. */
    static Class<?> target(Field field) {
        return field.getGenericType() instanceof ParameterizedType plural
                ? (Class<?>) plural.getActualTypeArguments()[plural.getActualTypeArguments().length - 1]
                : field.getType();
    }

    static Field amount(Class<?> type) {
        return fields(type).stream()
                .filter(field -> field.getName().equals("amount"))
                .findFirst()
                .orElseThrow();
    }

    /** Gives an entity another amount, unless it is null. Returns whether it did. */
    static boolean changeAmount(Object proxy) {
        Object entity = Hibernate.unproxy(proxy);
        if (entity == null) {
            return false;
        }
        try {
            Field amount = amount(entity.getClass());
            amount.setInt(entity, (amount.getInt(entity) + 1) % Step.VALUES);
            return true;
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    static Object id(Class<?> type, int number) {
        if (type == ConversionEntities.Meeting.class || type == ConversionEntities.Holiday.class) {
            ZonedDateTime time = ZonedDateTime.of(2024, 1, 1 + number, 12, 0, 0, 0, ZoneId.of("Pacific/Marquesas"));
            return type == ConversionEntities.Meeting.class ? time : GregorianCalendar.from(time);
        }
        if (type == SerializedEntities.Berth.class) {
            return SerializedEntities.BerthId.of(number);
        }
        if (type == InterleavingEntities.Verse.class) {
            return new InterleavingEntities.VerseId(number / 2, number % 2);
        }
        if (type == AttributeEntities.Seat.class || InterleavingEntities.CompositeRow.class.isAssignableFrom(type)) {
            return new AttributeEntities.SeatId(number / 2, number % 2);
        }
        return (long) number;
    }

    /** Returns a new entity with empty collections. The finder looks up the targets of its associations. */
    static Object create(Step step, BiFunction<Class<?>, Object, Object> finder) throws ReflectiveOperationException {
        Object entity = step.type().getDeclaredConstructor().newInstance();
        List<Field> writable = writableFields(step.type());
        for (Field field : fields(step.type())) {
            if (field.getName().equals("id")) {
                field.set(entity, step.key());
            } else if (field.isAnnotationPresent(MapsId.class)) {
                field.set(entity, value(field.getType(), step.id() / 2, finder));
            } else if (writable.contains(field) && !isPlural(field)) {
                change(entity, field, step.value(), finder);
            }
        }
        return entity;
    }

    /** Sets an attribute, or adds or removes one element of a collection. */
    @SuppressWarnings("unchecked")
    static void change(Object entity, Field field, int number, BiFunction<Class<?>, Object, Object> finder)
            throws ReflectiveOperationException {
        if (!(field.getGenericType() instanceof ParameterizedType plural)) {
            boolean isNull = number == 0
                    && !field.getType().isPrimitive()
                    && !field.getName().equals("code");
            field.set(entity, isNull ? null : value(field.getType(), number, finder));
            return;
        }
        Object element = value((Class<?>) plural.getActualTypeArguments()[0], number, finder);
        if (field.get(entity) instanceof Map<?, ?> map) {
            ((Map<Object, Object>) map).compute(element, (key, old) -> old == null ? number : null);
        } else if (element != null && field.get(entity) instanceof Collection<?> all && !all.remove(element)) {
            ((Collection<Object>) all).add(element);
        }
    }

    static Object value(Class<?> type, int number, BiFunction<Class<?>, Object, Object> finder) {
        return switch (type.getSimpleName()) {
            case "int", "Integer" -> number;
            case "Long" -> (long) number;
            case "boolean" -> number % 2 == 0;
            case "String" -> "v" + number;
            case "BigDecimal" -> BigDecimal.valueOf(12_345, number - 1);
            case "Instant" -> Instant.ofEpochSecond(1_700_000_000, number * 500L);
            case "Date" -> new Date(1_700_000_000_000L + number * 1000L);
            case "byte[]" -> new byte[] {(byte) number};
            case "DayOfWeek" -> DayOfWeek.of(number + 1);
            case "Double" -> number / 7.0;
            case "OffsetTime" -> OffsetTime.of(12, number, 0, number % 2 * 123_456_789, ZoneOffset.ofHours(number));
            case "Clob" -> clob("v" + number);
            case "Wrapping" -> number % 2 == 0 ? null : new ConversionEntities.Wrapping();
            case "Grade" -> new ConversionEntities.Grade(number);
            case "Details" -> SerializedEntities.Details.of(number);
            case "Address" -> new AttributeEntities.Address("v" + number, number);
            default -> finder.apply(type, id(type, number % Step.IDS));
        };
    }

    /** Changes the mutable values of a result in place, and returns it. */
    static Object edit(Object proxy) {
        Object value = Hibernate.unproxy(proxy);
        if (value instanceof Date date) {
            date.setTime(date.getTime() + 1000);
        } else if (value instanceof byte[] bytes) {
            bytes[0] = (byte) ((bytes[0] + 1) % Step.VALUES);
        } else if (value instanceof List<?> all) {
            all.forEach(Attributes::edit);
        } else if (value instanceof Object[] tuple) {
            edit(Arrays.asList(tuple));
        } else if (value != null && isEntity(value.getClass())) {
            writableFields(value.getClass()).stream()
                    .filter(field -> !isJoinable(field))
                    .forEach(field -> edit(read(field, value)));
        }
        return value;
    }

    /** Prints a value, and follows associations to the given depth. */
    static String print(Object proxy, int depth) {
        Object value = Hibernate.unproxy(proxy);
        if (value instanceof Clob clob) {
            return text(clob);
        }
        // Such an id has the time zone of the caller or of the database, depending on how the entity was loaded.
        if (value instanceof Calendar time) {
            return time.toInstant().toString();
        }
        if (value instanceof ZonedDateTime time) {
            return time.toInstant().toString();
        }
        if (value instanceof Date date) {
            return String.valueOf(date.getTime());
        }
        if (value instanceof byte[] bytes) {
            return Arrays.toString(bytes);
        }
        if (value instanceof Object[] tuple) {
            return print(Arrays.asList(tuple), depth);
        }
        if (value instanceof Map<?, ?> map) {
            return map.entrySet().stream()
                    .map(each -> each.getKey() + "=" + print(each.getValue(), depth))
                    .sorted()
                    .toList()
                    .toString();
        }
        if (value instanceof Collection<?> all) {
            Stream<String> elements = all.stream().map(each -> print(each, depth));
            return (all instanceof List || all instanceof SortedSet ? elements : elements.sorted())
                    .toList()
                    .toString();
        }
        if (value == null || !isEntity(value.getClass())) {
            return String.valueOf(value);
        }
        return fields(value.getClass()).stream()
                .filter(field -> depth > 0 || !isJoinable(field))
                .map(field -> field.getName() + "=" + print(read(field, value), depth - 1))
                .collect(Collectors.joining(" ", value.getClass().getSimpleName() + "(", ")"));
    }

    private static Object read(Field field, Object entity) {
        try {
            Object value = field.get(entity);
            // A bag has no order, although Hibernate implements it as a list.
            return isBag(field) && !field.isAnnotationPresent(OrderBy.class)
                    ? new ArrayDeque<>((Collection<?>) value)
                    : value;
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Clob clob(String text) {
        try {
            return new SerialClob(text.toCharArray());
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private static String text(Clob clob) {
        try {
            return clob.getSubString(1, (int) clob.length());
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }
}
