package io.concordcache.hibernate.compat.connection;

import io.concordcache.hibernate.compat.reflect.Coupling;
import io.concordcache.hibernate.compat.reflect.Members;
import java.util.Objects;
import java.util.function.Consumer;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.resource.jdbc.spi.JdbcSessionContext;
import org.hibernate.resource.jdbc.spi.StatementInspector;

/** Reports the SQL of all statements that Hibernate prepares on a session's connection. No other hook sees a procedure call. */
public final class SqlObserver implements StatementInspector {
    private static final long serialVersionUID = 1;

    private final StatementInspector inspector;
    private final transient Consumer<String> listener;

    private SqlObserver(StatementInspector inspector, Consumer<String> listener) {
        this.inspector = inspector;
        this.listener = listener;
    }

    public static void observe(SharedSessionContractImplementor owner, Consumer<String> listener) {
        JdbcSessionContext context = owner.getJdbcSessionContext();
        Members.set(
                Coupling.STATEMENT_INSPECTOR.member(),
                context,
                new SqlObserver(context.getStatementInspector(), listener));
    }

    static StatementInspector unwrap(StatementInspector inspector) {
        return inspector instanceof SqlObserver observer ? observer.inspector : inspector;
    }

    /** Reports a statement that the application's inspector has seen earlier. */
    static void report(StatementInspector inspector, String inspected) {
        if (inspector instanceof SqlObserver observer) {
            observer.listener.accept(inspected);
        }
    }

    @Override
    public String inspect(String sql) {
        String inspected = Objects.requireNonNullElse(inspector.inspect(sql), sql);
        listener.accept(inspected);
        return inspected;
    }

    private Object writeReplace() {
        return inspector;
    }
}
