package io.concordcache.hibernate.write;

import io.concordcache.hibernate.codec.KeyCodec;
import io.concordcache.hibernate.region.RegionContext;
import io.concordcache.hibernate.sql.SqlTrait;
import io.concordcache.hibernate.store.RegionHandle;
import io.concordcache.hibernate.store.RoleHandle;
import io.concordcache.hibernate.transaction.ChangeSink;
import java.util.List;
import java.util.Set;

/** Finds what a statement changes in the cache of one session factory. Thread-safe. */
public final class WriteTranslator {
    private final RegionContext context;

    public WriteTranslator(RegionContext context) {
        this.context = context;
    }

    /**
     * Returns the plan of a statement or script. Never blocks, and runs no SQL.
     *
     * @param isReported whether this factory's Hibernate has prepared it, so that its own writes and their cascades are locked already
     */
    public WritePlan planOf(String sql, boolean isReported) {
        return isReported || sql.regionMatches(true, 0, "select", 0, 6) || sql.contains("concord_")
                ? WritePlan.NOTHING
                : new WritePlan(
                        anything().fixed(),
                        List.of(),
                        sql.matches("(?is)(insert|update|delete).*") ? Set.of() : Set.of(SqlTrait.MAY_COMMIT));
    }

    /** Returns the plan of a change through the updatable result of a query. */
    public WritePlan planOfRowChange(String query) {
        return anything();
    }

    /** Returns the plan that changes all roles and query spaces. */
    public WritePlan anything() {
        return new WritePlan(List.of(this::addAll), List.of(), Set.of());
    }

    private void addAll(ChangeSink changes) {
        context.mapping().cachedRoles().forEach(role -> changes.addRole(context.handleOf(role)));
        if (context.sessionFactory().getCache().getTimestampsCache().getRegion() instanceof RegionHandle region) {
            context.database().graph().tables().stream()
                    .flatMap(table -> context.database().graph().querySpacesOf(table).stream())
                    .forEach(space -> changes.addKey(RoleHandle.ofRegion(region), KeyCodec.ofQuerySpace(space)));
        }
    }
}
