package io.concordcache.hibernate;

import io.concordcache.raft.store.RoleUse;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.hibernate.SessionFactory;

/** How many hits were compared with the database, and how many of them differed. */
public record VerifiedHits(long verified, long wrong) {
    public static final String SETTING = "hibernate.cache.concord.verify";
    public static final Map<String, ?> EVERY_HIT = Map.of(SETTING, "100%");
    public static final VerifiedHits NONE = new VerifiedHits(0, 0);

    public static VerifiedHits of(List<SessionFactory> factories) {
        return factories.stream()
                .flatMap(each -> byRole(each).values().stream())
                .reduce(NONE, VerifiedHits::plus);
    }

    public static Map<String, VerifiedHits> byRole(SessionFactory factory) {
        return CacheReport.of(factory).roles().stream()
                .collect(Collectors.toMap(
                        RoleUse::role,
                        use -> new VerifiedHits(use.verifiedHits(), use.wrongHits()),
                        VerifiedHits::plus));
    }

    public VerifiedHits plus(VerifiedHits other) {
        return new VerifiedHits(verified + other.verified, wrong + other.wrong);
    }
}
