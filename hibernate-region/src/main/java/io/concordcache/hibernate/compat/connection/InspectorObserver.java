package io.concordcache.hibernate.compat.connection;

import io.concordcache.hibernate.compat.reflect.Coupling;
import io.concordcache.hibernate.compat.reflect.Members;
import io.concordcache.hibernate.compat.reflect.Proxies;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.hibernate.engine.jdbc.spi.JdbcCoordinator;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.resource.jdbc.spi.JdbcSessionContext;
import org.hibernate.resource.jdbc.spi.StatementInspector;
import org.jspecify.annotations.Nullable;

/**
 * Shows what the application's {@link StatementInspector} does to the statements on a session's connection. It takes the inspector's place only while a
 * statement is prepared, because applications ask the session for their inspector and cast it. Confined to the session's thread.
 */
public final class InspectorObserver implements Proxies.Advice {
    /** Since version 7, Hibernate puts the inspector of each session into a lambda of its own. */
    private static final ClassValue<Optional<Field>> CAPTURED = new ClassValue<>() {
        @Override
        protected Optional<Field> computeValue(Class<?> type) {
            List<Field> fields =
                    type.isHidden() && isHibernates(type) ? Members.fields(type).toList() : List.of();
            return fields.size() == 1
                    ? Optional.of(fields.getFirst()).filter(Field::trySetAccessible)
                    : Optional.empty();
        }
    };

    /** Is called before each statement is prepared. */
    public interface Listener {
        /** Returns whether the inspector has changed what the statement does. */
        boolean isRewritten(String original, String inspected);
    }

    /** What the inspector has made of a statement that has not been prepared. */
    private record Preview(String original, String inspected, boolean isRewritten) {}

    private final JdbcSessionContext context;
    private final StatementInspector application;
    private final Listener listener;
    private boolean hasRewritten;

    /** The latest since the last statement. */
    private @Nullable Preview preview;

    private InspectorObserver(JdbcSessionContext context, StatementInspector application, Listener listener) {
        this.context = context;
        this.application = application;
        this.listener = listener;
    }

    /**
     * Does nothing if the session has no inspector.
     *
     * @param listeners receives the object that the application has passed for this session, or null if the inspector is the factory's
     */
    @SuppressWarnings("ReferenceEquality") // identity is meant
    public static void observe(SharedSessionContractImplementor owner, Function<@Nullable Object, Listener> listeners) {
        JdbcSessionContext context = owner.getJdbcSessionContext();
        StatementInspector inspector = SqlObserver.unwrap(context.getStatementInspector());
        boolean isFactorys =
                inspector == owner.getFactory().getSessionFactoryOptions().getStatementInspector();
        if (isFactorys
                || !inspector
                        .getClass()
                        .getName()
                        .equals("org.hibernate.resource.jdbc.internal.EmptyStatementInspector")) {
            var observer =
                    new InspectorObserver(context, inspector, listeners.apply(isFactorys ? null : originOf(inspector)));
            JdbcCoordinator coordinator = (JdbcCoordinator) Proxies.targetOf(owner.getJdbcCoordinator());
            var _ = coordinator.getStatementPreparer(); // both are created on demand
            var _ = coordinator.getMutationStatementPreparer();
            Proxies.decorate(Coupling.STATEMENT_PREPARER.member(), coordinator, observer);
            Proxies.decorate(Coupling.MUTATION_PREPARER.member(), coordinator, observer);
        }
    }

    private static boolean isHibernates(Class<?> type) {
        return type.getName().startsWith("org.hibernate.engine.creation.")
                || type.getName().startsWith("org.hibernate.internal.");
    }

    private static Object originOf(Object inspector) {
        return CAPTURED.get(inspector.getClass())
                .map(field -> Members.get(field, inspector))
                .map(InspectorObserver::originOf)
                .orElse(inspector);
    }

    /** A session that shares another's connection also uses its inspector. */
    private static @Nullable InspectorObserver of(SharedSessionContractImplementor session) {
        return Proxies.adviceOf(session.getJdbcCoordinator().getStatementPreparer())
                        instanceof InspectorObserver observer
                ? observer
                : null;
    }

    /** Returns null if the session's statements pass no inspector. */
    public static @Nullable Listener listenerOf(SharedSessionContractImplementor session) {
        return of(session) instanceof InspectorObserver observer ? observer.listener : null;
    }

    /** Shows a select to the inspector and the listener without running it. Returns true also if the inspector throws, as it then will for the statement. */
    public static boolean wouldRewrite(SharedSessionContractImplementor session, String sql) {
        return of(session) instanceof InspectorObserver observer && observer.wouldRewrite(sql);
    }

    private boolean wouldRewrite(String sql) {
        Preview last = preview;
        String inspected;
        try {
            inspected = Objects.requireNonNullElse(application.inspect(sql), sql);
        } catch (RuntimeException _) {
            return true;
        }
        if (last == null || !last.original.equals(sql) || !last.inspected.equals(inspected)) {
            last = new Preview(sql, inspected, listener.isRewritten(sql, inspected));
            preview = last;
        }
        return last.isRewritten;
    }

    /** Reuses the rewrite that has just refused a hit, because an inspector may rewrite only the next statement that it sees. */
    private String inspect(StatementInspector inspector, String sql) {
        Preview last = preview;
        preview = null;
        if (last != null && last.isRewritten && last.original.equals(sql)) {
            SqlObserver.report(inspector, last.inspected);
            return last.inspected;
        }
        return Objects.requireNonNullElse(inspector.inspect(sql), sql);
    }

    /** Returns whether the statement that is being prepared does something else than Hibernate expects. */
    static boolean hasRewritten(SharedSessionContractImplementor session) {
        return of(session) instanceof InspectorObserver observer && observer.hasRewritten;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // identity is meant
    public @Nullable Object around(String method, Object[] arguments, Proxies.Invocation invocation) throws Throwable {
        StatementInspector inspector = context.getStatementInspector();
        StatementInspector observing = sql -> {
            String inspected = inspect(inspector, sql);
            hasRewritten = listener.isRewritten(sql, inspected);
            return inspected;
        };
        Members.set(Coupling.STATEMENT_INSPECTOR.member(), context, observing);
        try {
            return invocation.proceed();
        } finally {
            if (context.getStatementInspector() == observing) { // otherwise an SqlObserver has been added around it
                Members.set(Coupling.STATEMENT_INSPECTOR.member(), context, inspector);
            }
        }
    }
}
