package io.concordcache.hibernate.differential;

import jakarta.persistence.EntityManager;
import java.util.List;
import java.util.Map;
import org.hibernate.SharedSessionContract;
import org.hibernate.query.NativeQuery;
import org.hibernate.query.SelectionQuery;

/**
 * A cacheable query on the entity of a {@link Step}, as {@link QueryRounds} generates it.
 *
 * @param view what a native query reads in place of the entity's table, or null
 * @param condition has named parameters, and may lack some of the arguments
 * @param firstResult null without a page, as is {@code maxResults}
 */
record GeneratedQuery(
        Form form, String view, String condition, Map<String, ?> arguments, Integer firstResult, Integer maxResults) {
    enum Form {
        ENTITIES,
        SCALARS,
        /** This one and the next fetch the step's attribute, if it can be joined. */
        FETCH_JOIN,
        GRAPH,
        NATIVE,
        NATIVE_WITHOUT_TABLES
    }

    boolean fetches() {
        return form == Form.FETCH_JOIN || form == Form.GRAPH;
    }

    GeneratedQuery withPage(Integer first, Integer max) {
        return new GeneratedQuery(form, view, condition, arguments, first, max);
    }

    GeneratedQuery withCondition(String other, Map<String, ?> otherArguments) {
        return new GeneratedQuery(form, view, other, otherArguments, firstResult, maxResults);
    }

    /** @param table that of the step's entity */
    List<?> run(SharedSessionContract session, Step step, String table) {
        SelectionQuery<?> query = create(session, step, view == null ? table : view);
        arguments.forEach((name, value) -> {
            if (condition.contains(":" + name) && value instanceof List<?> values) {
                query.setParameterList(name, values);
            } else if (condition.contains(":" + name)) {
                query.setParameter(name, value);
            }
        });
        if (firstResult != null) {
            query.setFirstResult(firstResult);
        }
        if (maxResults != null) {
            query.setMaxResults(maxResults);
        }
        // With a cached plan, a page of a fetch depends on the earlier queries of the session factory, even without a
        // second-level cache.
        if (fetches()) {
            query.setQueryPlanCacheable(false);
        }
        return query.setCacheable(true).list();
    }

    private SelectionQuery<?> create(SharedSessionContract session, Step step, String source) {
        String from = " from " + step.type().getSimpleName() + " e";
        String rest = " where " + condition + " order by e.id";
        boolean isJoinable = Attributes.isJoinable(step.field());
        return switch (form) {
            case SCALARS -> session.createSelectionQuery("select e.id, e.amount" + from + rest, Object[].class);
            case FETCH_JOIN ->
                session.createSelectionQuery(
                        "select e" + from
                                + (isJoinable
                                        ? " left join fetch e." + step.field().getName()
                                        : "") + rest,
                        step.type());
            case GRAPH ->
                (SelectionQuery<?>) ((EntityManager) session)
                        .createQuery("select e" + from + rest, step.type())
                        .setHint(
                                FetchQuery.semantic(step).getJakartaHintName(),
                                FetchQuery.graph((EntityManager) session, step.type(), step.field()));
            case ENTITIES -> session.createSelectionQuery("select e" + from + rest, step.type());
            case NATIVE, NATIVE_WITHOUT_TABLES -> {
                NativeQuery<?> query =
                        session.createNativeQuery("select e.id, e.amount from " + source + " e" + rest, Object[].class);
                yield form == Form.NATIVE ? query.addSynchronizedEntityClass(step.type()) : query;
            }
        };
    }

    @Override
    public String toString() {
        return form + (view == null ? "" : " on " + view) + " where " + condition + " " + arguments
                + (firstResult == null ? "" : " first " + firstResult)
                + (maxResults == null ? "" : " max " + maxResults);
    }
}
