package io.concordcache.hibernate.verify;

import io.concordcache.hibernate.compat.query.GeneratedSelect;
import io.concordcache.hibernate.mapping.Role;
import io.concordcache.hibernate.transaction.SessionReads;
import io.concordcache.hibernate.transaction.TransactionSync;
import io.concordcache.raft.core.value.Bytes;
import java.util.LinkedHashMap;
import java.util.Map;
import org.hibernate.cache.CacheException;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.query.spi.Limit;
import org.hibernate.query.spi.QueryOptions;
import org.hibernate.sql.exec.spi.JdbcOperationQuery;
import org.jspecify.annotations.Nullable;

/** A session's samples and statements, numbered in the order in which they began. Confined to the session's thread. */
final class SessionSamples implements SessionReads.Samples {
    /** Some samples are never followed by a load. */
    private static final int MAX_WAITING = 1000;

    /** @param order null unless the next statement can tell whether a collection's order is wrong */
    record Waiting(long number, Sample sample, @Nullable ElementOrder order) {}

    private record Key(Role role, Bytes bytes) {}

    /** One execution of a statement. */
    static final class Execution {
        final long number;
        final JdbcOperationQuery statement;
        final QueryOptions options;

        /** Whether it directly follows a sample of an entity, a collection or a natural id. */
        boolean replacesHit;

        /** The statement's own cached result, if that was sampled. */
        @Nullable
        Sample sample;

        /** Whether the session had no entities then. Hibernate may skip the columns of those that it has. */
        boolean beganEmpty;

        /** Whether the sample was found current after the database had answered. */
        boolean isConfirmed;

        /** Counts only if the statement succeeds, because Hibernate also offers the first rows of one that fails. */
        Finding finding = Finding.UNKNOWN;

        private Execution(long number, JdbcOperationQuery statement, QueryOptions options) {
            this.number = number;
            this.statement = statement;
            this.options = options;
        }

        /** Returns whether the rows come from the database, which read them after the sample was taken. */
        boolean follows(Waiting waiting) {
            return number > waiting.number && !Boolean.TRUE.equals(options.isResultCachingEnabled());
        }

        /** Returns whether another execution on the same data has the same rows. */
        boolean isRepeatable() {
            String sql = statement.getSqlString();
            Limit limit = options.getLimit();
            boolean isLimited = SqlTraits.hasLimit(sql) || (limit != null && !limit.isEmpty());
            return !SqlTraits.isVolatile(sql)
                    && (!isLimited
                            || (!SqlTraits.hasSubquery(sql)
                                    && GeneratedSelect.resultShapeOf(statement).isOrderedById()));
        }
    }

    private final Map<Key, Waiting> waiting = new LinkedHashMap<>();
    private long lastNumber;
    private long lastSampleNumber = -1;
    private @Nullable Execution running;
    private @Nullable Execution ended;
    private @Nullable String failure;

    static SessionSamples of(SharedSessionContractImplementor session) {
        return (SessionSamples) TransactionSync.of(session).reads().samples(SessionSamples::new);
    }

    long nextNumber() {
        return ++lastNumber;
    }

    /** Returns whether the next statement directly follows a sample of an entity, a collection or a natural id. */
    boolean hasJustSampled() {
        return lastNumber == lastSampleNumber;
    }

    /** Returns what must run after the statement. */
    Runnable begin(JdbcOperationQuery statement, QueryOptions options) {
        Execution outer = running;
        Execution started = new Execution(nextNumber(), statement, options);
        started.replacesHit = started.number == lastSampleNumber + 1;
        running = started;
        return () -> {
            running = outer;
            ended = started;
        };
    }

    @Nullable
    Execution running() {
        return running;
    }

    @Nullable
    Execution ended() {
        return ended;
    }

    void add(Role role, Sample sample, @Nullable ElementOrder order) {
        if (waiting.size() >= MAX_WAITING) {
            waiting.remove(waiting.keySet().iterator().next());
        }
        lastSampleNumber = nextNumber();
        waiting.put(new Key(role, sample.hit().key()), new Waiting(lastSampleNumber, sample, order));
    }

    boolean contains(Role role, Bytes key) {
        return !waiting.isEmpty() && waiting.containsKey(new Key(role, key));
    }

    @Nullable
    Waiting take(Role role, Bytes key) {
        return waiting.isEmpty() ? null : waiting.remove(new Key(role, key));
    }

    /** Returns the sample with this number if no load has been offered for it, or null. */
    @Nullable
    Waiting find(long number) {
        return waiting.isEmpty()
                ? null
                : waiting.values().stream()
                        .filter(each -> each.number == number)
                        .findFirst()
                        .orElse(null);
    }

    /** Throws once no statement is running, so that Hibernate is not left with a part of a result. */
    void fail(String message) {
        failure = failure == null ? message : failure;
        throwIfFailed();
    }

    void throwIfFailed() {
        String message = failure;
        if (message != null && running == null) {
            failure = null;
            throw new CacheException(message);
        }
    }
}
