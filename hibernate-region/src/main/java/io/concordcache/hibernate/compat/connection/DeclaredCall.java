package io.concordcache.hibernate.compat.connection;

import io.concordcache.hibernate.compat.reflect.Coupling;
import io.concordcache.hibernate.compat.reflect.Proxies;
import io.concordcache.hibernate.compat.statement.StatementListener;
import java.lang.reflect.Constructor;
import java.sql.CallableStatement;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.hibernate.JDBCException;
import org.hibernate.action.internal.BulkOperationCleanupAction;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.procedure.spi.ProcedureCallImplementor;
import org.hibernate.query.SynchronizeableQuery;
import org.hibernate.sql.exec.spi.JdbcOperationQuery;
import org.jspecify.annotations.Nullable;

/** One execution of a procedure call that declares query spaces, or whose connection is unobserved. Hibernate runs it without an executor, so its JDBC statement reports it. */
public final class DeclaredCall {
    private final SharedSessionContractImplementor session;
    private final Set<String> spaces;
    private final StatementListener listener;

    private DeclaredCall(SharedSessionContractImplementor session, Set<String> spaces, StatementListener listener) {
        this.session = session;
        this.spaces = spaces;
        this.listener = listener;
    }

    /**
     * Returns null if the call declares nothing. Hibernate mixes the tables of result classes with the declared ones, so they count only if the call
     * evidently writes.
     */
    public static @Nullable DeclaredCall of(ProcedureCallImplementor<?> call, StatementListener listener) {
        Collection<String> spaces = ((SynchronizeableQuery) call).getSynchronizedQuerySpaces();
        return spaces.isEmpty() || (spacesOfResults(call).containsAll(spaces) && !Callers.isExecuteUpdate())
                ? null
                : new DeclaredCall(call.getSession(), Set.copyOf(spaces), listener);
    }

    public static DeclaredCall withoutSpaces(SharedSessionContractImplementor session, StatementListener listener) {
        return new DeclaredCall(session, Set.of(), listener);
    }

    private static Set<String> spacesOfResults(ProcedureCallImplementor<?> call) {
        Set<String> spaces = new HashSet<>();
        Object mappings = Coupling.CALL_RESULT_MAPPINGS.get(call);
        for (Object mapping : mappings instanceof List<?> several ? several : List.of(mappings)) {
            for (Object builder : (List<?>) Coupling.RESULT_BUILDERS.get(mapping)) {
                if (Coupling.CALL_RESULT_CLASS.isMemberOf(builder)) {
                    Collections.addAll(
                            spaces,
                            ((EntityPersister) Coupling.CALL_RESULT_CLASS.get(builder)).getSynchronizedQuerySpaces());
                }
            }
        }
        return spaces;
    }

    /**
     * Has Hibernate clear the roles that it clears for a native statement, and returns the query spaces that it invalidates for one. Its action is not
     * scheduled, because Concord's locks end without it.
     */
    public static Set<String> clearRoles(SharedSessionContractImplementor session, JdbcOperationQuery statement) {
        return Set.of(new BulkOperationCleanupAction(session, statement.getAffectedTableNames()).getPropertySpaces());
    }

    /** Returns the connection on which Hibernate prepares the call. */
    Connection observe(Connection connection, Runnable onPrepared) {
        return Proxies.of(Connection.class, connection, (method, arguments, invocation) -> {
            Object result = invocation.proceed();
            if (!method.equals("prepareCall") || result == null) {
                return result;
            }
            onPrepared.run();
            String sql = (String) arguments[0];
            return Proxies.of(
                    CallableStatement.class,
                    result,
                    (name, ignored, use) -> name.startsWith("execute") ? execute(sql, use) : use.proceed());
        });
    }

    private @Nullable Object execute(String sql, Proxies.Invocation execution) throws Throwable {
        Runnable after = listener.beforeCall(session, (JdbcOperationQuery)
                ((Constructor<?>) Coupling.NATIVE_MUTATION.member()).newInstance(sql, List.of(), spaces));
        try {
            return execution.proceed();
        } catch (SQLException e) {
            listener.onFailure(session, new JDBCException("the procedure call has failed", e));
            throw e;
        } finally {
            after.run();
        }
    }
}
