package io.concordcache.hibernate.differential;

import io.concordcache.hibernate.Stateless;
import jakarta.persistence.PersistenceException;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.hibernate.CacheMode;
import org.hibernate.Hibernate;
import org.hibernate.LockMode;
import org.hibernate.NaturalIdLoadAccess;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.SharedSessionContract;
import org.hibernate.StatelessSession;
import org.hibernate.annotations.NaturalId;
import org.hibernate.annotations.NaturalIdCache;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.query.NativeQuery;

/** Runs a {@link Script} through Hibernate's API, and returns what the application sees. */
@SuppressWarnings({"deprecation", "removal"}) // Hibernate 6.6 has no alternatives
final class ScriptRunner {
    static final String FAILED = "failed: ";

    private final SessionFactory factory;
    private final SharedSessionContract session;

    private ScriptRunner(SessionFactory factory, SharedSessionContract session) {
        this.factory = factory;
        this.session = session;
    }

    static List<String> run(SessionFactory factory, Script script) {
        Object tenant = script.tenant();
        List<String> results = new ArrayList<>();
        try (SharedSessionContract session = script.isStateless()
                ? factory.withStatelessOptions().tenantIdentifier(tenant).openStatelessSession()
                : factory.withOptions().tenantIdentifier(tenant).openSession()) {
            if (script.filterBound() > 0) {
                factory.getDefinedFilterNames()
                        .forEach(name -> session.enableFilter(name).setParameter("bound", script.filterBound()));
            }
            session.beginTransaction();
            try {
                ScriptRunner runner = new ScriptRunner(factory, session);
                for (Step step : script.steps()) {
                    results.add(Attributes.print(runner.apply(step), script.isStateless() ? 0 : 1));
                    if (session instanceof Session stateful) {
                        stateful.flush();
                        stateful.clear(); // or the persistence context would answer instead of the cache
                    }
                }
                if (script.commits()) {
                    session.getTransaction().commit();
                }
            } catch (PersistenceException | IllegalStateException e) {
                results.add(FAILED + e.getClass().getSimpleName());
            } catch (ReflectiveOperationException e) {
                throw new IllegalArgumentException(e);
            } finally {
                if (session.getTransaction().isActive()) {
                    session.getTransaction().rollback();
                }
            }
        }
        return results;
    }

    private Object apply(Step step) throws ReflectiveOperationException {
        String from = " from " + step.type().getSimpleName() + " e ";
        String path = "e." + step.field().getName();
        boolean isJoin = Attributes.isPlural(step.field())
                || Attributes.isEntity(step.field().getType());
        return switch (step.operation()) {
            case FIND -> find(step.type(), step.key());
            case FIND_MULTIPLE ->
                session instanceof Session stateful
                        ? stateful.byMultipleIds(step.type())
                                .with(CacheMode.NORMAL)
                                .multiLoad(List.of(step.key(), Attributes.id(step.type(), (step.id() + 1) % Step.IDS)))
                        : null;
            case FIND_BY_NATURAL_ID -> findByNaturalId(step);
            case QUERY_ENTITIES -> query(from + "where e.amount >= " + step.value() % 2 * 3);
            case QUERY_ATTRIBUTE ->
                query(isJoin ? "select e.id" + from + "join " + path : "select e.id, " + path + from);
            case QUERY_FETCH -> query(from + (isJoin ? "left join fetch " + path : ""));
            case QUERY_NATIVE ->
                session.createNativeQuery("select amount from " + table(step) + " t order by 1", Object.class)
                        .addSynchronizedEntityClass(step.type())
                        .setCacheable(true)
                        .list();
            case QUERY_NATIVE_ENTITIES ->
                persister(step).getQuerySpaces().length > 1 || step.type() == AttributeEntities.Invoice.class
                        ? null // needs columns that are not in the table
                        : session.createNativeQuery(
                                        "select * from " + table(step) + " t where amount = " + step.value(),
                                        step.type())
                                .list()
                                .size();
            case BULK_UPDATE ->
                bulk(
                        "update " + step.type().getSimpleName() + " e set "
                                + (Attributes.isEntity(step.field().getType())
                                        ? path + " = null"
                                        : "e.amount = " + step.value()),
                        step);
            case BULK_DELETE -> bulk("delete" + from, step);
            case NATIVE_UPDATE ->
                execute("update " + table(step) + " set amount = mod(amount + 1, " + Step.VALUES + ")", step);
            case NATIVE_DELETE -> execute("delete from " + table(step) + " where amount = " + step.value(), step);
            case INSERT, UPDATE, MERGE, REFRESH, LOCK, DELETE, DELETE_REFERENCE -> write(step);
        };
    }

    private Object find(Class<?> type, Object id) {
        return session instanceof Session stateful
                ? stateful.find(type, id)
                : Stateless.get((StatelessSession) session, type, id);
    }

    private Object findByNaturalId(Step step) {
        if (!(session instanceof Session stateful) || !step.type().isAnnotationPresent(NaturalIdCache.class)) {
            return find(step.type(), step.key());
        }
        NaturalIdLoadAccess<?> lookup = stateful.byNaturalId(step.type());
        Attributes.fields(step.type()).stream()
                .filter(field -> field.isAnnotationPresent(NaturalId.class))
                .forEach(field ->
                        lookup.using(field.getName(), Attributes.value(field.getType(), step.value(), this::find)));
        return lookup.load();
    }

    private List<?> query(String hql) {
        Supplier<List<?>> query = () -> session.createSelectionQuery(hql + " order by e.id", Object.class)
                .setCacheable(true)
                .list();
        if (session instanceof Session stateful) { // so that each shape of result is also read from the cache
            var unused = query.get();
            stateful.clear();
        }
        return query.get();
    }

    private int bulk(String hql, Step step) {
        return session.createMutationQuery(hql + " where e.id = :id")
                .setParameter("id", step.key())
                .executeUpdate();
    }

    /** Declares the statement's query space by class, by name, or not at all. */
    private int execute(String sql, Step step) {
        NativeQuery<?> statement = (NativeQuery<?>) session.createNativeMutationQuery(sql);
        if (step.id() == 0) {
            statement.addSynchronizedEntityClass(step.type());
        } else if (step.id() == 1) {
            statement.addSynchronizedQuerySpace(table(step));
        }
        return statement.executeUpdate();
    }

    private EntityPersister persister(Step step) {
        return factory.unwrap(SessionFactoryImplementor.class)
                .getMappingMetamodel()
                .getEntityDescriptor(step.type());
    }

    private String table(Step step) {
        return persister(step).getIdentifierTableDetails().getTableName();
    }

    /** Inserts the row if it is missing, and otherwise applies the operation. Returns whether it existed. */
    private boolean write(Step step) throws ReflectiveOperationException {
        Object entity = Hibernate.unproxy(
                find(persister(step).getRootEntityDescriptor().getJavaType().getJavaTypeClass(), step.key()));
        if (session instanceof Session stateful) {
            if (entity == null) {
                stateful.persist(Attributes.create(step, this::find));
            } else if (step.type().isInstance(entity)) {
                write(stateful, step, entity);
            }
        } else if (entity == null) {
            Stateless.insert((StatelessSession) session, Attributes.create(step, this::find));
        } else if (step.type() == entity.getClass()) {
            write((StatelessSession) session, step, entity);
        }
        return entity != null;
    }

    private void write(Session stateful, Step step, Object entity) throws ReflectiveOperationException {
        switch (step.operation()) {
            case UPDATE -> Attributes.change(entity, step.field(), step.value(), this::find);
            case MERGE -> {
                Attributes.change(entity, step.field(), step.value(), this::find);
                stateful.clear();
                stateful.merge(entity);
            }
            case REFRESH -> stateful.refresh(entity);
            case LOCK ->
                stateful.lock(
                        entity,
                        persister(step).isVersioned()
                                ? LockMode.PESSIMISTIC_FORCE_INCREMENT
                                : LockMode.PESSIMISTIC_WRITE);
            case DELETE -> stateful.remove(entity);
            case DELETE_REFERENCE -> {
                stateful.clear();
                stateful.remove(stateful.getReference(step.type(), step.key()));
            }
            default -> {}
        }
    }

    private void write(StatelessSession stateless, Step step, Object entity) throws ReflectiveOperationException {
        switch (step.operation()) {
            case UPDATE, MERGE -> {
                // A stateless session cannot write collections that it has not fetched.
                Object blank = Attributes.create(step, this::find);
                for (Field field : Attributes.fields(step.type())) {
                    if (Attributes.isPlural(field)) {
                        field.set(entity, field.get(blank));
                    }
                }
                Attributes.change(entity, step.field(), step.value(), this::find);
                if (step.operation() == Step.Operation.UPDATE) {
                    stateless.update(entity);
                } else {
                    stateless.upsert(entity);
                }
            }
            case REFRESH -> stateless.refresh(entity);
            case DELETE, DELETE_REFERENCE -> stateless.delete(entity);
            default -> {}
        }
    }
}
