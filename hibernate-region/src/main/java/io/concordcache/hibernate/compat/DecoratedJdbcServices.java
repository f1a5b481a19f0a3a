package io.concordcache.hibernate.compat;

import io.concordcache.hibernate.compat.reflect.Proxies;
import java.lang.StackWalker.Option;
import java.lang.StackWalker.StackFrame;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Set;
import org.hibernate.engine.jdbc.env.spi.JdbcEnvironment;
import org.hibernate.engine.jdbc.spi.JdbcServices;
import org.hibernate.service.spi.Stoppable;
import org.hibernate.sql.exec.spi.JdbcMutationExecutor;
import org.hibernate.sql.exec.spi.JdbcSelectExecutor;
import org.jspecify.annotations.Nullable;

/** Replaces the executors of statements. The methods that Hibernate calls all the time are forwarded without reflection. Thread-safe. */
final class DecoratedJdbcServices implements InvocationHandler {
    private static final StackWalker STACK =
            StackWalker.getInstance(Set.of(Option.RETAIN_CLASS_REFERENCE, Option.DROP_METHOD_INFO));

    private final JdbcServices target;
    private final JdbcSelectExecutor selects;
    private final JdbcMutationExecutor mutations;
    private final ProcedureObserver procedures;
    private volatile @Nullable JdbcEnvironment environmentOfCalls;

    private DecoratedJdbcServices(
            JdbcServices target,
            JdbcSelectExecutor selects,
            JdbcMutationExecutor mutations,
            ProcedureObserver procedures) {
        this.procedures = procedures;
        this.target = target;
        this.selects = selects;
        this.mutations = mutations;
    }

    static JdbcServices of(
            JdbcServices target,
            JdbcSelectExecutor selects,
            JdbcMutationExecutor mutations,
            ProcedureObserver procedures) {
        Class<?>[] types = target instanceof Stoppable
                ? new Class<?>[] {JdbcServices.class, Stoppable.class}
                : new Class<?>[] {JdbcServices.class};
        return (JdbcServices) Proxy.newProxyInstance(
                JdbcServices.class.getClassLoader(),
                types,
                new DecoratedJdbcServices(target, selects, mutations, procedures));
    }

    static boolean isInstance(Object service) {
        return service instanceof Proxy && Proxy.getInvocationHandler(service) instanceof DecoratedJdbcServices;
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments) throws Throwable {
        return switch (method.getName()) {
            case "getJdbcSelectExecutor" -> selects;
            case "getJdbcMutationExecutor" -> mutations;
            case "getJdbcEnvironment" -> environment();
            case "getDialect" -> target.getDialect();
            case "getSqlStatementLogger" -> target.getSqlStatementLogger();
            case "getSqlExceptionHelper" -> target.getSqlExceptionHelper();
            default -> new Proxies.Invocation(target, method, arguments).proceed();
        };
    }

    private JdbcEnvironment environment() {
        if (!procedures.hasSeenCall() || !isAskedByCall()) {
            return target.getJdbcEnvironment();
        }
        JdbcEnvironment known = environmentOfCalls;
        if (known == null) {
            known = procedures.decorate(target.getJdbcEnvironment());
            environmentOfCalls = known;
        }
        return known;
    }

    private static boolean isAskedByCall() {
        return STACK.walk(frames -> frames.map(StackFrame::getDeclaringClass)
                .dropWhile(each -> each == DecoratedJdbcServices.class || Proxy.isProxyClass(each))
                .findFirst()
                .filter(ProcedureObserver::isCall)
                .isPresent());
    }
}
