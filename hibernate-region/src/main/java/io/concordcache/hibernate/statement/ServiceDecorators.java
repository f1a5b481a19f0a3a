package io.concordcache.hibernate.statement;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.hibernate.engine.jdbc.mutation.MutationExecutor;
import org.hibernate.engine.jdbc.mutation.spi.MutationExecutorService;
import org.hibernate.engine.jdbc.spi.JdbcServices;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.service.Service;
import org.hibernate.service.ServiceRegistry;
import org.hibernate.service.spi.ServiceBinding;
import org.hibernate.service.spi.ServiceRegistryImplementor;
import org.hibernate.service.spi.Stoppable;
import org.hibernate.sql.exec.spi.ExecutionContext;
import org.hibernate.sql.exec.spi.JdbcMutationExecutor;
import org.hibernate.sql.exec.spi.JdbcOperationQuery;
import org.hibernate.sql.exec.spi.JdbcSelectExecutor;
import org.hibernate.sql.model.MutationOperationGroup;
import org.hibernate.tool.schema.TargetType;
import org.hibernate.tool.schema.spi.SchemaCreator;
import org.hibernate.tool.schema.spi.SchemaManagementTool;
import org.hibernate.tool.schema.spi.SchemaMigrator;
import org.hibernate.tool.schema.spi.SchemaTruncator;
import org.hibernate.tool.schema.spi.TargetDescriptor;
import org.jspecify.annotations.Nullable;

/**
 * Decorates the Hibernate services that execute statements. Uses dynamic proxies, because the services' signatures differ between Hibernate versions.
 */
public final class ServiceDecorators {
    interface Invocation {
        @Nullable
        Object proceed() throws Throwable;
    }

    interface Advice {
        @Nullable
        Object around(String method, Object[] arguments, Invocation invocation) throws Throwable;
    }

    private record Handler(Object target, Advice advice) implements InvocationHandler {
        @Override
        public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
            return advice.around(method.getName(), arguments, () -> {
                try {
                    return method.invoke(target, arguments);
                } catch (InvocationTargetException e) {
                    throw e.getTargetException();
                }
            });
        }
    }

    private final Function<SessionFactoryImplementor, @Nullable StatementListener> listeners;
    private final Runnable afterSchemaReset;
    private final Runnable afterSchemaGeneration;

    private ServiceDecorators(
            Function<SessionFactoryImplementor, @Nullable StatementListener> listeners,
            Runnable afterSchemaReset,
            Runnable afterSchemaGeneration) {
        this.listeners = listeners;
        this.afterSchemaReset = afterSchemaReset;
        this.afterSchemaGeneration = afterSchemaGeneration;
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
            Function<SessionFactoryImplementor, @Nullable StatementListener> listeners,
            Runnable afterSchemaReset,
            Runnable afterSchemaGeneration) {
        ServiceDecorators decorators = new ServiceDecorators(listeners, afterSchemaReset, afterSchemaGeneration);
        replace(registry, JdbcServices.class, decorators::decorate);
        replace(registry, MutationExecutorService.class, decorators::decorate);
        replace(registry, SchemaManagementTool.class, decorators::decorate);
    }

    public static boolean isDecorated(Object service) {
        return Proxy.isProxyClass(service.getClass()) && Proxy.getInvocationHandler(service) instanceof Handler;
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

    static <T> T proxy(Class<T> type, Object target, Advice advice) {
        Class<?>[] types = target instanceof Stoppable ? new Class<?>[] {type, Stoppable.class} : new Class<?>[] {type};
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), types, new Handler(target, advice)));
    }

    private static @Nullable Object proceed(Invocation invocation, Runnable after) throws Throwable {
        try {
            return invocation.proceed();
        } finally {
            after.run();
        }
    }

    private MutationExecutorService decorate(MutationExecutorService service) {
        return proxy(MutationExecutorService.class, service, (factoryMethod, context, creation) -> {
            Object created = creation.proceed();
            if (!(created instanceof MutationExecutor)) {
                return created;
            }
            MutationOperationGroup operations = (MutationOperationGroup) context[1];
            SharedSessionContractImplementor session = (SharedSessionContractImplementor) context[2];
            StatementListener listener = listeners.apply(session.getFactory());
            if (listener == null) {
                return created;
            }
            return proxy(
                    MutationExecutor.class,
                    created,
                    (method, arguments, invocation) -> method.equals("execute")
                            ? proceed(
                                    invocation, listener.beforeMutation(session, Mutation.of(operations, arguments[0])))
                            : invocation.proceed());
        });
    }

    private JdbcServices decorate(JdbcServices services) {
        JdbcMutationExecutor mutations =
                proxy(JdbcMutationExecutor.class, services.getJdbcMutationExecutor(), this::aroundStatement);
        JdbcSelectExecutor selects =
                proxy(JdbcSelectExecutor.class, services.getJdbcSelectExecutor(), this::aroundStatement);
        return proxy(JdbcServices.class, services, (method, arguments, invocation) -> switch (method) {
            case "getJdbcMutationExecutor" -> mutations;
            case "getJdbcSelectExecutor" -> selects;
            default -> invocation.proceed();
        });
    }

    private @Nullable Object aroundStatement(String method, Object @Nullable [] arguments, Invocation invocation)
            throws Throwable {
        if (arguments != null && arguments[0] instanceof JdbcOperationQuery statement) {
            for (Object argument : arguments) {
                if (argument instanceof ExecutionContext context) {
                    StatementListener listener =
                            listeners.apply(context.getSession().getFactory());
                    if (listener == null) {
                        break;
                    }
                    return proceed(
                            invocation,
                            BulkStatements.isWrite(statement)
                                    ? listener.beforeBulkStatement(context.getSession(), statement)
                                    : listener.beforeQuery(context.getSession(), statement));
                }
            }
        }
        return invocation.proceed();
    }

    private SchemaManagementTool decorate(SchemaManagementTool tool) {
        return proxy(SchemaManagementTool.class, tool, (method, arguments, invocation) -> switch (method) {
            case "getSchemaCreator" ->
                observe(SchemaCreator.class, invocation, () -> {
                    afterSchemaReset.run();
                    afterSchemaGeneration.run();
                });
            case "getSchemaMigrator" -> observe(SchemaMigrator.class, invocation, afterSchemaGeneration);
            case "getSchemaTruncator" -> observe(SchemaTruncator.class, invocation, afterSchemaReset);
            default -> invocation.proceed();
        });
    }

    private static <T> T observe(Class<T> type, Invocation getter, Runnable afterDatabaseChange) throws Throwable {
        return proxy(
                type,
                Objects.requireNonNull(getter.proceed()),
                (method, arguments, invocation) -> method.startsWith("do")
                                && Stream.of(arguments)
                                        .anyMatch(each -> each instanceof TargetDescriptor target
                                                && target.getTargetTypes().contains(TargetType.DATABASE))
                        ? proceed(invocation, afterDatabaseChange)
                        : invocation.proceed());
    }
}
