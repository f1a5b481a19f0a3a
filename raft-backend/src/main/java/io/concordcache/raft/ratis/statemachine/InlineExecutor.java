package io.concordcache.raft.ratis.statemachine;

import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;

/** An executor that runs tasks on the calling thread within {@link #during}, and delegates them otherwise. */
public final class InlineExecutor extends AbstractExecutorService {
    private static final ThreadLocal<Boolean> AT_ONCE = ThreadLocal.withInitial(() -> false);

    public interface Work<T, E extends Exception> {
        T run() throws E;
    }

    private final ExecutorService others;

    InlineExecutor(ExecutorService others) {
        this.others = others;
    }

    /** Runs {@code work}. Tasks that it submits to any inline executor run on this thread. */
    public static <T, E extends Exception> T during(Work<T, E> work) throws E {
        AT_ONCE.set(true);
        try {
            return work.run();
        } finally {
            AT_ONCE.set(false);
        }
    }

    @Override
    public void execute(Runnable task) {
        if (AT_ONCE.get()) {
            task.run();
        } else {
            others.execute(task);
        }
    }

    @Override
    public void shutdown() {
        others.shutdown();
    }

    @Override
    public List<Runnable> shutdownNow() {
        return others.shutdownNow();
    }

    @Override
    public boolean isShutdown() {
        return others.isShutdown();
    }

    @Override
    public boolean isTerminated() {
        return others.isTerminated();
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
        return others.awaitTermination(timeout, unit);
    }
}
