package io.concordcache.hibernate.statement;

import io.concordcache.hibernate.mapping.MutationType;
import io.concordcache.hibernate.mapping.ReflectiveGetter;
import io.concordcache.hibernate.transaction.TransactionSync;
import java.lang.reflect.Field;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.hibernate.action.internal.EntityAction;
import org.hibernate.cache.CacheException;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;

/**
 * Reports the writes of Hibernate 8's graph-based flush, which bypasses the services of {@link ServiceDecorators}. That
 * flush first lets the persisters decompose all actions into operations, and then executes them.
 */
public final class FlushPlanDecorators {
    private static final String QUEUE_FACTORY = "getActionQueueFactory";
    private static final ReflectiveGetter TABLES = new ReflectiveGetter("getTableDescriptors");
    private static final ReflectiveGetter IS_INVERSE = new ReflectiveGetter("isInverse");
    private static final ReflectiveGetter NAME = new ReflectiveGetter("name");
    private static final ReflectiveGetter ACTION = new ReflectiveGetter("action");
    private static final ReflectiveGetter SESSION = new ReflectiveGetter("session");
    private static final ReflectiveGetter KIND = new ReflectiveGetter("getKind");
    private static final ReflectiveGetter TABLE = new ReflectiveGetter("getTableExpression");

    private final StatementListener listener;

    private FlushPlanDecorators(StatementListener listener) {
        this.listener = listener;
    }

    /**
     * Decorates all persisters, if the session factory flushes in this way.
     *
     * @throws CacheException if that is impossible, because the cache would then serve stale data
     */
    public static void install(SessionFactoryImplementor factory, StatementListener listener) {
        FlushPlanDecorators decorators = new FlushPlanDecorators(listener);
        try {
            if (flushesByGraph(factory)) {
                factory.getMappingMetamodel().forEachEntityDescriptor(decorators::decorateEntity);
                factory.getMappingMetamodel().forEachCollectionDescriptor(decorators::decorateCollection);
            }
        } catch (RuntimeException e) {
            throw new CacheException(
                    "the cache cannot observe the flushes of this version of Hibernate; set hibernate.flush.queue.type=legacy",
                    e);
        }
    }

    private static boolean flushesByGraph(SessionFactoryImplementor factory) {
        if (!hasMethod(SessionFactoryImplementor.class, QUEUE_FACTORY)) {
            return false;
        }
        Object queues = new ReflectiveGetter(QUEUE_FACTORY).get(factory);
        return !new ReflectiveGetter("getConfiguredQueueType")
                .get(queues)
                .toString()
                .equals("LEGACY");
    }

    private void decorateEntity(EntityPersister entity) {
        observe(entity, MutationType.INSERT, "getInsertDecomposer", "contributeAdditionalInsert");
        observe(entity, MutationType.UPDATE, "getUpdateDecomposer", "contributeReplacementUpdate");
        observe(entity, MutationType.DELETE, "getDeleteDecomposer", "contributeReplacementDelete");
    }

    /** An entity's decomposers are classes, but each calls this method of an interface for every write. */
    private void observe(EntityPersister entity, MutationType type, String decomposer, String hook) {
        List<String> tables = Stream.of((Object[]) TABLES.get(entity))
                .filter(table -> !(Boolean) IS_INVERSE.get(table))
                .map(table -> (String) NAME.get(table))
                .toList();
        Object owner = new ReflectiveGetter(decomposer).get(entity);
        decorate(owner, "mutationPlanContributor", hook, (method, arguments, invocation) -> {
            if (method.equals(hook)) {
                Object instance = ((EntityAction) ACTION.get(arguments[0])).getInstance();
                report(SESSION.get(arguments[0]), new Mutation(entity, type, tables, instance));
            }
            return invocation.proceed();
        });
    }

    /** Each method takes the session as its third argument, and a consumer of operations as its last. */
    private void decorateCollection(CollectionPersister collection) {
        decorate(collection, "decomposer", "decomposeUpdate", (method, arguments, invocation) -> {
            if (method.startsWith("decompose")) {
                @SuppressWarnings("unchecked") // it only receives what Hibernate passes
                Consumer<Object> plan = (Consumer<Object>) arguments[arguments.length - 1];
                arguments[arguments.length - 1] = plan.andThen(operation -> {
                    String kind = KIND.get(operation).toString();
                    if (!kind.equals("NO_OP")) {
                        MutationType type =
                                kind.equals("UPDATE_ORDER") ? MutationType.UPDATE : MutationType.valueOf(kind);
                        report(
                                arguments[2],
                                new Mutation(collection, type, List.of((String) TABLE.get(operation)), null));
                    }
                });
            }
            return invocation.proceed();
        });
    }

    private void report(Object source, Mutation mutation) {
        SharedSessionContractImplementor session = (SharedSessionContractImplementor) source;
        var unused = listener.beforeMutation(session, mutation); // the statement runs later
        TransactionSync.of(session).locks().releaseAfterFlush();
    }

    private static void decorate(Object owner, String name, String requiredMethod, ServiceDecorators.Advice advice) {
        Field field = Stream.<Class<?>>iterate(owner.getClass(), type -> type != Object.class, Class::getSuperclass)
                .flatMap(type -> Stream.of(type.getDeclaredFields()))
                .filter(each -> each.getName().equals(name) && hasMethod(each.getType(), requiredMethod))
                .findFirst()
                .orElseThrow(
                        () -> new IllegalStateException(owner.getClass() + " lacks " + name + "." + requiredMethod));
        field.setAccessible(true);
        try {
            field.set(owner, ServiceDecorators.proxy(field.getType(), field.get(owner), advice));
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("cannot replace " + field, e);
        }
    }

    private static boolean hasMethod(Class<?> type, String name) {
        return Stream.of(type.getMethods()).anyMatch(each -> each.getName().equals(name));
    }
}
