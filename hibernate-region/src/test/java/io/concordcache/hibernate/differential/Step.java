package io.concordcache.hibernate.differential;

import java.lang.reflect.Field;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** One call on a session. Each operation uses those arguments that it needs; {@code fetch} and {@code query} are null except for their operations. */
record Step(
        Operation operation, Class<?> type, int id, Field field, int value, FetchQuery fetch, GeneratedQuery query) {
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
        QUERY_SHAPE,
        CALL_PROCEDURE,
        FIND_WITH_GRAPH,
        FIND_WITH_CACHE_MODE,
        FIND_UNORDERED,
        FIND_IN_HISTORY,
        QUERY_IN_HISTORY,
        /** Only {@link QueryRounds} draws it. */
        QUERY_GENERATED,
        /** Never drawn at random, because it would hide stale entries. */
        EVICT_ALL,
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
        NATIVE_DELETE,
        WRITING_SELECT,
        CHANGE_READ_ONLY,
        CHANGE_AND_FIND_MULTIPLE,
        UPDATE_WITH_CACHE_MODE,
        UPDATE_QUERIED,
        DELETE_QUERIED,
        /** Only {@link Rollbacks} draws this one and those that follow. */
        EDIT_RESULTS,
        TRUNCATE,
        COMMIT_BY_JDBC;

        /** Returns whether {@link Probes} tries this operation in each round. */
        boolean isSpecial() {
            return compareTo(isRead() ? QUERY_SHAPE : WRITING_SELECT) >= 0;
        }

        boolean appliesTo(Model model) {
            if (this == FIND_MULTIPLE || this == FIND_UNORDERED || this == CHANGE_AND_FIND_MULTIPLE) {
                return model
                        != Model.TIME_IDS; // without a cache, Hibernate misses the rows whose id it reads in another
                // time zone
            }
            return this == FIND_IN_HISTORY || this == QUERY_IN_HISTORY
                    ? model.hasHistory()
                    : this != QUERY_GENERATED && this != EVICT_ALL && compareTo(EDIT_RESULTS) < 0;
        }

        boolean isRead() {
            return compareTo(INSERT) < 0;
        }
    }

    Step(Operation operation, Class<?> type, int id, Field field, int value) {
        this(operation, type, id, field, value, null);
    }

    Step(Operation operation, Class<?> type, int id, Field field, int value, FetchQuery fetch) {
        this(operation, type, id, field, value, fetch, null);
    }

    private static final List<Operation> READS = weighted(Operation::isRead, Operation.FIND);
    private static final List<Operation> WRITES = weighted(each -> !each.isRead(), Operation.INSERT, Operation.UPDATE);

    private static List<Operation> weighted(Predicate<Operation> filter, Operation... frequent) {
        return Stream.of(Operation.values())
                .filter(filter)
                .flatMap(each ->
                        Collections.nCopies(List.of(frequent).contains(each) ? 16 : each.isSpecial() ? 1 : 2, each)
                                .stream())
                .toList();
    }

    static Step random(Model model, double writeShare, Random random) {
        List<Operation> operations = random.nextDouble() < writeShare ? WRITES : READS;
        return random(
                model,
                pick(operations.stream().filter(each -> each.appliesTo(model)).toList(), random),
                random);
    }

    static Step random(Model model, Operation operation, Random random) {
        Class<?> type = pick(
                model.entities().stream()
                        .filter(each -> operation.isRead() || Attributes.isWritable(each))
                        .toList(),
                random);
        List<Field> fields = operation.isRead() ? Attributes.fields(type) : Attributes.writableFields(type);
        boolean fetches = operation == Operation.QUERY_SHAPE || operation == Operation.QUERY_IN_HISTORY;
        if (fetches && fields.stream().anyMatch(Attributes::isJoinable)) {
            fields = fields.stream().filter(Attributes::isJoinable).toList();
        }
        FetchQuery fetch = fetches ? FetchQuery.random(random) : null;
        if (operation == Operation.QUERY_IN_HISTORY) {
            fetch = fetch.uncached(); // Hibernate rejects a cacheable one
        }
        return new Step(operation, type, random.nextInt(IDS), pick(fields, random), random.nextInt(VALUES), fetch);
    }

    static <T> T pick(List<T> choices, Random random) {
        return choices.get(random.nextInt(choices.size()));
    }

    Object key() {
        return Attributes.id(type, id);
    }

    @Override
    public String toString() {
        if (operation == Operation.EVICT_ALL) {
            return operation.name();
        }
        return operation + " " + type.getSimpleName() + "#" + id + " " + field.getName() + ":" + value
                + (fetch == null ? "" : " " + fetch) + (query == null ? "" : " " + query);
    }
}
