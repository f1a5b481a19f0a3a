package io.concordcache.hibernate.compat;

import java.util.function.Supplier;
import org.hibernate.ConnectionReleaseMode;
import org.hibernate.SessionEventListener;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.spi.EventSource;
import org.hibernate.resource.jdbc.spi.PhysicalConnectionHandlingMode;
import org.jspecify.annotations.Nullable;

/**
 * Tells who takes a session's connection. Hibernate and Spring are recognized by the calls that precede theirs; anyone else, and any doubtful case, by the stack.
 * Confined to the session's thread.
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
    void onModeQuery(PhysicalConnectionHandlingMode mode) {
        if (environment.hasSpringBegun && Boolean.TRUE.equals(IS_OPENING_SESSION.get())) {
            environment.setOpeningSession(false);
            ownModeQueries = UNKNOWN_NUMBER;
        }
        next = ownModeQueries == 0
                        && !mayHaveCursor
                        && environment.hasSpringBegun
                        && mode.getReleaseMode() == ConnectionReleaseMode.ON_CLOSE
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
    void beforeSelect(SharedSessionContractImplementor selecting, boolean isLoader) {
        next = Next.SELECT;
        isLoaderUnprepared = isLoader && selecting == session;
        ownModeQueries = UNKNOWN_NUMBER;
    }

    @Override
    public void jdbcPrepareStatementStart() {
        next = Next.STATEMENT;
    }

    @Override
    public void jdbcPrepareStatementEnd() {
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
