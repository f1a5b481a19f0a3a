package io.concordcache.hibernate.compat;

import io.concordcache.hibernate.compat.connection.ConnectionObserver;
import io.concordcache.hibernate.compat.conversion.RowRecord;
import io.concordcache.hibernate.compat.event.AbsentTargets;
import io.concordcache.hibernate.compat.jdbc.ProviderDecorator;
import io.concordcache.hibernate.compat.query.GeneratedSelect;
import io.concordcache.hibernate.compat.reflect.Coupling;
import io.concordcache.hibernate.compat.reflect.Members;
import io.concordcache.hibernate.compat.reflect.Proxies;
import io.concordcache.hibernate.compat.statement.BoundValues;
import io.concordcache.hibernate.compat.statement.Mutation;
import io.concordcache.hibernate.compat.statement.StatementListener;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.ScrollableResults;
import org.hibernate.engine.jdbc.connections.spi.ConnectionProvider;
import org.hibernate.engine.jdbc.connections.spi.MultiTenantConnectionProvider;
import org.hibernate.engine.jdbc.mutation.MutationExecutor;
import org.hibernate.engine.jdbc.mutation.spi.BatchKeyAccess;
import org.hibernate.engine.jdbc.mutation.spi.MutationExecutorService;
import org.hibernate.engine.jdbc.spi.JdbcServices;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.service.Service;
import org.hibernate.service.ServiceRegistry;
import org.hibernate.service.spi.ServiceBinding;
import org.hibernate.service.spi.ServiceRegistryImplementor;
import org.hibernate.sql.exec.spi.ExecutionContext;
import org.hibernate.sql.exec.spi.JdbcMutationExecutor;
import org.hibernate.sql.exec.spi.JdbcOperationQuery;
import org.hibernate.sql.exec.spi.JdbcParameterBindings;
import org.hibernate.sql.exec.spi.JdbcSelectExecutor;
import org.hibernate.sql.model.MutationOperationGroup;
import org.hibernate.sql.results.jdbc.spi.JdbcValuesMappingProducer;
import org.hibernate.sql.results.jdbc.spi.JdbcValuesMappingProducerProvider;
import org.hibernate.tool.schema.spi.SchemaManagementTool;
import org.jspecify.annotations.Nullable;

/**
 * Decorates the Hibernate services that execute statements.
 */
public final class ServiceDecorators {

    private final Function<SessionFactoryImplementor, @Nullable StatementListener> listeners;
    private final RowRecord.Finder records;
    private final ProcedureObserver procedures;

    private ServiceDecorators(
            Function<SessionFactoryImplementor, @Nullable StatementListener> listeners, RowRecord.Finder records) {
        this.listeners = listeners;
        this.records = records;
        procedures = new ProcedureObserver(listeners);
    }

    /**
     * Decorates the services, unless that has been done. A session factory looks up {@link JdbcServices} before it starts its cache.
     *
     * @param listeners returns null for a session factory without a cache
     * @param afterSchemaReset follows the creation or truncation of tables
     * @param afterSchemaGeneration follows their creation or update
     */
    public static void install(
            ServiceRegistryImplementor registry,
            ProviderDecorator connections,
            Function<SessionFactoryImplementor, @Nullable StatementListener> listeners,
            RowRecord.Finder records,
            Runnable afterSchemaReset,
            Runnable afterSchemaGeneration) {
        ServiceDecorators decorators = new ServiceDecorators(listeners, records);
        replace(registry, JdbcServices.class, decorators::decorate);
        replace(registry, ConnectionProvider.class, connections::decorate);
        replace(registry, MultiTenantConnectionProvider.class, connections::decorate);
        replace(registry, JdbcValuesMappingProducerProvider.class, decorators::decorate);
        replace(registry, MutationExecutorService.class, decorators::decorate);
        replace(
                registry,
                SchemaManagementTool.class,
                new SchemaToolDecorator(registry, afterSchemaReset, afterSchemaGeneration));
    }

    /** Gives the decorated services to a session factory that has looked them up earlier, because its region factory is wrapped. */
    public static void adopt(SessionFactoryImplementor factory) {
        if (isDecorated(factory.getJdbcServices())) {
            return;
        }
        List<String> missing = Coupling.missing(Coupling.Need.WRAPPED_FACTORY);
        if (!missing.isEmpty()) {
            throw CouplingCheck.unsupported(missing, ", or do not wrap the region factory");
        }
        ServiceRegistry services = factory.getServiceRegistry();
        ((Map<?, ?>) Coupling.MEMOIZED_SERVICES.get(services)).remove(JdbcServices.class);
        Members.set(Coupling.FACTORY_JDBC_SERVICES.member(), factory, services.requireService(JdbcServices.class));
    }

    public static boolean isDecorated(Object service) {
        return Proxies.isProxy(service)
                || DecoratedJdbcServices.isInstance(service)
                || service instanceof SchemaToolDecorator.StandardTool;
    }

    private static <S extends Service> void replace(
            ServiceRegistryImplementor registry, Class<S> role, UnaryOperator<S> decorator) {
        ServiceBinding<S> binding = registry.locateServiceBinding(role);
        // Initializes the service in its own registry, so that the session factory's does not memoize the original.
        if (binding != null
                && binding.getLifecycleOwner() instanceof ServiceRegistry owner
                && owner.getService(role) != null
                && !isDecorated(binding.getService())) {
            binding.setService(decorator.apply(binding.getService()));
        }
    }

    private record BoundStatements(
            MutationExecutor executor,
            MutationOperationGroup operations,
            BatchKeyAccess batch,
            SharedSessionContractImplementor session)
            implements Mutation.Statements {
        @Override
        public BoundValues values(String table) {
            return BoundValues.of(executor.getJdbcValueBindings().getBindingGroup(table));
        }

        @Override
        public String sql() {
            return IntStream.range(0, operations.getNumberOfOperations())
                    .mapToObj(i -> Coupling.MUTATION_OPERATION.getOrNull(operations, i))
                    .map(each -> each != null && Coupling.MUTATION_SQL.isMemberOf(each)
                            ? (String) Coupling.MUTATION_SQL.get(each)
                            : "")
                    .filter(sql -> !sql.isEmpty())
                    .collect(Collectors.joining("; "));
        }

        @Override
        public boolean arePlainUpdates() {
            return IntStream.range(0, operations.getNumberOfOperations())
                    .mapToObj(i -> Coupling.MUTATION_OPERATION.getOrNull(operations, i))
                    .allMatch(each -> each != null && each.getClass() == Coupling.PLAIN_UPDATE.owner());
        }

        @Override
        public boolean executeEarlier() {
            session.getJdbcCoordinator().conditionallyExecuteBatch(batch.getBatchKey());
            return true;
        }
    }

    private MutationExecutorService decorate(MutationExecutorService service) {
        return Proxies.of(MutationExecutorService.class, service, (factoryMethod, context, creation) -> {
            Object created = creation.proceed();
            if (!(created instanceof MutationExecutor executor)) {
                return created;
            }
            MutationOperationGroup operations = (MutationOperationGroup) context[1];
            SharedSessionContractImplementor session = (SharedSessionContractImplementor) context[2];
            StatementListener listener = listeners.apply(session.getFactory());
            if (listener == null) {
                return created;
            }
            return Proxies.of(
                    MutationExecutor.class,
                    created,
                    (method, arguments, invocation) -> Coupling.EXECUTE_MUTATION.hasName(method)
                            ? execute(
                                    invocation,
                                    listener,
                                    session,
                                    listener.beforeMutation(
                                            session,
                                            Mutation.of(
                                                    operations,
                                                    arguments[0],
                                                    new BoundStatements(
                                                            executor,
                                                            operations,
                                                            (BatchKeyAccess) context[0],
                                                            session))))
                            : invocation.proceed());
        });
    }

    private JdbcValuesMappingProducerProvider decorate(JdbcValuesMappingProducerProvider provider) {
        return Proxies.of(JdbcValuesMappingProducerProvider.class, provider, (method, arguments, invocation) -> {
            if (Coupling.BUILD_RESULT_MAPPING.hasName(method)) {
                procedures.onResultMapping((String) arguments[0], (Boolean) arguments[1]);
            }
            Object result = invocation.proceed();
            return result instanceof JdbcValuesMappingProducer producer
                            && Coupling.BUILD_PRODUCER.hasName(method)
                            && listeners.apply((SessionFactoryImplementor) arguments[1]) != null
                    ? GeneratedSelect.mark(producer, arguments[0], records)
                    : result;
        });
    }

    private JdbcServices decorate(JdbcServices services) {
        JdbcMutationExecutor mutations = Proxies.of(
                JdbcMutationExecutor.class,
                services.getJdbcMutationExecutor(),
                (_, arguments, invocation) -> aroundStatement(arguments, invocation, null));
        JdbcSelectExecutor standard = services.getJdbcSelectExecutor();
        JdbcSelectExecutor observing = ColumnObserver.decorate(standard, listeners);
        JdbcSelectExecutor selects = Proxies.of(
                JdbcSelectExecutor.class,
                standard,
                (_, arguments, invocation) -> aroundStatement(arguments, invocation, observing));
        return DecoratedJdbcServices.of(services, selects, mutations, procedures);
    }

    /** @param observing executes the selects that use the query cache; null for a mutation */
    private @Nullable Object aroundStatement(
            Object @Nullable [] arguments, Proxies.Invocation invocation, @Nullable JdbcSelectExecutor observing)
            throws Throwable {
        if (arguments != null && arguments[0] instanceof JdbcOperationQuery statement) {
            for (int i = 0; i < arguments.length; i++) {
                if (arguments[i] instanceof ExecutionContext original) {
                    StatementListener listener =
                            listeners.apply(original.getSession().getFactory());
                    if (listener == null) {
                        break;
                    }
                    Proxies.Invocation call = observing != null && ImpliedHints.apply(invocation, listener)
                            ? invocation.on(observing)
                            : invocation;
                    ExecutionContext context = (ExecutionContext) arguments[i];
                    JdbcParameterBindings parameters =
                            arguments[1] instanceof JdbcParameterBindings bound ? bound : null;
                    Runnable after = listener.beforeStatement(context, statement, parameters);
                    boolean isSelect = observing != null;
                    if (isSelect) {
                        ConnectionObserver.beforeSelect(statement, context);
                    }
                    Object result = execute(call, listener, context.getSession(), after);
                    if (result instanceof ScrollableResults || result instanceof Stream) {
                        ConnectionObserver.onCursorOpened(context.getSession());
                        listener.onCursorOpened(context, statement, parameters);
                    } else {
                        listener.onResult(context, statement, parameters, result);
                        if (isSelect) {
                            AbsentTargets.repairAfter(context);
                        }
                    }
                    return result;
                }
            }
        }
        return invocation.proceed();
    }

    private static @Nullable Object execute(
            Proxies.Invocation statement,
            StatementListener listener,
            SharedSessionContractImplementor session,
            Runnable after)
            throws Throwable {
        try {
            return statement.proceed();
        } catch (RuntimeException e) {
            listener.onFailure(session, e);
            throw e;
        } finally {
            ConnectionObserver.onOperation(session);
            after.run();
        }
    }
}
