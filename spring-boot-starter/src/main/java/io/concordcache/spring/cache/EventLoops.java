package io.concordcache.spring.cache;

import java.util.concurrent.Executor;
import org.springframework.util.ClassUtils;

/** Recognizes the threads that must not block: those that Reactor marks, Netty's, and the timer of Kotlin's coroutines. */
final class EventLoops {
    static final boolean HAS_REACTOR =
            ClassUtils.isPresent("reactor.core.publisher.Mono", EventLoops.class.getClassLoader());

    /** The one thread on which all unconfined coroutines, such as those of WebFlux, resume after a delay. */
    private static final String COROUTINE_TIMER = "kotlinx.coroutines.DefaultExecutor";

    private static final ClassValue<Boolean> IS_NETTY = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            Class<?> parent = type.getSuperclass();
            return type.getName().endsWith("io.netty.util.concurrent.FastThreadLocalThread")
                    || (parent != null && get(parent));
        }
    };

    private EventLoops() {}

    /** Whether the calling thread is one. */
    static boolean isCurrent() {
        return (HAS_REACTOR && ReactorSupport.isNonBlockingThread())
                || IS_NETTY.get(Thread.currentThread().getClass())
                || Thread.currentThread().getName().startsWith(COROUTINE_TIMER);
    }

    /** Runs tasks on the calling thread, which keeps its transaction and security context, unless that is an event loop. */
    static Executor offloadingTo(Executor pool) {
        return task -> {
            if (isCurrent()) {
                pool.execute(task);
            } else {
                task.run();
            }
        };
    }
}
