package io.concordcache.faults.transactions;

import com.google.gson.Gson;
import io.concordcache.faults.transactions.Call.Option;
import io.concordcache.faults.transactions.Call.Read;
import io.concordcache.faults.transactions.Step.Expected;
import io.concordcache.faults.transactions.Step.Point;
import io.concordcache.faults.transactions.Step.Result;
import io.concordcache.raft.cluster.Child;
import jakarta.persistence.OptimisticLockException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.hibernate.StaleStateException;

/** A {@link Call} in an application process. Its thread runs only while the test waits for its next {@link Step}. */
final class Execution {
    private static final ThreadLocal<Execution> CURRENT = new ThreadLocal<>();

    /** Reused, so that state which a call leaves in its thread affects later ones. */
    private static final Executor THREADS = Executors.newCachedThreadPool();

    private static final class PlannedFailure extends RuntimeException {
        private static final long serialVersionUID = 1;

        PlannedFailure() {
            super("planned failure", null, true, false);
        }
    }

    private final Shop shop;
    private final Call call;
    private final Semaphore resumed = new Semaphore(0);
    private final Semaphore paused = new Semaphore(0);
    private final List<Result> results = new ArrayList<>();
    private Point point;
    private Expected expected = Expected.COMMITTED;
    private Price cached;
    private int loads;

    private Execution(Shop shop, Call call) {
        this.shop = shop;
        this.call = call;
    }

    /** Answers each call on the standard input with its next step, and exits at the end of the input. */
    static void serve(Shop shop) throws IOException {
        Gson json = new Gson();
        Map<Call, Execution> running = new ConcurrentHashMap<>();
        Child.answer(words -> {
            Call call = json.fromJson(words[1], Call.class);
            Step step = running.computeIfAbsent(call, unused -> new Execution(shop, call))
                    .step();
            if (step.point().isEnd()) {
                running.remove(call);
            }
            return json.toJson(step);
        });
        Runtime.getRuntime().halt(0);
    }

    static Execution current() {
        return CURRENT.get();
    }

    /** The bean with its interceptors. */
    Shop shop() {
        return shop;
    }

    String cacheName(String declared) {
        return declared + "-" + call.caches();
    }

    private Step step() {
        results.clear();
        if (point == null) {
            THREADS.execute(this::run);
        } else {
            resumed.release();
        }
        paused.acquireUninterruptibly();
        return new Step(point, List.copyOf(results));
    }

    void pause(Point reached) {
        point = reached;
        paused.release();
        resumed.acquireUninterruptibly();
    }

    private void run() {
        CURRENT.set(this);
        try {
            if (call.has(Option.OUTER)) {
                shop.inTransaction(this::runInOuterTransaction);
            } else if (call.writes()) {
                callWritingMethod();
            } else {
                read();
            }
            point = Point.RETURNED;
        } catch (Throwable e) { // Narayana throws undeclared checked exceptions
            point = classify(e);
        }
        paused.release();
    }

    private Point classify(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof PlannedFailure) {
                return Point.PLANNED_FAILURE;
            }
            if (cause instanceof OptimisticLockException || cause instanceof StaleStateException) {
                return Point.VERSION_CONFLICT;
            }
        }
        System.getLogger(Execution.class.getName())
                .log(System.Logger.Level.ERROR, "Unexpected failure of " + call, failure);
        return Point.UNEXPECTED_FAILURE;
    }

    private void runInOuterTransaction() {
        if (call.writes()) {
            callWritingMethod();
            pause(Point.INNER_RETURNED);
            expected = Expected.OWN;
            if (call.has(Option.READ_AFTER)) {
                read();
            }
            endTransaction();
        } else {
            shop.find(call.row()); // a later miss gets this state from the persistence context
            pause(Point.READ);
            read();
        }
    }

    private void read() {
        if (call.read() == Read.PAGE) {
            int before = loads;
            String page = shop.page(call.row());
            results.add(new Result(expected, Integer.parseInt(page), null, loads == before));
        } else {
            readPrice();
        }
    }

    private Price readPrice() {
        int before = loads;
        Price price = switch (call.read()) {
            case PLAIN, PAGE -> shop.price(call.row());
            case SYNC -> shop.priceOnce(call.row());
            case TRANSACTIONAL -> shop.priceInTransaction(call.row());
        };
        results.add(new Result(expected, price.amount(), price.version(), loads == before));
        return price;
    }

    Price loadPrice() {
        return loaded(shop.find(call.row()));
    }

    String loadPage() {
        return loaded(String.valueOf(readPrice().amount()));
    }

    private <T> T loaded(T value) {
        loads++;
        pause(Point.LOADED);
        return value;
    }

    private void callWritingMethod() {
        if (call.has(Option.FROM_CACHE)) {
            cached = readPrice();
        }
        int row = call.row();
        switch (call.write()) {
            case PUT -> shop.put(row, shop.find(row));
            case PUT_RESULT -> shop.putResult(row);
            case PUT_DELEGATING -> shop.putDelegating(row, shop.find(row));
            case EVICT -> shop.evict(row);
            case EVICT_BEFORE -> shop.evictBefore(row);
            case EVICT_DELEGATING -> shop.evictDelegating(row);
            case CLEAR -> shop.clear(row);
            case CLEAR_BEFORE -> shop.clearBefore(row);
            case PUT_WITH_PAGE -> shop.putWithPage(row, shop.find(row));
            case EVICT_WITH_PAGE -> shop.evictWithPage(row);
            case CLEAR_WITH_PAGES -> shop.clearWithPages(row);
            case NONE -> throw new IllegalStateException();
        }
    }

    /** Returns the managed entity, whose version changes only at the flush. */
    Price write() {
        return writeAnd(price -> {});
    }

    /** Also copies the new state to a value that is detached. */
    Price write(Price value) {
        return writeAnd(price -> {
            if (!price.equals(value)) {
                shop.entityManager().flush();
                value.copyFrom(price);
            }
        });
    }

    private Price writeAnd(Consumer<Price> afterChange) {
        Price price =
                cached == null ? shop.find(call.row()) : shop.entityManager().merge(cached);
        pause(Point.READ);
        price.setAmount(call.id());
        afterChange.accept(price);
        if (call.has(Option.FLUSH)) {
            shop.entityManager().flush();
        }
        expected = Expected.COMMITTED_OR_OWN;
        if (call.has(Option.READ_INSIDE)) {
            read();
        }
        pause(Point.WRITTEN);
        if (!call.has(Option.OUTER)) {
            endTransaction();
        }
        return price;
    }

    private void endTransaction() {
        switch (call.ending()) {
            case COMMIT -> {}
            case CALLBACK_THROWS ->
                shop.afterCommit(() -> {
                    throw new PlannedFailure();
                });
            case METHOD_THROWS -> throw new PlannedFailure();
            case ROLLBACK_ONLY -> shop.setRollbackOnly();
        }
    }
}
