package io.concordcache.hibernate.check;

import io.concordcache.hibernate.database.InstanceLocks;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Names the stores without a port of one class loader, which invalidate each other. A server's pool can keep the locks of an undeployed application, so a
 * system property tells the next deployment which keys have ended. Thread-safe.
 */
final class LocalCacheKey {
    static final int VALUE = InstanceLocks.keyOf(UUID.randomUUID().toString());

    private static final String ENDED = "io.concordcache.hibernate.ended-caches";
    private static final int MAX_ENDED = 32;

    private static int users;

    private LocalCacheKey() {}

    static synchronized void acquire() {
        users++;
        if (ended().contains(VALUE)) {
            record(Stream.empty());
        }
    }

    /** @param hasLocked whether a connection may still hold the key */
    static synchronized void release(boolean hasLocked) {
        if (--users == 0 && hasLocked) {
            record(Stream.of(VALUE));
        }
    }

    /** Returns the keys that no session factory of this JVM uses any more. */
    static List<Integer> ended() {
        return Stream.of(System.getProperty(ENDED, "").split(",", -1))
                .filter(key -> key.matches("\\d{1,10}"))
                .map(key -> (int) Long.parseLong(key))
                .toList();
    }

    private static void record(Stream<Integer> own) {
        synchronized (System.getProperties()) { // all class loaders share it
            System.setProperty(
                    ENDED,
                    Stream.concat(own, ended().stream().filter(key -> key != VALUE))
                            .limit(MAX_ENDED)
                            .map(String::valueOf)
                            .collect(Collectors.joining(",")));
        }
    }
}
