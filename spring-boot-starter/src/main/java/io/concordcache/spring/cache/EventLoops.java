package io.concordcache.spring.cache;

import java.util.concurrent.Executor;
import org.springframework.util.ClassUtils;

/** Recognizes the threads that must not block: those that Reactor marks, and Netty's. */
final class EventLoops {
    static final boolean HAS_REACTOR =
            ClassUtils.isPresent("reactor.core.publisher.Mono", EventLoops.class.getClassLoader());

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
                || IS_NETTY.get(Thread.currentThread().getClass());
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
