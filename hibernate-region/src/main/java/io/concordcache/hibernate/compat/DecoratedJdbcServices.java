package io.concordcache.hibernate.compat;

import org.hibernate.dialect.Dialect;
import org.hibernate.engine.jdbc.LobCreationContext;
import org.hibernate.engine.jdbc.LobCreator;
import org.hibernate.engine.jdbc.connections.spi.JdbcConnectionAccess;
import org.hibernate.engine.jdbc.env.spi.ExtractedDatabaseMetaData;
import org.hibernate.engine.jdbc.env.spi.JdbcEnvironment;
import org.hibernate.engine.jdbc.spi.JdbcServices;
import org.hibernate.engine.jdbc.spi.SqlExceptionHelper;
import org.hibernate.engine.jdbc.spi.SqlStatementLogger;
import org.hibernate.service.spi.Stoppable;
import org.hibernate.sql.ast.spi.ParameterMarkerStrategy;
import org.hibernate.sql.exec.spi.JdbcMutationExecutor;
import org.hibernate.sql.exec.spi.JdbcSelectExecutor;
import org.jspecify.annotations.Nullable;

/** Replaces the executors of statements. Not a dynamic proxy, because Hibernate asks it for the dialect all the time. Thread-safe. */
@SuppressWarnings("serial") // as Hibernate's own, it is never serialized
final class DecoratedJdbcServices implements JdbcServices, Stoppable {
    private static final StackWalker STACK = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

    private final JdbcServices target;
    private final JdbcSelectExecutor selects;
    private final JdbcMutationExecutor mutations;
    private final ProcedureObserver procedures;
    private volatile @Nullable JdbcEnvironment environmentOfCalls;

    DecoratedJdbcServices(
            JdbcServices target,
            JdbcSelectExecutor selects,
            JdbcMutationExecutor mutations,
            ProcedureObserver procedures) {
        this.procedures = procedures;
        this.target = target;
        this.selects = selects;
        this.mutations = mutations;
    }

    @Override
    public JdbcSelectExecutor getJdbcSelectExecutor() {
        return selects;
    }

    @Override
    public JdbcMutationExecutor getJdbcMutationExecutor() {
        return mutations;
    }

    @Override
    public void stop() {
        if (target instanceof Stoppable service) {
            service.stop();
        }
    }

    @Override
    public JdbcEnvironment getJdbcEnvironment() {
        if (!procedures.hasSeenCall() || !ProcedureObserver.isCall(STACK.getCallerClass())) {
            return target.getJdbcEnvironment();
        }
        JdbcEnvironment known = environmentOfCalls;
        if (known == null) {
            known = procedures.decorate(target.getJdbcEnvironment());
            environmentOfCalls = known;
        }
        return known;
    }

    @Override
    public JdbcConnectionAccess getBootstrapJdbcConnectionAccess() {
        return target.getBootstrapJdbcConnectionAccess();
    }

    @Override
    public Dialect getDialect() {
        return target.getDialect();
    }

    @Override
    public SqlStatementLogger getSqlStatementLogger() {
        return target.getSqlStatementLogger();
    }

    @Override
    public ParameterMarkerStrategy getParameterMarkerStrategy() {
        return target.getParameterMarkerStrategy();
    }

    @Override
    public SqlExceptionHelper getSqlExceptionHelper() {
        return target.getSqlExceptionHelper();
    }

    @Override
    public ExtractedDatabaseMetaData getExtractedMetaDataSupport() {
        return target.getExtractedMetaDataSupport();
    }

    @Override
    public LobCreator getLobCreator(LobCreationContext context) {
        return target.getLobCreator(context);
    }
}
