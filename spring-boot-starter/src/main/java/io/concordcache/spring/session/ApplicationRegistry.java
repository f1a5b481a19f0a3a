package io.concordcache.spring.session;

import io.concordcache.raft.store.RequestRejectedException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records in the session cache which applications use it, and warns once about each other application. Not thread-safe.
 *
 * <p>The entry is a {@link SessionValue.Ids}, which 0.2.0 can read and ignores. Each element is an hour since the epoch, a
 * space, and the name of an application that ran in that hour. A name is dropped after a day, so that a renamed
 * application is not reported forever.
 */
final class ApplicationRegistry {
    static final String KEY = "concord:applications";

    private static final Logger LOG = LoggerFactory.getLogger(ApplicationRegistry.class);
    private static final long HOUR_MILLIS = Duration.ofHours(1).toMillis();
    private static final long RETAINED_HOURS = 24;

    private final SessionEntries entries;
    private final SessionSettings settings;
    private final Set<String> reported = new HashSet<>();
    private long registeredCacheId;
    private long registeredHour;

    ApplicationRegistry(SessionEntries entries, SessionSettings settings) {
        this.entries = entries;
        this.settings = settings;
    }

    /** Uses the store once an hour for each cache. */
    void register(long cacheId) {
        long hour = entries.store().nowMillis() / HOUR_MILLIS;
        if (cacheId == registeredCacheId && hour == registeredHour) {
            return;
        }
        String own = settings.application();
        Set<String> all = Set.of();
        try {
            all = entries.updateSet(KEY, elements -> {
                elements.removeIf(each -> name(each).equals(own) || hour(each) < hour - RETAINED_HOURS);
                elements.add(hour + " " + own);
            });
        } catch (RequestRejectedException e) {
            // An application that only reads sessions may lack the write role.
            LOG.debug("The application is not recorded in cache '{}': {}", settings.cache(), e.getMessage());
        }
        registeredCacheId = cacheId;
        registeredHour = hour;
        for (String element : all) {
            String other = name(element);
            if (!other.equals(own) && reported.add(other)) {
                LOG.warn(
                        "The applications '{}' and '{}' share the HTTP sessions in cache '{}', so a login at one is valid at the"
                                + " other. Unless that is intended, give each its own value of {}",
                        own,
                        other,
                        settings.cache(),
                        SessionSettings.NAMESPACE);
            }
        }
    }

    private static String name(String element) {
        return element.substring(element.indexOf(' ') + 1);
    }

    private static long hour(String element) {
        return Long.parseLong(element.substring(0, element.indexOf(' ')));
    }
}
