package io.concordcache.spring.cache;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.concordcache.spring.compat.SpringCheck;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.springframework.web.context.request.RequestAttributes;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;

/** When each HTTP request, and any thread, last made one kind of read. Times are by {@link System#nanoTime}. Thread-safe. */
final class ReadTimes {
    /** Stands for all threads that serve no request. */
    private static final Object NO_REQUEST = new Object();

    private final Map<Object, Long> lastInRequestNanos = Caffeine.newBuilder()
            .weakKeys()
            .executor(Runnable::run)
            .<Object, Long>build()
            .asMap();

    private final AtomicLong lastNanos = new AtomicLong(System.nanoTime());
    private volatile boolean isEmpty = true;

    void record() {
        long now = System.nanoTime();
        Object request = SpringCheck.HAS_WEB && WebSupport.isRequestActive() ? currentRequest() : NO_REQUEST;
        lastInRequestNanos.merge(request, now, ReadTimes::later);
        lastNanos.accumulateAndGet(now, ReadTimes::later);
        if (isEmpty) {
            isEmpty = false;
        }
    }

    private static long later(long one, long other) {
        return one - other > 0 ? one : other;
    }

    /** Returns whether a thread has read that may have worked for the calling one. Only a thread that serves another request cannot have. */
    boolean hasForCallerSince(long nanos) {
        return hasSince(nanos) && (hasSince(currentRequest(), nanos) || hasSince(NO_REQUEST, nanos));
    }

    private boolean hasSince(Object request, long nanos) {
        return lastInRequestNanos.get(request) instanceof Long last && last - nanos >= 0;
    }

    boolean hasSince(long nanos) {
        return !isEmpty && lastNanos.get() - nanos >= 0;
    }

    private static Object currentRequest() {
        return Objects.requireNonNullElse(SpringCheck.HAS_WEB ? WebSupport.request() : null, NO_REQUEST);
    }

    /** Loaded only with Spring Web. */
    private static final class WebSupport {
        /** A task decorator may give a worker a copy of the attributes, so they do not identify the request. */
        static @Nullable Object request() {
            return RequestContextHolder.getRequestAttributes() instanceof ServletRequestAttributes attributes
                    ? attributes.getRequest()
                    : null;
        }

        /** A pooled thread may still have the attributes of the request that has created it. */
        static boolean isRequestActive() {
            try {
                if (RequestContextHolder.getRequestAttributes() instanceof ServletRequestAttributes attributes) {
                    var _ = attributes.getAttribute(ReadTimes.class.getName(), RequestAttributes.SCOPE_REQUEST);
                    return true;
                }
                return false;
            } catch (IllegalStateException _) { // the request has ended
                return false;
            }
        }
    }
}
