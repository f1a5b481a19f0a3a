package io.concordcache.hibernate.differential;

import io.concordcache.hibernate.Stateless;
import io.concordcache.hibernate.differential.Step.Operation;
import jakarta.persistence.CacheRetrieveMode;
import jakarta.persistence.LockModeType;
import jakarta.persistence.OneToMany;
import java.lang.reflect.Field;
import java.util.Map;
import org.hibernate.CacheMode;
import org.hibernate.Hibernate;
import org.hibernate.LockMode;
import org.hibernate.Session;
import org.hibernate.SharedSessionContract;
import org.hibernate.StatelessSession;

/**
 * Calls that send the same SQL with any cache, because they take no hits. A hit spares a select, and with it that select's snapshot and
 * locks. Without hits, each difference comes from a statement of the cache.
 */
final class DirectCalls {
    private final SharedSessionContract session;
    private final InterleavedNodes nodes;
    private final ScriptRunner steps;

    DirectCalls(SharedSessionContract session, InterleavedNodes nodes) {
        this.session = session;
        this.nodes = nodes;
        steps = new ScriptRunner(session.getFactory(), session);
    }

    /** Returns the row count of a bulk statement, and otherwise null. */
    Object write(Step step) {
        steps.clear();
        try {
            switch (step.operation()) {
                case BULK_UPDATE, BULK_DELETE, NATIVE_DELETE -> {
                    return steps.apply(step);
                }
                default -> {
                    if (session instanceof Session stateful) {
                        write(stateful, step);
                    } else {
                        write((StatelessSession) session, step);
                    }
                    return null;
                }
            }
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(e);
        }
    }

    /** For some mappings, Hibernate loads a reference in order to delete it. */
    private void write(Session stateful, Step step) throws ReflectiveOperationException {
        if (step.operation() == Operation.INSERT) {
            stateful.persist(Attributes.create(step, this::reference));
        } else {
            setRetrieveMode(CacheRetrieveMode.BYPASS);
            if (step.operation() == Operation.DELETE_REFERENCE) {
                Object reference = stateful.getReference(step.type(), step.key());
                loadCascaded(step.type(), reference);
                stateful.remove(reference);
            } else {
                steps.apply(step);
            }
            setRetrieveMode(CacheRetrieveMode.USE);
        }
        stateful.flush();
    }

    /** Hibernate would load these collections itself, from the cache in any cache mode. */
    private static void loadCascaded(Class<?> type, Object reference) throws IllegalAccessException {
        for (Field field : Attributes.fields(type)) {
            OneToMany association = field.getAnnotation(OneToMany.class);
            if (association != null && association.orphanRemoval()) {
                Hibernate.initialize(field.get(Hibernate.unproxy(reference)));
            }
        }
    }

    private void write(StatelessSession stateless, Step step) throws ReflectiveOperationException {
        Object entity = Attributes.create(step, this::reference);
        switch (step.operation()) {
            case INSERT -> Stateless.insert(stateless, entity);
            case UPDATE -> stateless.update(entity);
            case MERGE -> stateless.upsert(entity);
            case DELETE, DELETE_REFERENCE -> stateless.delete(entity);
            default -> throw new IllegalArgumentException("Not a direct write: " + step);
        }
    }

    /** A session's {@code find} follows the property, and ignores {@code setCacheMode}. */
    private void setRetrieveMode(CacheRetrieveMode mode) {
        if (session instanceof Session stateful) {
            stateful.setProperty("jakarta.persistence.cache.retrieveMode", mode);
        }
        session.setCacheMode(mode == CacheRetrieveMode.USE ? CacheMode.NORMAL : CacheMode.PUT);
    }

    private Object reference(Class<?> type, Object id) {
        return session instanceof Session stateful
                ? stateful.getReference(type, id)
                : nodes.reference().fromSession(other -> other.getReference(type, id));
    }

    String lock(Step step) {
        steps.clear();
        if (nodes.connections().isDerby()) {
            return lockOnDerby(step);
        }
        setRetrieveMode(CacheRetrieveMode.BYPASS); // for eager associations
        Object entity = session instanceof Session stateful
                ? stateful.find(step.type(), step.key(), LockModeType.PESSIMISTIC_WRITE, Map.of())
                : ((StatelessSession) session).get(step.type().getName(), step.key(), LockMode.PESSIMISTIC_WRITE);
        setRetrieveMode(CacheRetrieveMode.USE);
        return Attributes.print(entity, 0);
    }

    /** Derby rejects the locking clause of its dialect. Locks all rows if the id has several columns. */
    private String lockOnDerby(Step step) {
        String condition = step.key() instanceof Long id ? " where id = " + id : "";
        return session.createNativeQuery(
                        "select 1 from " + steps.table(step) + condition + " for update with rs", Integer.class)
                .list()
                .toString();
    }

    Long sum(Step step) {
        return session.createSelectionQuery(
                        "select sum(amount) from " + step.type().getSimpleName(), Long.class)
                .getSingleResult();
    }
}
