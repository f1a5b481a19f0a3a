package io.concordcache.hibernate.differential;

import io.concordcache.hibernate.differential.Step.Operation;
import java.lang.reflect.Field;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** What {@link StatementCountTest} measures. The workloads of a model run in this order, on one database. */
enum Workload {
    /** Finds all rows after they were inserted and linked. */
    AFTER_INSERT,
    /** Finds all rows again. */
    AFTER_FIND,
    /** Finds all rows after plain queries on an empty cache. */
    AFTER_QUERY,
    /** This and the next four find all rows after each association was fetched into an empty cache. */
    AFTER_LEFT_FETCH,
    AFTER_INNER_FETCH,
    AFTER_FILTERED_ROOT,
    AFTER_CRITERIA_FETCH,
    AFTER_GRAPH_QUERY,
    /** Finds all rows after one row of each type was updated in a warm cache. */
    AFTER_UPDATE,
    /** Random transactions, of which one in twenty writes. */
    READ_MOSTLY;

    private static final int TRANSACTIONS = 160;

    // Independent of the weights in Step, so that a new operation there does not change the table.
    private static final List<Operation> READS = List.of(
            Operation.FIND,
            Operation.FIND,
            Operation.FIND,
            Operation.FIND,
            Operation.FIND_MULTIPLE,
            Operation.FIND_BY_NATURAL_ID,
            Operation.QUERY_ENTITIES,
            Operation.QUERY_FETCH);
    private static final List<Operation> WRITES = List.of(
            Operation.UPDATE,
            Operation.UPDATE,
            Operation.MERGE,
            Operation.UPDATE,
            Operation.BULK_UPDATE,
            Operation.UPDATE,
            Operation.DELETE,
            Operation.INSERT);

    boolean appliesTo(Model model) {
        return !EnumSet.range(AFTER_LEFT_FETCH, AFTER_GRAPH_QUERY).contains(this)
                || !model.joinableFields().isEmpty();
    }

    /** Returns the transactions that run first, and whose statements do not count. */
    List<Script> preparation(Model model) {
        return switch (this) {
            case AFTER_INSERT -> Scripts.populate(model, new Random(1));
            case AFTER_FIND, READ_MOSTLY -> List.of();
            case AFTER_QUERY ->
                load(
                        model,
                        model.entities().stream()
                                .map(type -> query(type, Attributes.amount(type), FetchQuery.Shape.LEFT)));
            case AFTER_LEFT_FETCH -> fetch(model, FetchQuery.Shape.LEFT);
            case AFTER_INNER_FETCH -> fetch(model, FetchQuery.Shape.INNER);
            case AFTER_FILTERED_ROOT -> fetch(model, FetchQuery.Shape.FILTERED_ROOT);
            case AFTER_CRITERIA_FETCH -> fetch(model, FetchQuery.Shape.CRITERIA);
            case AFTER_GRAPH_QUERY -> fetch(model, FetchQuery.Shape.GRAPH);
            case AFTER_UPDATE ->
                model.entities().stream()
                        .filter(Attributes::isWritable)
                        .map(type -> Script.of(
                                model, List.of(new Step(Operation.UPDATE, type, 0, Attributes.amount(type), 5))))
                        .toList();
        };
    }

    List<Script> counted(Model model) {
        if (this != READ_MOSTLY) {
            return model.entities().stream()
                    .map(type -> Scripts.findAll(model, type))
                    .toList();
        }
        Random random = new Random(2);
        return IntStream.range(0, TRANSACTIONS)
                .mapToObj(i -> i % 20 == 0 ? WRITES.get(i / 20 % WRITES.size()) : Step.pick(READS, random))
                .filter(operation -> operation.appliesTo(model))
                .map(operation -> Script.of(model, List.of(Step.random(model, operation, random))))
                .toList();
    }

    private static List<Script> fetch(Model model, FetchQuery.Shape shape) {
        return load(
                model, model.joinableFields().stream().map(field -> query(field.getDeclaringClass(), field, shape)));
    }

    private static Step query(Class<?> type, Field field, FetchQuery.Shape shape) {
        return new Step(
                Operation.QUERY_SHAPE, type, 0, field, 0, new FetchQuery(shape, FetchQuery.Reading.SIZE, false));
    }

    private static List<Script> load(Model model, Stream<Step> queries) {
        return List.of(Scripts.evictAll(model), Script.of(model, queries.toList()));
    }
}
