package io.concordcache.spring.session;

import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.EntryReader;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.function.Executable;

/** Runs tasks one at a time, and switches between them at each {@link #pause} in an order that depends only on a seed. */
final class Interleaving {
    private static final ThreadLocal<@Nullable Task> CURRENT = new ThreadLocal<>();

    private final Semaphore paused = new Semaphore(0);
    private final List<Task> tasks = new ArrayList<>();
    private final Executor threads;

    private final class Task {
        private final Semaphore turn = new Semaphore(0);
        private boolean isDone;
        private @Nullable Throwable failure;

        void run(Executable body) {
            CURRENT.set(this);
            try {
                acquire(turn);
                body.execute();
            } catch (Throwable e) {
                failure = e;
            } finally {
                CURRENT.remove();
                isDone = true;
                paused.release();
            }
        }

        void pause() {
            paused.release();
            acquire(turn);
        }
    }

    /** @param threads has a thread for each task */
    Interleaving(Executor threads) {
        this.threads = threads;
    }

    /** Lets another task run. Does nothing outside a task. */
    static void pause() {
        Task task = CURRENT.get();
        if (task != null) {
            task.pause();
        }
    }

    /** A view that pauses before each read and write. It delivers no changes, since their thread would not follow the seed. */
    static CacheStore pausing(CacheStore store) {
        return (CacheStore) Proxy.newProxyInstance(
                CacheStore.class.getClassLoader(), new Class<?>[] {CacheStore.class}, (proxy, method, arguments) -> {
                    switch (method.getName()) {
                        case "subscribe" -> {
                            return (CacheStore.Subscription) () -> {};
                        }
                        case "reader" -> {
                            return (EntryReader)
                                    (key, level) -> ((CacheStore) proxy).get((long) arguments[0], key, level);
                        }
                        case "get", "getAll", "execute", "executeAll", "submit" -> pause();
                        default -> {}
                    }
                    try {
                        return method.invoke(store, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    void add(Executable body) {
        Task task = new Task();
        tasks.add(task);
        threads.execute(() -> task.run(body));
    }

    /** Runs all tasks to their end, and the check after each step. Some steps come in bursts, so that tasks overtake each other. */
    void run(Random random, Runnable check) {
        while (!tasks.isEmpty()) {
            Task task = tasks.get(random.nextInt(tasks.size()));
            for (int steps = random.nextBoolean() ? 1 : 1 + random.nextInt(12); steps > 0 && !task.isDone; steps--) {
                task.turn.release();
                acquire(paused);
                if (task.failure != null) {
                    throw new AssertionError(task.failure.toString(), task.failure);
                }
                check.run();
            }
            tasks.removeIf(each -> each.isDone);
        }
    }

    private static void acquire(Semaphore semaphore) {
        try {
            if (!semaphore.tryAcquire(30, TimeUnit.SECONDS)) {
                throw new AssertionError("no turn within 30 s");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        }
    }
}
