package io.concordcache.hibernate.compat;

import io.concordcache.hibernate.compat.connection.Callers;
import io.concordcache.hibernate.compat.connection.ConnectionObserver;
import io.concordcache.hibernate.compat.connection.DeclaredCall;
import io.concordcache.hibernate.compat.reflect.Coupling;
import io.concordcache.hibernate.compat.reflect.Proxies;
import io.concordcache.hibernate.compat.statement.StatementListener;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.hibernate.dialect.Dialect;
import org.hibernate.engine.jdbc.env.spi.JdbcEnvironment;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.procedure.spi.CallableStatementSupport;
import org.hibernate.procedure.spi.ProcedureCallImplementor;
import org.jspecify.annotations.Nullable;

/**
 * Notices that a procedure call is about to execute. Hibernate shows the call only to its dialect's {@link CallableStatementSupport}, so the call, and
 * no other caller, gets an environment with a substitute for the dialect. Thread-safe.
 */
final class ProcedureObserver {
    private static final Pattern NATIVE_QUERY = Pattern.compile("(?i)[(\\s]*(?:select|insert|update|delete|with)\\s");

    private final Function<SessionFactoryImplementor, @Nullable StatementListener> listeners;

    /** Finding the caller takes a look at the stack, which applications without procedures are spared. */
    private volatile boolean hasSeenCall;

    /** A call asks its dialect for nothing else. */
    private static final class SubstituteDialect extends Dialect {
        private final CallableStatementSupport support;

        SubstituteDialect(Dialect original, CallableStatementSupport support) {
            super(original.getVersion());
            this.support = support;
        }

        @Override
        public CallableStatementSupport getCallableStatementSupport() {
            return support;
        }
    }

    ProcedureObserver(Function<SessionFactoryImplementor, @Nullable StatementListener> listeners) {
        this.listeners = listeners;
    }

    /** Is told of the result mapping of each new native query or procedure call. The name of a dynamic one is the query's SQL. */
    void onResultMapping(@Nullable String name, boolean isDynamic) {
        if (!hasSeenCall
                && !(isDynamic && name != null && NATIVE_QUERY.matcher(name).lookingAt())
                && Callers.isNewProcedureCall()) {
            hasSeenCall = true;
        }
    }

    boolean hasSeenCall() {
        return hasSeenCall;
    }

    static boolean isCall(Class<?> caller) {
        return caller == Coupling.CALL_RESULT_MAPPINGS.member().getDeclaringClass();
    }

    /** Returns the environment for procedure calls. */
    JdbcEnvironment decorate(JdbcEnvironment environment) {
        Dialect original = environment.getDialect();
        Dialect substitute = new SubstituteDialect(
                original,
                Proxies.of(
                        CallableStatementSupport.class, original.getCallableStatementSupport(), this::aroundSupport));
        return Proxies.of(
                JdbcEnvironment.class,
                environment,
                (method, arguments, invocation) ->
                        invocation.method().getReturnType() == Dialect.class ? substitute : invocation.proceed());
    }

    private @Nullable Object aroundSupport(String method, Object[] arguments, Proxies.Invocation invocation)
            throws Throwable {
        Object result = invocation.proceed();
        if (Coupling.INTERPRET_CALL.hasName(method) && arguments[0] instanceof ProcedureCallImplementor<?> call) {
            SharedSessionContractImplementor session = call.getSession();
            StatementListener listener = listeners.apply(session.getFactory());
            if (listener != null) {
                DeclaredCall declared = DeclaredCall.of(call, listener);
                ConnectionObserver.beforeCall(
                        session,
                        declared == null && ConnectionObserver.isUnobserved(session)
                                ? DeclaredCall.withoutSpaces(session, listener)
                                : declared);
            }
        }
        return result;
    }
}
