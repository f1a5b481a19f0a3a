package io.concordcache.hibernate.differential;

import java.lang.reflect.Field;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.hibernate.annotations.Immutable;

/** One call on a session. Each operation uses those arguments that it needs. */
record Step(Operation operation, Class<?> type, int id, Field field, int value) {
    static final int IDS = 3;
    static final int VALUES = 6;

    enum Operation {
        FIND,
        FIND_MULTIPLE,
        FIND_BY_NATURAL_ID,
        QUERY_ENTITIES,
        QUERY_ATTRIBUTE,
        QUERY_FETCH,
        QUERY_NATIVE,
        QUERY_NATIVE_ENTITIES,
        INSERT,
        UPDATE,
        MERGE,
        REFRESH,
        LOCK,
        DELETE,
        DELETE_REFERENCE,
        BULK_UPDATE,
        BULK_DELETE,
        NATIVE_UPDATE,
        NATIVE_DELETE;

        boolean isRead() {
            return compareTo(INSERT) < 0;
        }
    }

    private static final List<Operation> READS = weighted(Operation::isRead, Operation.FIND);
    private static final List<Operation> WRITES = weighted(each -> !each.isRead(), Operation.INSERT, Operation.UPDATE);

    private static List<Operation> weighted(Predicate<Operation> filter, Operation... frequent) {
        return Stream.of(Operation.values())
                .filter(filter)
                .flatMap(each -> Collections.nCopies(List.of(frequent).contains(each) ? 8 : 1, each).stream())
                .toList();
    }

    static Step random(Model model, double writeShare, Random random) {
        Class<?> type = pick(model.entities(), random);
        boolean writes = random.nextDouble() < writeShare && !type.isAnnotationPresent(Immutable.class);
        List<Field> fields = writes ? Attributes.writableFields(type) : Attributes.fields(type);
        return new Step(
                pick(writes ? WRITES : READS, random),
                type,
                random.nextInt(IDS),
                pick(fields, random),
                random.nextInt(VALUES));
    }

    private static <T> T pick(List<T> choices, Random random) {
        return choices.get(random.nextInt(choices.size()));
    }

    Object key() {
        return Attributes.id(type, id);
    }

    @Override
    public String toString() {
        return operation + " " + type.getSimpleName() + "#" + id + " " + field.getName() + ":" + value;
    }
}
