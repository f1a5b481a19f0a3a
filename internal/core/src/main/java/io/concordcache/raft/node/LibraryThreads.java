package io.concordcache.raft.node;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * Ensures that no thread outlives an application that contains this library. A container disables the class loader
 * right after undeploying, while gRPC's shared threads need two more seconds, and further classes, to stop.
 */
@SuppressWarnings("ReferenceEquality") // class loaders are compared by identity
final class LibraryThreads {
    private static final ClassLoader LIBRARY = LibraryThreads.class.getClassLoader();
    private static final boolean CAN_BE_UNLOADED = Stream.iterate(
                    ClassLoader.getSystemClassLoader(), Objects::nonNull, ClassLoader::getParent)
            .noneMatch(loader -> loader == LIBRARY);
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long POLL_MILLIS = 100;

    private LibraryThreads() {}

    /**
     * Starts the JVM's permanent thread for the timeouts of futures. It references the class loaders of the thread and
     * the stack that first need it, so a pool thread starts it, with only JDK code on its stack. Both inherit the root
     * thread group, because a launcher such as Maven's {@code exec:java} waits for all threads of the application's.
     */
    static void startJdkTimer() {
        if (!CAN_BE_UNLOADED) {
            return;
        }
        CompletableFuture<Boolean> trigger = new CompletableFuture<>();
        var _ = trigger.thenRunAsync(() -> {}, CompletableFuture.delayedExecutor(0, TimeUnit.SECONDS, Runnable::run));
        ForkJoinPool pool = new ForkJoinPool(1);
        Runnable submit = () -> {
            var _ = trigger.completeAsync(() -> true, pool);
            pool.shutdown();
        };
        new Thread(rootThreadGroup(), submit, "concord-timer-starter").start();
        try {
            boolean unusedResult = pool.awaitTermination(TIMEOUT_NANOS, TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static ThreadGroup rootThreadGroup() {
        ThreadGroup group = Thread.currentThread().getThreadGroup();
        while (group.getParent() != null) {
            group = group.getParent();
        }
        return group;
    }

    /**
     * Waits up to ten seconds for the threads of closed stores, if the JVM may outlive this library.
     *
     * @param registry no store opens while its monitor is held
     * @param isEmpty whether no store is open; otherwise the wait ends
     */
    static void awaitEnd(Object registry, BooleanSupplier isEmpty) {
        if (!CAN_BE_UNLOADED || isJvmExiting()) {
            return;
        }
        long deadline = System.nanoTime() + TIMEOUT_NANOS;
        try {
            if (!await(LibraryThreads::isOwn, isEmpty, deadline)) {
                return;
            }
            synchronized (registry) {
                if (isEmpty.getAsBoolean()) {
                    StoreFactories.MEMBERS.stopTimers();
                }
            }
            boolean _ = await(
                    thread -> thread.getContextClassLoader() == LIBRARY && StoreFactories.MEMBERS.isTimer(thread),
                    isEmpty,
                    deadline);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static boolean await(Predicate<Thread> awaited, BooleanSupplier isEmpty, long deadline)
            throws InterruptedException {
        while (isEmpty.getAsBoolean()) {
            List<Thread> alive = Thread.getAllStackTraces().keySet().stream()
                    .filter(thread -> thread != Thread.currentThread() && awaited.test(thread))
                    .toList();
            if (alive.isEmpty()) {
                return true;
            }
            if (System.nanoTime() - deadline > 0) {
                LoggerFactory.getLogger(LibraryThreads.class)
                        .warn("All stores are closed, but these threads still run: {}", alive);
                return false;
            }
            alive.get(0).join(POLL_MILLIS);
        }
        return false;
    }

    private static boolean isOwn(Thread thread) {
        Class<?> type = thread.getClass();
        if (type.getClassLoader() == LIBRARY && type.getName().startsWith("org.apache.ratis.")) {
            return true;
        }
        // gRPC's plain threads end a second before Netty's, and their names may also be those of the application's
        // gRPC.
        return thread.getContextClassLoader() == LIBRARY && thread.getName().startsWith("concord-");
    }

    private static boolean isJvmExiting() {
        try {
            Runtime.getRuntime().removeShutdownHook(Thread.currentThread());
            return false;
        } catch (IllegalStateException e) {
            return true;
        }
    }
}
