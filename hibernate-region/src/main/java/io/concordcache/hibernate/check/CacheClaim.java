package io.concordcache.hibernate.check;

import io.concordcache.hibernate.config.RegionSettings;
import io.concordcache.hibernate.database.RowVisibility;
import io.concordcache.hibernate.region.RegionContext;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.hibernate.dialect.Dialect;
import org.hibernate.dialect.MySQLDialect;
import org.hibernate.dialect.PostgreSQLDialect;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This instance's right to serve and store the entries of its database's identity, which a copy or another server behind the same URL may share. An
 * instance publishes its primaries before it reads those of the others, so of two that start together at least one yields. Confined to the check's thread.
 */
final class CacheClaim {
    private static final Logger LOG = LoggerFactory.getLogger(CacheClaim.class);

    private final RowVisibility visibility;
    private final PrimaryTracker primaries;
    private final boolean isNeeded;
    private boolean isGranted;
    private boolean hasWarned;

    /** @param isShared whether other session factories can use the store */
    CacheClaim(RegionContext context, PrimaryTracker primaries, boolean isShared) {
        this.primaries = primaries;
        visibility = context.database().visibility();
        Dialect dialect = context.sessionFactory().getJdbcServices().getDialect();
        isNeeded = isShared
                && context.settings().database().isEmpty()
                && !context.settings().invalidateOnly()
                && (dialect instanceof PostgreSQLDialect || dialect instanceof MySQLDialect);
        isGranted = !isNeeded;
        visibility.setUnclaimed(isNeeded);
    }

    boolean isGranted() {
        return isGranted;
    }

    /** Returns what to publish while the claim is being made or is granted. */
    Set<String> primaries() {
        return isNeeded ? primaries.all() : Set.of();
    }

    /** Returns whether a running instance has seen only other primaries. After a failover, that lasts until it has noticed. */
    boolean isContestedBy(List<Presence> running) {
        Set<String> own = primaries();
        boolean isContested = !own.isEmpty()
                && running.stream()
                        .anyMatch(each -> !each.primaries().isEmpty() && Collections.disjoint(each.primaries(), own));
        if (isContested && !hasWarned) {
            hasWarned = true;
            LOG.warn(
                    "The second-level cache serves no reads while another instance uses a different server with the same URL or system identifier."
                            + " If their rows differ, give each its own hibernate.cache.region_prefix. If they are primaries of one cluster, add the setting {}database=main to all instances",
                    RegionSettings.PREFIX);
        }
        return isContested;
    }

    void grant() {
        if (hasWarned && !isGranted) {
            LOG.info("No instance uses a different server any more, so the second-level cache serves reads");
        }
        isGranted = true;
        visibility.setUnclaimed(false);
    }
}
