package io.concordcache.hibernate.compat;

import io.concordcache.hibernate.compat.reflect.Coupling;
import io.concordcache.hibernate.compat.reflect.Members;
import io.concordcache.hibernate.compat.reflect.Proxies;
import io.concordcache.hibernate.compat.statement.BoundValues;
import io.concordcache.hibernate.compat.statement.Mutation;
import io.concordcache.hibernate.compat.statement.MutationType;
import io.concordcache.hibernate.compat.statement.StatementListener;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.hibernate.action.internal.EntityAction;
import org.hibernate.cache.CacheException;
import org.hibernate.engine.jdbc.mutation.spi.BindingGroup;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

/**
 * Reports the writes of Hibernate 8's graph-based flush, which bypasses the services of {@link ServiceDecorators}. That
 * flush first lets the persisters decompose all actions into operations, and then executes them.
 */
public final class FlushPlanDecorators {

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
        if (!flushesByGraph(factory)) {
            return;
        }
        List<String> missing = Coupling.missing(Coupling.Need.GRAPH_FLUSH);
        if (!missing.isEmpty()) {
            throw unsupported(missing);
        }
        FlushPlanDecorators decorators = new FlushPlanDecorators(listener);
        try {
            factory.getMappingMetamodel().forEachEntityDescriptor(decorators::decorateEntity);
            factory.getMappingMetamodel().forEachCollectionDescriptor(decorators::decorateCollection);
        } catch (IllegalStateException e) {
            throw unsupported(List.of(String.valueOf(e.getMessage())));
        }
    }

    private static CacheException unsupported(List<String> missing) {
        return CouplingCheck.unsupported(missing, ", or set hibernate.flush.queue.type=legacy");
    }

    private static boolean flushesByGraph(SessionFactoryImplementor factory) {
        return Coupling.QUEUE_FACTORY.exists()
                && !Coupling.QUEUE_TYPE
                        .get(Coupling.QUEUE_FACTORY.get(factory))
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
        List<String> tables = Stream.of((Object[]) Coupling.TABLE_DESCRIPTORS.get(entity))
                .filter(table -> !(Boolean) Coupling.TABLE_IS_INVERSE.get(table))
                .map(table -> (String) Coupling.TABLE_NAME.get(table))
                .toList();
        Object owner =
                Objects.requireNonNull(Members.get(Members.require(entity.getClass(), decomposer + "/0"), entity));
        Field contributor = (Field) Members.require(owner.getClass(), "mutationPlanContributor");
        Class<?> context = ((Method) Members.require(contributor.getType(), hook + "/2")).getParameterTypes()[0];
        Member action = Members.require(context, "action/0");
        Member session = Members.require(context, "session/0");
        Proxies.decorate(contributor, owner, (method, arguments, invocation) -> {
            if (method.equals(hook)) {
                EntityAction write = (EntityAction) Objects.requireNonNull(Members.get(action, arguments[0]));
                report(
                        Objects.requireNonNull(Members.get(session, arguments[0])),
                        new Mutation(entity, type, tables, write.getInstance(), new PlannedStatements(write)));
            }
            return invocation.proceed();
        });
    }

    /** Each method takes the session as its third argument, and a consumer of operations as its last. */
    private void decorateCollection(CollectionPersister collection) {
        Field decomposer = (Field) Members.require(collection.getClass(), "decomposer");
        for (String method : List.of("Recreate/5", "Update/5", "Remove/5", "QueuedOperations/4")) {
            var _ = Members.require(decomposer.getType(), "decompose" + method);
        }
        Proxies.decorate(decomposer, collection, (method, arguments, invocation) -> {
            if (method.startsWith("decompose")) {
                @SuppressWarnings("unchecked") // it only receives what Hibernate passes
                Consumer<Object> plan = (Consumer<Object>) arguments[arguments.length - 1];
                arguments[arguments.length - 1] = plan.andThen(operation -> {
                    String kind = Coupling.OPERATION_KIND.get(operation).toString();
                    if (!kind.equals("NO_OP")) {
                        MutationType type =
                                kind.equals("UPDATE_ORDER") ? MutationType.UPDATE : MutationType.valueOf(kind);
                        report(
                                arguments[2],
                                new Mutation(
                                        collection,
                                        type,
                                        List.of((String) Coupling.OPERATION_TABLE.get(operation)),
                                        null,
                                        table -> bind(operation, arguments[2])));
                    }
                });
            }
            return invocation.proceed();
        });
    }

    private record PlannedStatements(EntityAction action) implements Mutation.Statements {
        @Override
        public @Nullable Object id() {
            return action.getId();
        }

        @Override
        public Object @Nullable [] state() {
            Coupling state =
                    Coupling.INSERTED_STATE.isMemberOf(action) ? Coupling.INSERTED_STATE : Coupling.UPDATED_STATE;
            return state.isMemberOf(action) ? (Object[]) state.getOrNull(action) : null;
        }

        @Override
        public @Nullable BoundValues values(String table) {
            return null;
        }
    }

    /** Binds an operation's parameters ahead of time. Returns null if they depend on a statement that has not run. */
    private static @Nullable BoundValues bind(Object operation, Object session) {
        try {
            Object bindings = ((Constructor<?>) Coupling.NEW_BINDINGS.member())
                    .newInstance(
                            Coupling.OPERATION_TABLE_DESCRIPTOR.get(operation),
                            Coupling.OPERATION_STATEMENT.get(operation));
            var _ = Coupling.BIND_VALUES.getOrNull(
                    Coupling.OPERATION_BIND_PLAN.get(operation), bindings, operation, session);
            return BoundValues.of((BindingGroup) Coupling.BINDING_GROUP.get(bindings));
        } catch (ReflectiveOperationException | RuntimeException e) {
            return null;
        }
    }

    private void report(Object session, Mutation mutation) {
        listener.onMutationPlanned((SharedSessionContractImplementor) session, mutation);
    }
}
