package io.concordcache.transactions.differential;

import io.concordcache.jcache.DeferredInvalidations;
import io.concordcache.transactions.AnnotatedMethods;
import io.concordcache.transactions.differential.Action.Annotation;
import io.concordcache.transactions.differential.Action.Ending;
import io.concordcache.transactions.differential.Action.Isolation;
import io.concordcache.transactions.differential.Action.Scope;
import io.concordcache.transactions.differential.Tally.Event;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.function.Executable;

/**
 * Runs an action on one instance, and compares each outcome with that of no cache. The one permitted difference is that a write or a
 * commit may fail because the store is unavailable.
 */
final class Request {
    /** What the requests of a program share. */
    record Context(long seed, Source source, Tally tally, Trace trace, Collection<Request> requests) {}

    private final Context context;
    private final Instance instance;
    private final AnnotatedMethods methods;
    private final Gate gate;
    private final BitSet changedRows = new BitSet();
    private Source.Transaction transaction;
    private boolean isAbandoned;
    private boolean hasLostLocks;

    Request(Context context, Instance instance, Action action) {
        this.context = context;
        this.instance = instance;
        this.methods = instance.application().methods();
        this.gate = new Gate(instance.version(), () -> run(List.of(action)));
    }

    boolean runsOn(Instance other) {
        return instance == other;
    }

    void resume() throws InterruptedException {
        gate.resume();
    }

    void finish() throws InterruptedException {
        while (!gate.hasEnded()) {
            gate.resume();
        }
    }

    /** Ends the thread without any further effect on the source. The caller must keep its effects from the store. */
    void abandon() throws InterruptedException {
        if (!gate.hasEnded()) {
            context.tally().add(Event.ABANDONED_REQUEST);
            isAbandoned = true;
            gate.resume();
        }
    }

    /** Records that the store has gone back in time. Nothing can protect the rows of a request that still runs, until it ends. */
    void loseLocks() {
        hasLostLocks = true;
    }

    private boolean exposes(Key key) {
        return hasLostLocks && !gate.hasEnded() && changedRows.get(key.row());
    }

    private void run(List<Action> actions) {
        for (Action action : actions) {
            if (isAbandoned) {
                return;
            }
            switch (action) {
                case Action.Load(Key key, List<Action> body) -> load(methods::get, key, body);
                case Action.LoadOnce(Key key) -> load(methods::getOnce, key, List.of());
                case Action.Write write -> write(write);
                case Action.Transaction inner -> transact(inner);
                case Action.Pause _ -> gate.pause();
            }
        }
    }

    private void load(BiFunction<Object, Supplier<Object>, Object> method, Key key, List<Action> body) {
        AtomicReference<Object> loaded = new AtomicReference<>();
        Object answer = method.apply(key.argument(context.seed()), () -> {
            loaded.set(read(key));
            log("load " + key + " reads " + loaded.get());
            run(body);
            return loaded.get();
        });
        context.tally().add(Event.LOAD);
        if (loaded.get() != null) {
            requireEqual(key, answer, loaded.get());
            return;
        }
        log("load " + key + " hits " + answer);
        context.tally().add(Event.HIT);
        if (transaction != null) {
            context.tally().add(Event.HIT_IN_TRANSACTION);
        }
        // A hit may be newer than the transaction's snapshot.
        boolean isLatest = transaction != null
                && result(key, transaction.readLatest(key.row())).equals(answer);
        if (!isLatest && context.requests().stream().noneMatch(request -> request.exposes(key))) {
            requireEqual(key, answer, read(key));
        }
    }

    private Object read(Key key) {
        return result(key, transaction == null ? context.source().read(key.row()) : transaction.read(key.row()));
    }

    private Object result(Key key, long revision) {
        return instance.version().result(key.argument(context.seed()), revision);
    }

    private void requireEqual(Key key, Object answer, Object expected) {
        if (!expected.equals(answer)) {
            fail("the answer for " + key + " is " + answer + ", but without a cache it is " + expected, null);
        }
    }

    private void write(Action.Write write) {
        context.tally().add(Event.WRITE);
        long revision = context.source().newRevision();
        Call call = new Call(write.annotation() + " " + write.key());
        Runnable body = () -> {
            if (write.scope() == Scope.TRANSACTIONAL_METHOD && transaction == null) {
                call.begin(Isolation.READ_COMMITTED, write.ending());
            }
            run(write.before());
            if (write.scope() == Scope.TRANSACTIONAL_REPOSITORY && transaction == null) {
                changeInRepository(write, revision);
            } else {
                change(write, revision);
            }
            run(write.after());
            if (write.ending() == Ending.THROW_CHECKED || write.ending() == Ending.THROW_UNCHECKED) {
                context.tally().add(Event.EXCEPTION_AFTER_CHANGE);
            }
            call.end(write.ending());
        };
        boolean hasReturned = call.make(() -> invoke(write, result(write.key(), revision), body));
        if (!hasReturned && transaction != null && write.scope() == Scope.TRANSACTIONAL_METHOD) {
            transaction.setRollbackOnly();
        }
    }

    private void changeInRepository(Action.Write write, long revision) {
        Call call = new Call("repository");
        try {
            methods.newTransaction(() -> {
                call.begin(Isolation.READ_COMMITTED, write.ending());
                change(write, revision);
            });
        } finally {
            transaction = null;
        }
    }

    private void change(Action.Write write, long revision) {
        if (isAbandoned) {
            return;
        }
        boolean isAll = write.annotation().isClear();
        log((isAll ? "each row" : write.key()) + " becomes " + revision + (transaction == null ? "" : ", uncommitted"));
        (isAll ? IntStream.range(0, Key.ROWS) : IntStream.of(write.key().row())).forEach(row -> {
            changedRows.set(row);
            if (transaction == null) {
                context.source().write(row, revision);
            } else {
                transaction.write(row, revision);
            }
        });
    }

    private void invoke(Action.Write write, Object result, Runnable body) {
        Object key = write.key().argument(context.seed());
        boolean isTransactional = write.scope() == Scope.TRANSACTIONAL_METHOD;
        Application.ResultKeyMethods byResult =
                instance.application().resultKeyMethods().orElse(null);
        Supplier<Object> returning = () -> {
            body.run();
            return result;
        };
        Runnable call = switch (write.annotation()) {
            case Annotation kind
            when kind == Annotation.PUT_BY_RESULT && byResult != null ->
                isTransactional ? () -> byResult.transactionalPut(returning) : () -> byResult.put(returning);
            case Annotation kind
            when kind == Annotation.EVICT_BY_RESULT && byResult != null ->
                isTransactional ? () -> byResult.transactionalEvict(returning) : () -> byResult.evict(returning);
            case PUT, PUT_BY_RESULT ->
                isTransactional
                        ? () -> methods.transactionalPut(key, result, body)
                        : () -> methods.put(key, result, body);
            case EVICT, EVICT_BY_RESULT ->
                isTransactional ? () -> methods.transactionalEvict(key, body) : () -> methods.evict(key, body);
            case EVICT_EARLY ->
                isTransactional
                        ? () -> methods.transactionalEvictEarly(key, body)
                        : () -> methods.evictEarly(key, body);
            case CLEAR_EARLY -> () -> methods.transactionalClearEarly(body);
            case CLEAR -> isTransactional ? () -> methods.transactionalClear(body) : () -> methods.clear(body);
        };
        call.run();
    }

    private void transact(Action.Transaction inner) {
        Call call = new Call("transaction");
        Runnable body = () -> {
            call.begin(inner.isolation(), inner.ending());
            run(inner.body());
            call.end(inner.ending());
        };
        call.make(
                switch (inner.demarcation()) {
                    case DECLARED -> () -> methods.newTransaction(body);
                    case PROGRAMMATIC -> () -> instance.application().inProgrammaticTransaction(body);
                });
    }

    private void log(String event) {
        if (!isAbandoned) {
            context.trace().event(event);
        }
    }

    /** Does not throw, because a framework could swallow the error. */
    private void fail(String message, Throwable cause) {
        if (!isAbandoned) {
            context.trace().fail(message, cause);
        }
    }

    /** A call of a method that may begin a transaction, and may throw. */
    private final class Call {
        private final String name;
        private Source.Transaction own;
        private boolean hasRun;
        private Exception thrown;

        Call(String name) {
            this.name = name;
        }

        /** Binds a transaction of the source to the one that the framework has just begun. */
        void begin(Isolation isolation, Ending ending) {
            own = context.source().begin(isolation);
            transaction = own;
            methods.atCommit(() -> {
                if (!isAbandoned) {
                    own.commit();
                    log(name + " commits");
                    if (ending == Ending.PAUSE_IN_COMMIT) {
                        gate.pause();
                    }
                }
            });
        }

        void end(Ending ending) {
            hasRun = true;
            switch (ending) {
                case RETURN, PAUSE_IN_COMMIT -> {}
                case ROLLBACK_ONLY -> {
                    transaction.setRollbackOnly();
                    methods.setRollbackOnly();
                }
                case THROW_UNCHECKED -> raise(new IllegalStateException("planned"));
                case THROW_CHECKED -> raise(new Exception("planned"));
            }
        }

        @SuppressWarnings("unchecked") // the bodies of the annotated methods declare no exception
        private <E extends Exception> void raise(Exception exception) throws E {
            thrown = exception;
            throw (E) exception;
        }

        /** Makes the call, checks how it ends, and returns whether it has returned normally. */
        boolean make(Executable invocation) {
            Source.Transaction enclosing = transaction;
            log(name + " is called");
            try {
                invocation.execute();
                log(name + " returns");
                if (!hasRun || thrown != null) {
                    fail(name + " returns, although its method has not", thrown);
                }
                return true;
            } catch (Throwable e) {
                log(name + " throws " + e.getClass().getSimpleName());
                if (hasCause(e, DeferredInvalidations::isTransient)) {
                    context.tally().add(instance.isCutOff() ? Event.FAILURE_IN_OUTAGE : Event.FAILURE_WITHOUT_OUTAGE);
                } else if (!hasCause(e, cause -> cause == thrown) && (own == null || !own.isRollbackOnly())) {
                    fail(name + " throws " + e + ", which it does not without a cache", e);
                }
                return false;
            } finally {
                transaction = enclosing;
            }
        }
    }

    private static boolean hasCause(Throwable failure, Predicate<Throwable> test) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).anyMatch(test);
    }
}
