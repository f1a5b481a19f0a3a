package io.concordcache.hibernate.compat.connection;

import io.concordcache.hibernate.compat.reflect.Coupling;
import io.concordcache.hibernate.compat.reflect.Members;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.resource.jdbc.spi.JdbcSessionContext;
import org.hibernate.resource.jdbc.spi.StatementInspector;
import org.jspecify.annotations.Nullable;

/** Shows what the application's {@link StatementInspector} does to the statements on a session's connection. Confined to the session's thread. */
public final class InspectorObserver implements StatementInspector {
    private static final long serialVersionUID = 1;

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

    private final StatementInspector inspector;
    private final transient Listener listener;
    private transient boolean hasRewritten;

    private InspectorObserver(StatementInspector inspector, Listener listener) {
        this.inspector = inspector;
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
        StatementInspector given = SqlObserver.unwrap(context.getStatementInspector());
        // A session can inherit the inspector of another.
        StatementInspector inspector = given instanceof InspectorObserver other ? other.inspector : given;
        boolean isFactorys =
                inspector == owner.getFactory().getSessionFactoryOptions().getStatementInspector();
        if (isFactorys
                || !inspector
                        .getClass()
                        .getName()
                        .equals("org.hibernate.resource.jdbc.internal.EmptyStatementInspector")) {
            Members.set(
                    Coupling.STATEMENT_INSPECTOR.member(),
                    context,
                    new InspectorObserver(inspector, listeners.apply(isFactorys ? null : originOf(inspector))));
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
        JdbcSessionContext context =
                session.getJdbcCoordinator().getJdbcSessionOwner().getJdbcSessionContext();
        return SqlObserver.unwrap(context.getStatementInspector()) instanceof InspectorObserver observer
                ? observer
                : null;
    }

    /** Returns null if the session's statements pass no inspector. */
    public static @Nullable Listener listenerOf(SharedSessionContractImplementor session) {
        return of(session) instanceof InspectorObserver observer ? observer.listener : null;
    }

    /** Returns whether the statement that is being prepared does something else than Hibernate expects. */
    static boolean hasRewritten(SharedSessionContractImplementor session) {
        return of(session) instanceof InspectorObserver observer && observer.hasRewritten;
    }

    @Override
    public String inspect(String sql) {
        String inspected = Objects.requireNonNullElse(inspector.inspect(sql), sql);
        hasRewritten = listener.isRewritten(sql, inspected);
        return inspected;
    }

    private Object writeReplace() {
        return inspector;
    }
}
