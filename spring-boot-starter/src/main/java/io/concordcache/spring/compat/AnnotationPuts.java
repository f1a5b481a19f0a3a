package io.concordcache.spring.compat;

import org.jspecify.annotations.Nullable;
import org.springframework.cache.interceptor.AbstractCacheInvoker;

/** Tells the {@code Cache.put} of an annotation from a direct one, where a decorator or another interceptor hides its origin. Thread-safe. */
public final class AnnotationPuts {
    /** Deep enough for a few cache decorators. */
    private static final int CALLER_FRAMES = 12;

    private static final ThreadLocal<@Nullable Boolean> IS_MARKED = new ThreadLocal<>();

    private AnnotationPuts() {}

    /** Runs an interceptor's {@code doPut}. */
    public static void runMarked(Runnable put) {
        Boolean outer = IS_MARKED.get();
        IS_MARKED.set(true);
        try {
            put.run();
        } finally {
            IS_MARKED.set(outer);
        }
    }

    /** Returns whether the calling thread is inside {@link #runMarked}. */
    public static boolean isMarked() {
        return IS_MARKED.get() != null;
    }

    /**
     * Looks for Spring's {@code doPut} on the stack. Only for an interceptor that cannot be replaced, which would otherwise publish uncommitted values.
     */
    static boolean isCalledBySpring() {
        return StackWalker.getInstance()
                .walk(frames -> frames.limit(CALLER_FRAMES)
                        .anyMatch(frame -> frame.getMethodName().equals("doPut")
                                && frame.getClassName().equals(AbstractCacheInvoker.class.getName())));
    }
}
