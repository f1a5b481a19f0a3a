package io.concordcache.hibernate.differential;

import io.concordcache.hibernate.Stateless;
import java.lang.reflect.Field;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.hibernate.CacheMode;
import org.hibernate.Filter;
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

    /** The operations to leave out, in order to look past a known difference with the same seeds. */
    private static final List<String> OMITTED =
            List.of(System.getProperty("differential.omit", "").split(","));

    private final SessionFactory factory;
    private final SharedSessionContract session;

    /** The entities that the user of a stateless session has kept, by type and id. */
    private final Map<List<Object>, Object> kept = new HashMap<>();

    ScriptRunner(SessionFactory factory, SharedSessionContract session) {
        this.factory = factory;
        this.session = session;
    }

    static List<String> run(SessionFactory factory, Script script) {
        return run(factory, script, _ -> List.of());
    }

    /** @param work follows the first step, and returns its own results */
    static List<String> run(SessionFactory factory, Script script, Function<SharedSessionContract, List<String>> work) {
        if (script.writes() && factory.getProperties().containsKey(History.SETTING)) {
            History.of(factory).beginChangeset();
        }
        Object tenant = script.tenant();
        List<String> results = new ArrayList<>();
        try (SharedSessionContract session = script.isStateless()
                ? factory.withStatelessOptions().tenantIdentifier(tenant).openStatelessSession()
                : factory.withOptions().tenantIdentifier(tenant).openSession()) {
            if (script.filterBound() > 0) {
                enableFilters(factory, session, script.filterBound());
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
                    if (results.size() == 1) {
                        results.addAll(work.apply(session));
                    }
                }
                if (script.commits()) {
                    session.getTransaction().commit();
                }
            } catch (RuntimeException
                    | AssertionError e) { // any failure is a result, so that it is compared and shrunk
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

    private static void enableFilters(SessionFactory factory, SharedSessionContract session, int bound) {
        ComputedEntities.CurrentBound.VALUE.set(bound);
        for (String name : factory.getDefinedFilterNames()) {
            Filter filter = session.enableFilter(name);
            if (!name.equals(ComputedEntities.RESOLVED_FILTER)) {
                filter.setParameter("bound", bound);
            }
        }
    }

    /** Finds the step's entity. Later steps use that instance, in a stateless session too. */
    Object keep(Step step) {
        Object entity = find(rootType(step), step.key());
        kept.put(List.of(rootType(step), step.key()), entity);
        return entity;
    }

    void clear() {
        kept.clear();
        if (session instanceof Session stateful) {
            stateful.clear();
        }
    }

    Object apply(Step step) throws ReflectiveOperationException {
        if (OMITTED.contains(step.operation().name())) {
            return null;
        }
        String from = " from " + step.type().getSimpleName() + " e ";
        String path = "e." + step.field().getName();
        boolean isJoin = Attributes.isJoinable(step.field());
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
                needsOtherColumns(step)
                        ? null
                        : session.createNativeQuery(
                                        "select * from " + table(step) + " t where amount = " + step.value(),
                                        step.type())
                                .list()
                                .size();
            case QUERY_SHAPE -> ifStateful(step, step.fetch()::run);
            case QUERY_GENERATED -> step.query().run(session, step, table(step));
            case CALL_PROCEDURE ->
                needsOtherColumns(step) || InheritanceEntities.Shape.class.isAssignableFrom(step.type())
                        ? null
                        : NativeCalls.loadAltered(session, rootType(step), table(step));
            case FIND_WITH_GRAPH -> ifStateful(step, HintedCalls::findWithGraph);
            case FIND_WITH_CACHE_MODE -> ifStateful(step, HintedCalls::findWithCacheMode);
            case FIND_UNORDERED -> ifStateful(step, HintedCalls::findUnordered);
            case FIND_IN_HISTORY -> History.of(factory).read(factory, step, past -> past.find(step.type(), step.key()));
            case QUERY_IN_HISTORY ->
                History.of(factory).read(factory, step, past -> step.fetch().run(past, step));
            case EVICT_ALL -> {
                factory.getCache().evictAllRegions();
                yield null;
            }
            case WRITING_SELECT -> NativeCalls.selectFrom(session, updateAll(step));
            case CHANGE_READ_ONLY -> ifStateful(step, HintedCalls::changeReadOnly);
            case CHANGE_AND_FIND_MULTIPLE -> ifStateful(step, HintedCalls::changeAndFindMultiple);
            case UPDATE_WITH_CACHE_MODE -> ifStateful(step, HintedCalls::updateWithCacheMode);
            case UPDATE_QUERIED, DELETE_QUERIED -> ifStateful(step, ScriptRunner::writeQueried);
            case BULK_UPDATE ->
                bulk(
                        "update " + step.type().getSimpleName() + " e set "
                                + (Attributes.isEntity(step.field().getType())
                                        ? path + " = null"
                                        : "e.amount = " + step.value()),
                        step);
            case BULK_DELETE -> bulk("delete" + from, step);
            case NATIVE_UPDATE -> execute(updateAll(step), step);
            case NATIVE_DELETE -> execute("delete from " + table(step) + " where amount = " + step.value(), step);
            case EDIT_RESULTS ->
                Attributes.edit(
                        switch (step.value() % 3) {
                            case 0 -> find(step.type(), step.key());
                            case 1 -> query(from + "where e.amount >= 0");
                            default -> query("select e.id, " + (isJoin ? "e.amount" : path) + from);
                        });
            case TRUNCATE -> {
                execute("truncate table " + table(step), step);
                yield null;
            }
            case COMMIT_BY_JDBC -> {
                session.doWork(Connection::commit);
                yield null;
            }
            case INSERT, UPDATE, MERGE, REFRESH, LOCK, DELETE, DELETE_REFERENCE -> write(step);
        };
    }

    /** A stateless session finds the row instead. */
    private Object ifStateful(Step step, BiFunction<Session, Step, Object> call) {
        return session instanceof Session stateful ? call.apply(stateful, step) : find(step.type(), step.key());
    }

    /** Returns whether the entity has columns that are not in its table. */
    private boolean needsOtherColumns(Step step) {
        return persister(step).getQuerySpaces().length > 1
                || step.type() == AttributeEntities.Invoice.class
                || ConversionEntities.Parcel.class.isAssignableFrom(step.type());
    }

    private String updateAll(Step step) {
        return "update " + table(step) + " set amount = mod(amount + 1, " + Step.VALUES + ")";
    }

    /** Writes an entity whose id was read from the database. Returns whether there was one. */
    private static boolean writeQueried(Session stateful, Step step) {
        List<?> all = stateful.createSelectionQuery(
                        "from " + step.type().getSimpleName() + " e order by e.id", step.type())
                .list();
        if (all.isEmpty()) {
            return false;
        }
        Object entity = all.get(step.id() % all.size());
        if (step.operation() == Step.Operation.DELETE_QUERIED) {
            stateful.remove(entity);
        } else {
            Attributes.changeAmount(entity);
        }
        return true;
    }

    private Object find(Class<?> type, Object id) {
        if (session instanceof Session stateful) {
            return stateful.find(type, id);
        }
        Object entity = kept.get(List.of(type, id));
        return entity != null ? entity : Stateless.get((StatelessSession) session, type, id);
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
            var _ = query.get();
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

    private Class<?> rootType(Step step) {
        return persister(step).getRootEntityDescriptor().getJavaType().getJavaTypeClass();
    }

    String table(Step step) {
        return persister(step).getIdentifierTableDetails().getTableName();
    }

    /** Inserts the row if it is missing, and otherwise applies the operation. Returns whether it existed. */
    private boolean write(Step step) throws ReflectiveOperationException {
        Object entity = Hibernate.unproxy(find(rootType(step), step.key()));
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
