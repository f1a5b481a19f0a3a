package io.concordcache.jcache.event;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs tasks sequentially on another executor. An exception propagates to the thread that ran the task; the remaining
 * tasks continue on another thread.
 */
final class SerialExecutor implements Executor {
    private static final Logger LOG = LoggerFactory.getLogger(SerialExecutor.class);

    private final Executor threads;
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private boolean running;

    SerialExecutor(Executor threads) {
        this.threads = threads;
    }

    @Override
    public synchronized void execute(Runnable task) {
        tasks.add(task);
        if (!running) {
            begin();
        }
    }

    private synchronized void begin() {
        running = false;
        try {
            threads.execute(this::runAll);
            running = true;
        } catch (RejectedExecutionException e) {
            LOG.debug("closing; a task is dropped");
            tasks.clear();
        }
    }

    private void runAll() {
        boolean done = false;
        try {
            for (Runnable task = next(); task != null; task = next()) {
                task.run();
            }
            done = true;
        } finally {
            if (!done) {
                begin();
            }
        }
    }

    @SuppressWarnings("NullAway") // null ends the loop
    private synchronized Runnable next() {
        Runnable task = tasks.poll();
        running = task != null;
        return task;
    }
}
