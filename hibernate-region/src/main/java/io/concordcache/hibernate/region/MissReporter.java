package io.concordcache.hibernate.region;

import io.concordcache.hibernate.sql.SqlRedaction;
import io.concordcache.hibernate.sql.SqlSyntax;
import io.concordcache.hibernate.sql.TextCache;
import io.concordcache.hibernate.store.MissLog;
import io.concordcache.hibernate.store.StoreConnection;
import io.concordcache.hibernate.store.TracedWrite;
import io.concordcache.raft.store.metrics.MissReason;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Writes the lines of one session factory to the {@link MissLog}, and counts its queries. All SQL loses its values here. Thread-safe. */
public final class MissReporter {
    static final String SAMPLE = "the database answers, to verify it";

    private static final String NATURAL_ID = "##NaturalId";

    /** The role whose lookup explains the thread's next load. */
    private static final ThreadLocal<@Nullable String> MISSED_ROLE = new ThreadLocal<>();

    private final Supplier<StoreConnection> store;
    private final Supplier<SqlSyntax> syntax;
    private final TextCache<String> redacted = new TextCache<>(_ -> 4);
    private final QueryCounters queries = new QueryCounters();

    public MissReporter(Supplier<StoreConnection> store, Supplier<SqlSyntax> syntax) {
        this.store = store;
        this.syntax = syntax;
    }

    public QueryCounters queries() {
        return queries;
    }

    long now() {
        return store.get().now();
    }

    /** Returns the timestamp from which on all writes that were not traced are those of other instances. */
    long tracedSince() {
        return store.get().isPrivate() ? Long.MAX_VALUE : store.get().lastUntracedWrite();
    }

    public String withoutValues(String sql) {
        String text = redacted.get(sql);
        if (text == null) {
            text = SqlRedaction.of(sql, syntax.get());
            redacted.put(sql, text);
        }
        return text;
    }

    void onRoleMiss(String role, MissReason reason, @Nullable TracedWrite write) {
        MISSED_ROLE.set(role);
        if (MissLog.isOn()) {
            MissLog.write("Miss of " + role + ": " + reason.label() + describe(write));
        }
    }

    void onRoleSample(String role) {
        MISSED_ROLE.set(role);
        if (MissLog.isOn()) {
            MissLog.write("Hit of " + role + ": " + SAMPLE);
        }
    }

    /**
     * Returns whether a load has been reported as a miss, and forgets that miss.
     *
     * @param role null if it is unknown
     */
    public boolean takeMiss(@Nullable String role) {
        String missed = MISSED_ROLE.get();
        MISSED_ROLE.set(null);
        return missed != null && (role == null || missed.equals(role) || missed.equals(role + NATURAL_ID));
    }

    /** Lets the misses that {@link #takeMiss} has taken explain a further load. */
    public void keepMiss(@Nullable String role) {
        MISSED_ROLE.set(role);
    }

    void countHit(String sql) {
        queries.hit(withoutValues(sql));
    }

    /** Logs a hit that needs an explanation. */
    public void onQueryHit(String sql, String explanation) {
        if (MissLog.isOn()) {
            MissLog.write("Hit of [" + withoutValues(sql) + "]: " + explanation);
        }
    }

    /** Also receives the selects that are not cached at all. */
    public void onQueryMiss(String sql, QueryCounters.Cause cause, @Nullable TracedWrite write) {
        String text = withoutValues(sql);
        queries.miss(text, cause);
        if (MissLog.isOn()) {
            MissLog.write("Miss of [" + text + "]: " + cause.describe() + describe(write));
        }
    }

    private String describe(@Nullable TracedWrite write) {
        if (write == null) {
            return "";
        }
        if (!write.isOwn()) {
            return ", written by another instance";
        }
        return write.sql() instanceof String sql
                ? ", written by this instance with [" + withoutValues(sql) + "]"
                : ", written or evicted by this instance";
    }
}
