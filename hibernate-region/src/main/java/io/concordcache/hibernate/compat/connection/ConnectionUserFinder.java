package io.concordcache.hibernate.compat.connection;

import java.util.function.Supplier;
import org.hibernate.ConnectionReleaseMode;
import org.hibernate.SessionEventListener;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.spi.EventSource;
import org.jspecify.annotations.Nullable;

/**
 * Tells who takes a session's connection. Confined to the session's thread.
 *
 * <p>The cache must know when the application gets the connection, because it may then change rows or the isolation
 * level unseen. Hibernate, Spring and the application all take it through the same method. The stack tells them apart,
 * but a stack walk costs more than a cache hit. So this class recognizes Hibernate and Spring by the calls that always
 * precede theirs, and walks the stack only for anyone else and in any doubt.
 *
 * <h2>States</h2>
 *
 * <p>{@link Next} is what the last observed call has announced. {@link #find} answers from it, and returns to
 * {@code UNKNOWN}, where the stack decides. Only {@code BINDING} lasts for several answers, until the statement executes.
 *
 * <table>
 *   <caption>Transitions</caption>
 *   <tr><th>observed call<th>new state<th>answer of {@code find}
 *   <tr><td>{@link #beforeSelect}<td>{@code SELECT}<td>{@code NO_STATEMENT}, once a stack has shown that this version
 *       of Hibernate takes the connection there
 *   <tr><td>{@link #jdbcPrepareStatementStart}<td>{@code STATEMENT}<td>{@code HIBERNATE}
 *   <tr><td>{@link #jdbcPrepareStatementEnd} of a loader<td>{@code BINDING}<td>{@code HIBERNATE}
 *   <tr><td>{@link #onModeQuery} that is not Hibernate's own<td>{@code SPRING_BEGIN}<td>{@code SPRING_BEGIN}, outside a
 *       transaction, once a stack has shown that Spring prepares connections
 *   <tr><td>{@link #onConnectedQuery} after a {@code SPRING_BEGIN}<td>{@code SPRING_RESET}<td>{@code NO_STATEMENT}, if
 *       Spring has completed the transaction
 *   <tr><td>any other call<td>{@code UNKNOWN}<td>from the stack
 * </table>
 *
 * <p>While Spring's JDBC support borrows the connection, the answer is {@code SPRING_JDBC}, unless Hibernate has
 * announced a select or a statement.
 *
 * <h2>Expected sequences</h2>
 *
 * <ul>
 *   <li>A load by id that misses: {@code onOperation}, {@code beforeSelect}, perhaps {@code find},
 *       {@code jdbcPrepareStatementStart}, {@code find}, {@code jdbcPrepareStatementEnd}, a {@code find} for an array
 *       of keys, {@code jdbcExecuteStatementStart}, {@code onOperation}, {@code onModeQuery}.
 *   <li>A read-only transaction of Spring: {@code onModeQuery}, {@code find}, the application's work,
 *       {@code transactionCompletion}, {@code onConnectedQuery}, {@code find}.
 *   <li>{@code doWork}: {@code find} without an announcement.
 * </ul>
 *
 * <p>Hibernate itself also asks for the connection handling mode, once at the end of each operation, which must not
 * pass for Spring's question. {@link #ownModeQueries} counts these calls: it is 0 in a new session and after a
 * transaction, and 1 during an operation. After a statement, or while a cursor may be open, their number is unknown,
 * and the stack decides until the next operation or transaction.
 */
@SuppressWarnings("serial") // a session does not serialize its listeners
final class ConnectionUserFinder implements SessionEventListener {
    private static final int UNKNOWN_NUMBER = -1;

    /** A child session asks for the mode of its parent's connection while it is constructed. */
    private static final ThreadLocal<@Nullable Boolean> IS_OPENING_SESSION = new ThreadLocal<>();

    /** What is known for all sessions of a factory. Thread-safe. */
    static final class Environment {
        private final Supplier<SpringConnections> newConnections;
        private final SpringIsolation transaction;

        /** These are learned from the stack. Only some versions of Hibernate take the connection when a select begins. */
        private volatile boolean selectTakesConnection;

        private volatile boolean hasSpringBegun;
        private volatile @Nullable SpringConnections connections;

        Environment(Supplier<SpringConnections> newConnections, SpringIsolation transaction) {
            this.newConnections = newConnections;
            this.transaction = transaction;
        }

        void setOpeningSession(boolean isOpening) {
            if (hasSpringBegun) {
                IS_OPENING_SESSION.set(isOpening);
            }
        }
    }

    /** What the last call has announced. */
    private enum Next {
        UNKNOWN,
        SELECT,
        STATEMENT,
        /** The keys of a loader, for which the connection may create an array. A query's parameters can run the application's code. */
        BINDING,
        SPRING_BEGIN,
        SPRING_RESET
    }

    private final SharedSessionContractImplementor session;
    private final Environment environment;
    private Next next = Next.UNKNOWN;
    private boolean isLoaderUnprepared;
    private boolean isResetDue;

    /** Hibernate asks for the mode whenever the application closes a cursor. */
    private boolean mayHaveCursor;

    /** How often Hibernate will still ask for the connection handling mode, to end its last operation. */
    private int ownModeQueries;

    ConnectionUserFinder(SharedSessionContractImplementor session, Environment environment) {
        this.session = session;
        this.environment = environment;
    }

    ConnectionUser find() {
        ConnectionUser user = announced();
        if (user == null) {
            user = fromStack();
        }
        if (next != Next.BINDING) {
            next = Next.UNKNOWN;
        }
        if (user != ConnectionUser.NO_STATEMENT) {
            ownModeQueries = UNKNOWN_NUMBER;
        }
        isResetDue |= user == ConnectionUser.SPRING_BEGIN;
        return user;
    }

    private @Nullable ConnectionUser announced() {
        if (next == Next.STATEMENT) {
            return ConnectionUser.HIBERNATE;
        }
        if (next == Next.SELECT && environment.selectTakesConnection) {
            return ConnectionUser.NO_STATEMENT;
        }
        SpringConnections spring = environment.connections;
        if (spring != null && spring.isBorrowing()) {
            return ConnectionUser.SPRING_JDBC;
        }
        if (next == Next.SPRING_BEGIN && session instanceof EventSource && !session.isTransactionInProgress()) {
            return ConnectionUser.SPRING_BEGIN;
        }
        if (next == Next.SPRING_RESET && hasSpringCompleted()) {
            isResetDue = false;
            return ConnectionUser.NO_STATEMENT;
        }
        return next == Next.BINDING ? ConnectionUser.HIBERNATE : null;
    }

    /** Spring clears a transaction's attributes after the application's last callback. */
    private boolean hasSpringCompleted() {
        return !session.isTransactionInProgress()
                && !environment.transaction.isReadOnly()
                && environment.transaction.level() == null;
    }

    private ConnectionUser fromStack() {
        ConnectionUser user = Callers.connectionUser();
        switch (user) {
            case SPRING_BEGIN -> environment.hasSpringBegun = true;
            case SPRING_JDBC -> {
                if (environment.connections == null) {
                    environment.connections = environment.newConnections.get();
                }
            }
            case NO_STATEMENT -> {
                if (next == Next.SELECT) {
                    environment.selectTakesConnection = true;
                }
            }
            case HIBERNATE, APPLICATION -> {}
        }
        return user;
    }

    /** Spring asks for the mode before it prepares the connection. */
    void onModeQuery(ConnectionReleaseMode mode) {
        if (environment.hasSpringBegun && Boolean.TRUE.equals(IS_OPENING_SESSION.get())) {
            environment.setOpeningSession(false);
            ownModeQueries = UNKNOWN_NUMBER;
        }
        next = ownModeQueries == 0
                        && !mayHaveCursor
                        && environment.hasSpringBegun
                        && mode == ConnectionReleaseMode.ON_CLOSE
                ? Next.SPRING_BEGIN
                : Next.UNKNOWN;
        ownModeQueries = Math.max(UNKNOWN_NUMBER, ownModeQueries - 1);
    }

    /** Spring asks whether the session is connected before it resets the connection. */
    void onConnectedQuery() {
        next = isResetDue ? Next.SPRING_RESET : Next.UNKNOWN;
    }

    /** Notes the start or end of an operation, which may not need the connection. */
    void onOperation() {
        next = Next.UNKNOWN;
        isLoaderUnprepared = false;
        ownModeQueries = 1;
    }

    void onCursorOpened() {
        mayHaveCursor = true;
    }

    /** A child session does not tell this one when its statement executes. */
    @SuppressWarnings("ReferenceEquality") // identity is meant
    void beforeSelect(SharedSessionContractImplementor selecting, boolean isLoader) {
        next = Next.SELECT;
        isLoaderUnprepared = isLoader && selecting == session;
        ownModeQueries = UNKNOWN_NUMBER;
    }

    @Override
    public void jdbcPrepareStatementStart() {
        next = Next.STATEMENT;
        // Hibernate's locks do not cover what a rewritten statement changes.
        StatementAuthor.set(InspectorObserver.hasRewritten(session) ? null : session.getFactory());
    }

    @Override
    public void jdbcPrepareStatementEnd() {
        StatementAuthor.set(null);
        next = isLoaderUnprepared ? Next.BINDING : Next.UNKNOWN;
        isLoaderUnprepared = false;
    }

    @Override
    public void jdbcExecuteStatementStart() {
        next = Next.UNKNOWN;
    }

    @Override
    public void transactionCompletion(boolean successful) {
        next = Next.UNKNOWN;
        ownModeQueries = 0;
        mayHaveCursor = false;
    }
}
