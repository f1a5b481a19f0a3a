package io.concordcache.hibernate.differential;

import io.concordcache.hibernate.OutageStore;
import io.concordcache.hibernate.compat.connection.ConnectionObserver;
import io.concordcache.hibernate.differential.Event.Action;
import io.concordcache.hibernate.differential.PausingConnections.Point;
import io.concordcache.hibernate.differential.Step.Operation;
import io.concordcache.raft.jdbc.DriverConnections;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.StoreException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.SharedSessionContract;
import org.hibernate.cache.CacheException;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.resource.transaction.spi.TransactionStatus;

/** Runs one schedule up to its first wrong answer, or records all of its answers. Only one thread runs at a time. */
final class ScheduleRunner {
    private static final Set<Operation> NEED_NO_ROW =
            Set.of(Operation.INSERT, Operation.BULK_UPDATE, Operation.BULK_DELETE);

    /** Elsewhere a hit can change which method of Hibernate meets a failure, and so the exception that wraps it. */
    private static final Set<Action> WITHOUT_HITS = Set.of(Action.DIRECT_WRITE, Action.LOCKING_READ, Action.SUM);

    private final InterleavedNodes nodes;
    private final IntFunction<SessionFactory> factories;

    /** Null if answers are compared with the database at once. */
    private final Transcript transcript;

    private final Map<Integer, OpenSession> sessions = new HashMap<>();

    /** What a reader must see; null after a commit. */
    private Map<Object, String> committed;

    private String difference;
    private boolean hasEnded;
    private boolean hadOutage;

    private record OpenSession(
            SharedSessionContract session, ScriptRunner steps, KeyedWriter keyed, List<Event.Defer> deferred) {}

    record Finding(List<Event> events, String difference) {
        @Override
        public String toString() {
            return events.stream().map(each -> "  " + each + "\n").collect(Collectors.joining()) + "  " + difference;
        }
    }

    private ScheduleRunner(InterleavedNodes nodes, IntFunction<SessionFactory> factories, Transcript transcript) {
        this.nodes = nodes;
        this.factories = factories;
        this.transcript = transcript;
    }

    static Optional<Finding> run(InterleavedNodes nodes, List<Event> events) {
        return new ScheduleRunner(nodes, nodes::get, null).run(events);
    }

    /** @param factories returns the session factory of a node */
    static Transcript record(InterleavedNodes nodes, IntFunction<SessionFactory> factories, List<Event> events) {
        Transcript transcript = new Transcript();
        factories.apply(0).getCache().evictAllRegions();
        new ScheduleRunner(nodes, factories, transcript).run(events).ifPresent(found -> {
            throw new AssertionError(found);
        });
        transcript.add("final rows", nodes.readTables());
        return transcript;
    }

    /** Starts from empty tables. */
    private Optional<Finding> run(List<Event> events) {
        nodes.truncate();
        int count = 0;
        try {
            while (count < events.size() && !hasEnded) {
                apply(events.get(count++));
            }
        } finally {
            List.copyOf(sessions.keySet()).forEach(this::close);
            if (hadOutage) {
                setOutage(0, false);
                setOutage(1, false);
            }
        }
        List<Event> applied = events.subList(0, count);
        return Optional.ofNullable(difference).map(found -> new Finding(applied, found));
    }

    private void apply(Event event) {
        if (!hasEnded) {
            nodes.sendLoads();
            event.applyTo(this);
        }
    }

    void open(Event.Open event) {
        close(event.session());
        SessionFactory factory = factories.apply(event.node());
        SharedSessionContract session = event.isStateless() ? factory.openStatelessSession() : factory.openSession();
        session.beginTransaction();
        sessions.put(
                event.session(),
                new OpenSession(
                        session, new ScriptRunner(factory, session), new KeyedWriter(session), new ArrayList<>()));
    }

    private void close(int number) {
        OpenSession open = sessions.remove(number);
        if (open != null) {
            try (SharedSessionContract session = open.session) {
                if (session.getTransaction().isActive()) {
                    session.getTransaction().rollback();
                }
            }
        }
    }

    void defer(Event.Defer event) {
        if (sessions.containsKey(event.session())) {
            sessions.get(event.session()).deferred.add(event);
        }
    }

    /** A session that fails, for example on a constraint or a row lock, rolls back. */
    void call(Event.Call call) {
        OpenSession open = sessions.get(call.session());
        if (open == null) {
            return;
        }
        try {
            nodes.connections().observe(point -> pause(open, point), () -> perform(open, call));
            // Hibernate's find returns null after some failures.
            boolean hasFailed = open.session.getTransaction().getStatus() == TransactionStatus.MARKED_ROLLBACK;
            note(call, hasFailed ? ScriptRunner.FAILED + "marked for rollback" : "returns");
            if (hasFailed || call.action() == Action.COMMIT || call.action() == Action.ROLLBACK) {
                close(call.session());
            }
        } catch (RuntimeException | AssertionError e) {
            Throwable cause = rootCause(e);
            note(
                    call,
                    ScriptRunner.FAILED
                            + kind(cause)
                            + (WITHOUT_HITS.contains(call.action())
                                    ? " as " + e.getClass().getSimpleName()
                                    : ""));
            boolean isCompared = cause instanceof SQLException && WITHOUT_HITS.contains(call.action());
            boolean isRefused = hadOutage
                    && (cause instanceof StoreException
                            || cause instanceof CacheException
                            || cause instanceof SQLTransientException);
            if (!isCompared && !isRefused && isThrownByConcord(cause)) {
                report(call + " throws " + cause + " at "
                        + Stream.of(cause.getStackTrace()).limit(5).toList());
            }
            close(call.session());
        }
    }

    /** Stops at the innermost {@link SQLException}, below which Derby has an internal one. */
    private static Throwable rootCause(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .reduce(
                        failure,
                        (outer, inner) ->
                                outer instanceof SQLException && !(inner instanceof SQLException) ? outer : inner);
    }

    /** Hibernate rejects a reference to a deleted row itself if it has loaded the referrer, which a hit may leave as a proxy. */
    private static String kind(Throwable cause) {
        String kind = cause instanceof SQLException sql
                ? "SQLSTATE " + sql.getSQLState() + ", error " + sql.getErrorCode()
                : cause.getClass().getSimpleName();
        return kind.startsWith("SQLSTATE 23") || kind.startsWith("Transient") ? "constraint" : kind;
    }

    private static boolean isThrownByConcord(Throwable cause) {
        return Stream.of(cause.getStackTrace())
                .map(StackTraceElement::getClassName)
                .filter(name -> name.startsWith("org.hibernate.") || name.startsWith("io.concordcache."))
                .limit(1)
                .anyMatch(name ->
                        name.startsWith("io.concordcache.") && !name.equals(PausingConnections.class.getName()));
    }

    private void perform(OpenSession open, Event.Call call) {
        switch (call.action()) {
            case LOAD -> open.steps.keep(call.step());
            case LOAD_WITH_ASSOCIATIONS ->
                Attributes.print(open.steps.keep(call.step()), open.session instanceof Session ? 1 : 0);
            case WRITE -> write(open, call.step());
            case FLUSH -> flush(open);
            case READ -> note(call, read(open, call.step()));
            case READ_ALL -> {
                flush(open);
                open.steps.clear();
                readInTransaction(open.session, "S" + call.session());
            }
            case DIRECT_WRITE -> note(call, direct(open).write(call.step()));
            case LOCKING_READ -> note(call, direct(open).lock(call.step()));
            case SUM -> note(call, direct(open).sum(call.step()));
            case COMMIT_AND_CONTINUE -> {
                open.session.getTransaction().commit();
                open.session.beginTransaction();
            }
            case COMMIT -> open.session.getTransaction().commit();
            case ROLLBACK -> open.session.getTransaction().rollback();
            case KEYED_WRITE -> open.keyed.apply(call.keyed());
        }
    }

    private DirectCalls direct(OpenSession open) {
        return new DirectCalls(open.session, nodes);
    }

    private void note(Object call, Object answer) {
        if (transcript != null) {
            transcript.add(call, answer);
        }
    }

    private static String read(OpenSession open, Step step) {
        flush(open);
        open.steps.clear();
        try {
            return Attributes.print(open.steps.apply(step), open.session instanceof Session ? 1 : 0);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(e);
        }
    }

    private static void write(OpenSession open, Step step) {
        try {
            if (step.operation() == Operation.DELETE_REFERENCE && open.session instanceof Session stateful) {
                stateful.remove(stateful.getReference(step.type(), step.key()));
            } else if (NEED_NO_ROW.contains(step.operation()) || open.steps.keep(step) != null) {
                open.steps.apply(step);
            }
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(e);
        }
    }

    private static void flush(OpenSession open) {
        if (open.session instanceof Session stateful) {
            stateful.flush();
        }
    }

    /** Runs the events that are due on another thread, so that they share no thread-local state with the paused session. */
    private void pause(OpenSession open, Point point) {
        if (point == Point.AFTER_COMMIT) {
            committed = null;
            hasEnded |= nodes.hasOrphans();
        }
        List<Event.Defer> due = open.deferred.stream()
                .filter(each -> each.point() == point && each.skips() == 0)
                .toList();
        open.deferred.removeAll(due);
        open.deferred.replaceAll(each -> each.point() == point ? each.skipped() : each);
        if (!due.isEmpty()) {
            CompletableFuture.runAsync(() -> due.forEach(each -> apply(each.event())), task -> new Thread(task).start())
                    .exceptionally(failure -> {
                        report("a deferred event throws " + failure);
                        return null;
                    })
                    .join();
        }
    }

    /** Snapshots need a transcript. A stateless session may have a batch that it has not sent. */
    private void readInTransaction(SharedSessionContract session, String reader) {
        Map<Object, String> actual = nodes.read(session);
        if (transcript != null) {
            actual.forEach((step, answer) -> note(reader + ", " + step, answer));
        } else if (nodes.isWatching() && session instanceof Session) {
            // Unlike doWork, this leaves the session as it is. The reads above have fixed the snapshot, if there is
            // one.
            Connection connection =
                    DriverConnections.of(ConnectionObserver.connectionOf((SharedSessionContractImplementor) session));
            try {
                if (!nodes.hasOrphans(connection)) {
                    compare(reader, nodes.readUncached(connection), actual);
                }
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
        } else if (nodes.isReadCommitted()
                && session instanceof Session
                && !session.doReturningWork(nodes::hasOrphans)) {
            compare(reader, session.doReturningWork(nodes::readUncached), actual);
        }
    }

    /** The second pass waits for the entries that the first has loaded, and checks them. On a single node, watched queries need no such pass. */
    void readAll(int node) {
        if (transcript != null) {
            nodes.read(factories.apply(node)).forEach((step, answer) -> note("node " + node + ", " + step, answer));
            return;
        }
        if (committed == null) {
            committed = nodes.readUncached();
        }
        int passes = nodes.isWatching() && !store(node).isClustered() ? 1 : 2;
        for (int pass = 1; pass <= passes; pass++) {
            compare("pass " + pass + " of node " + node, committed, nodes.read(factories.apply(node)));
        }
    }

    void checkpoint(int node) {
        List.copyOf(sessions.keySet()).forEach(this::close);
        note("rows", nodes.readTables());
        readAll(node);
    }

    void watch(List<KeyedQuery> queries) {
        nodes.watch(queries);
        committed = null;
    }

    private CacheStore store(int node) {
        return (CacheStore) factories.apply(node).getProperties().get("hibernate.cache.concord.store");
    }

    void setOutage(int node, boolean begins) {
        OutageStore store = (OutageStore) store(node);
        if (begins) {
            hadOutage = true;
            store.startOutage();
        } else if (store.outage() != null) {
            store.endOutage();
        }
    }

    void evictAll(int node) {
        factories.apply(node).getCache().evictAllRegions();
    }

    private void compare(String reader, Map<Object, String> expected, Map<Object, String> actual) {
        actual.forEach((step, answer) -> {
            if (!answer.equals(expected.get(step))) {
                report(reader + ", " + step + "\n  without a cache: " + expected.get(step) + "\n  with the cache:  "
                        + answer);
            }
        });
    }

    private void report(String found) {
        if (!hasEnded) {
            difference = found;
            hasEnded = true;
        }
    }
}
