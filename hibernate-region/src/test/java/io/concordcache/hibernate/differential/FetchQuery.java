package io.concordcache.hibernate.differential;

import jakarta.persistence.EntityGraph;
import jakarta.persistence.EntityManager;
import jakarta.persistence.criteria.CriteriaBuilder;
import jakarta.persistence.criteria.CriteriaQuery;
import jakarta.persistence.criteria.Join;
import jakarta.persistence.criteria.JoinType;
import jakarta.persistence.criteria.Root;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.hibernate.ScrollMode;
import org.hibernate.ScrollableResults;
import org.hibernate.Session;
import org.hibernate.graph.GraphSemantic;
import org.hibernate.query.SelectionQuery;

/** A query that fetches the attribute of a {@link Step}. A shape leaves out the parts that the mapping does not allow. */
record FetchQuery(Shape shape, Reading reading, boolean isCacheable) {
    enum Shape {
        LEFT,
        INNER,
        FILTERED_ROOT,
        FILTERED_ALIAS,
        ORDERED_BY_ALIAS,
        NESTED_INNER,
        TWO_COLLECTIONS,
        BESIDE_JOIN,
        BESIDE_ROOT,
        LIMITED,
        CRITERIA,
        CRITERIA_FILTERED_ALIAS,
        GRAPH,
        GRAPH_BESIDE_FILTERED_JOIN
    }

    /** How the application consumes the result. An interleaved reading loads the lazy attributes of each row before the next. */
    enum Reading {
        LIST,
        /** Loads no lazy attribute. */
        SIZE,
        STREAM_ABANDONED,
        STREAM_INTERLEAVED,
        SCROLL_ABANDONED,
        SCROLL_INTERLEAVED
    }

    static FetchQuery random(Random random) {
        return random(Step.pick(List.of(Shape.values()), random), random);
    }

    static FetchQuery random(Shape shape, Random random) {
        Reading reading = random.nextBoolean() ? Reading.LIST : Step.pick(List.of(Reading.values()), random);
        return new FetchQuery(shape, reading, reading == Reading.LIST && random.nextBoolean());
    }

    FetchQuery uncached() {
        return new FetchQuery(shape, reading, false);
    }

    /** Returns the printed rows. */
    List<String> run(Session session, Step step) {
        SelectionQuery<?> query = create(session, step.type(), step).setCacheable(isCacheable);
        return switch (reading) {
            case LIST -> query.list().stream().map(FetchQuery::print).toList();
            case SIZE -> List.of(query.list().size() + " rows");
            case STREAM_ABANDONED -> stream(query, 1);
            case STREAM_INTERLEAVED -> stream(query, Integer.MAX_VALUE);
            case SCROLL_ABANDONED -> scroll(query, 1);
            case SCROLL_INTERLEAVED -> scroll(query, Integer.MAX_VALUE);
        };
    }

    private static List<String> stream(SelectionQuery<?> query, int limit) {
        try (Stream<?> rows = query.getResultStream()) {
            return rows.limit(limit).map(FetchQuery::print).toList();
        }
    }

    private static List<String> scroll(SelectionQuery<?> query, int limit) {
        List<String> printed = new ArrayList<>();
        try (ScrollableResults<?> rows = query.scroll(ScrollMode.FORWARD_ONLY)) {
            while (printed.size() < limit && rows.next()) {
                printed.add(print(rows.get()));
            }
        }
        return printed;
    }

    private static String print(Object row) {
        return Attributes.print(row, 1);
    }

    private <T> SelectionQuery<T> create(Session session, Class<T> type, Step step) {
        Function<String, SelectionQuery<T>> hql =
                rest -> session.createSelectionQuery("select e from " + type.getSimpleName() + " e " + rest, type);
        Function<String, SelectionQuery<T>> byId = rest -> hql.apply(rest + " order by e.id");
        Field field = step.field();
        if (!Attributes.isJoinable(field)) {
            return byId.apply("");
        }
        String path = "e." + field.getName();
        String inner = "join fetch " + path + " f";
        String left = "left " + inner;
        String key = keyOf(field).map(name -> "f." + name).orElse("f");
        String filter = " where " + key + " <> :excluded";
        return switch (shape) {
            case LEFT -> byId.apply(left);
            case INNER -> byId.apply(inner);
            case FILTERED_ROOT -> byId.apply(left + " where e.id <> :id").setParameter("id", step.key());
            case FILTERED_ALIAS -> byId.apply(inner + filter).setParameter("excluded", excluded(step));
            case ORDERED_BY_ALIAS -> hql.apply(inner + " order by " + key + " desc, e.id");
            case NESTED_INNER ->
                byId.apply(left
                        + join(
                                " join fetch f.",
                                Attributes.target(field),
                                other -> Attributes.isJoinable(other) && !areBags(field, other),
                                step));
            case TWO_COLLECTIONS ->
                byId.apply(left
                        + join(
                                " left join fetch e.",
                                type,
                                other -> Attributes.isPlural(other) && !other.equals(field) && !areBags(field, other),
                                step));
            case BESIDE_JOIN -> byId.apply(left + join(" left join e.", type, Attributes::isPlural, step));
            case BESIDE_ROOT -> byId.apply(left + ", " + type.getSimpleName() + " other");
            // With a cached plan, the result depends on the earlier queries of the session factory, even without a
            // second-level cache.
            case LIMITED ->
                byId.apply(left)
                        .setQueryPlanCacheable(false)
                        .setFirstResult(step.id() % 2)
                        .setMaxResults(1 + step.value() % 2);
            case CRITERIA, CRITERIA_FILTERED_ALIAS -> criteria(session, type, step);
            case GRAPH -> byId.apply("").setEntityGraph(graph(session, type, field), semantic(step));
            case GRAPH_BESIDE_FILTERED_JOIN ->
                byId.apply("join " + path + " f" + filter)
                        .setParameter("excluded", excluded(step))
                        .setEntityGraph(graph(session, type, field), semantic(step));
        };
    }

    private <T> SelectionQuery<T> criteria(Session session, Class<T> type, Step step) {
        CriteriaBuilder builder = ((EntityManager) session).getCriteriaBuilder();
        CriteriaQuery<T> query = builder.createQuery(type);
        Root<T> root = query.from(type);
        Join<?, ?> fetched = (Join<?, ?>) root.fetch(step.field().getName(), JoinType.LEFT);
        if (shape == Shape.CRITERIA_FILTERED_ALIAS) {
            Optional<String> key = keyOf(step.field());
            query.where(builder.notEqual(key.isPresent() ? fetched.get(key.get()) : fetched, excluded(step)));
        }
        return session.createSelectionQuery(query.select(root).orderBy(builder.asc(root.get("id"))));
    }

    static <T> EntityGraph<T> graph(EntityManager session, Class<T> type, Field field) {
        EntityGraph<T> graph = session.createEntityGraph(type);
        graph.addAttributeNodes(field.getName());
        return graph;
    }

    static GraphSemantic semantic(Step step) {
        return step.value() % 2 == 0 ? GraphSemantic.LOAD : GraphSemantic.FETCH;
    }

    private static String join(String prefix, Class<?> owner, Predicate<Field> filter, Step step) {
        List<Field> fields = Attributes.isEntity(owner)
                ? Attributes.fields(owner).stream().filter(filter).toList()
                : List.of();
        return fields.isEmpty()
                ? ""
                : prefix + fields.get(step.value() % fields.size()).getName() + " g";
    }

    /** Hibernate rejects a query that fetches two bags. */
    private static boolean areBags(Field first, Field second) {
        return Attributes.isBag(first) && Attributes.isBag(second);
    }

    /** Returns the attribute that tells the fetched elements apart; empty for basic elements. */
    private static Optional<String> keyOf(Field field) {
        Class<?> target = Attributes.target(field);
        if (Attributes.isEntity(target)) {
            return Optional.of("id");
        }
        return target.isRecord() ? Optional.of(target.getRecordComponents()[0].getName()) : Optional.empty();
    }

    private static Object excluded(Step step) {
        Class<?> target = Attributes.target(step.field());
        return Attributes.value(
                target.isRecord() ? target.getRecordComponents()[0].getType() : target,
                1 + step.id(),
                (type, id) -> id);
    }

    @Override
    public String toString() {
        return shape + " " + reading + (isCacheable ? " cacheable" : "");
    }
}
