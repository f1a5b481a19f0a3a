package io.concordcache.hibernate.differential;

import jakarta.persistence.EntityManager;
import java.util.List;
import java.util.Map;
import org.hibernate.CacheMode;
import org.hibernate.Session;
import org.hibernate.jpa.HibernateHints;
import org.hibernate.jpa.SpecHints;

/** Loads by id with hints and options, for which Hibernate has separate code on a cache hit. */
@SuppressWarnings({"deprecation", "removal"}) // Hibernate 6.6 has no alternatives
final class HintedCalls {
    private static final List<CacheMode> MODES =
            List.of(CacheMode.IGNORE, CacheMode.GET, CacheMode.PUT, CacheMode.REFRESH);

    private HintedCalls() {}

    static Object findWithGraph(Session session, Step step) {
        return find(
                session,
                step,
                Map.of(
                        FetchQuery.semantic(step).getJakartaHintName(),
                        FetchQuery.graph(session, step.type(), step.field())));
    }

    /** The mode stays in effect for the rest of the transaction. */
    static Object findWithCacheMode(Session session, Step step) {
        CacheMode mode = MODES.get(step.value() % MODES.size());
        session.setCacheMode(mode);
        return find(
                session,
                step,
                Map.of(
                        SpecHints.HINT_SPEC_CACHE_RETRIEVE_MODE, mode.getJpaRetrieveMode(),
                        SpecHints.HINT_SPEC_CACHE_STORE_MODE, mode.getJpaStoreMode()));
    }

    static Object updateWithCacheMode(Session session, Step step) {
        return Attributes.changeAmount(findWithCacheMode(session, step));
    }

    static Object changeReadOnly(Session session, Step step) {
        return Attributes.changeAmount(find(session, step, Map.of(HibernateHints.HINT_READ_ONLY, true)));
    }

    static Object changeAndFindMultiple(Session session, Step step) {
        Attributes.changeAmount(session.find(step.type(), step.key()));
        return session.byMultipleIds(step.type())
                .with(CacheMode.NORMAL)
                .enableSessionCheck(step.value() % 2 == 0)
                .multiLoad(keysWithAbsent(step));
    }

    static Object findUnordered(Session session, Step step) {
        return session
                .byMultipleIds(step.type())
                .with(CacheMode.NORMAL)
                .enableSessionCheck(step.value() % 2 == 0)
                .enableOrderedReturn(false)
                .multiLoad(keysWithAbsent(step))
                .stream()
                .map(each -> Attributes.print(each, 1))
                .sorted()
                .toList();
    }

    private static Object find(EntityManager session, Step step, Map<String, Object> hints) {
        return session.find(step.type(), step.key(), hints);
    }

    private static List<Object> keysWithAbsent(Step step) {
        return List.of(
                step.key(),
                Attributes.id(step.type(), Step.IDS),
                Attributes.id(step.type(), (step.id() + 1) % Step.IDS));
    }
}
