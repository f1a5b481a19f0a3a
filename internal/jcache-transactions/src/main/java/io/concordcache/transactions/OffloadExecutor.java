package io.concordcache.transactions;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A bounded thread pool that an event loop may submit to: {@link #execute} takes no lock. A {@code ThreadPoolExecutor} parks its caller
 * while a worker holds the lock of the queue or of the pool. Idle threads end, so it needs no shutdown. Thread-safe.
 */
public final class OffloadExecutor implements Executor {
    private final int maxThreads;
    private volatile Duration keepAlive;
    private final ThreadFactory factory;
    private final Queue<Runnable> queue = new ConcurrentLinkedQueue<>();

    /** One permit for each task in the queue, and one for each thread to stop. */
    private final Semaphore queued = new Semaphore(0);

    /** Tasks that are queued or running. */
    private final AtomicInteger pending = new AtomicInteger();

    private final AtomicInteger threads = new AtomicInteger();

    public OffloadExecutor(int maxThreads, Duration keepAlive, ThreadFactory factory) {
        this.maxThreads = maxThreads;
        this.keepAlive = keepAlive;
        this.factory = factory;
    }

    @Override
    public void execute(Runnable task) {
        pending.incrementAndGet();
        queue.add(task);
        queued.release();
        startThreadIfNeeded();
    }

    /** Makes threads end as soon as they are idle. Later tasks still run. */
    public void stopIdling() {
        keepAlive = Duration.ZERO;
        queued.release(maxThreads);
    }

    private void startThreadIfNeeded() {
        for (int count = threads.get(); count < Math.min(pending.get(), maxThreads); count = threads.get()) {
            if (threads.compareAndSet(count, count + 1)) {
                try {
                    factory.newThread(this::work).start();
                } catch (RuntimeException | Error e) {
                    threads.decrementAndGet();
                    throw e;
                }
                return;
            }
        }
    }

    private void work() {
        try {
            while (queued.tryAcquire(keepAlive.toNanos(), TimeUnit.NANOSECONDS)) {
                Runnable task = queue.poll();
                if (task == null) {
                    return;
                }
                try {
                    task.run();
                } finally {
                    pending.decrementAndGet();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            threads.decrementAndGet();
            startThreadIfNeeded(); // a task may have counted on this thread
        }
    }
}
