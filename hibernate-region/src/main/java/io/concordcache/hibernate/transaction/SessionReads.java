package io.concordcache.hibernate.transaction;

import io.concordcache.hibernate.compat.connection.ConnectionObserver;
import io.concordcache.hibernate.compat.query.ParameterRecorder;
import io.concordcache.hibernate.compat.query.SelectShape;
import io.concordcache.hibernate.store.LoadQueue;
import io.concordcache.hibernate.store.RegionHandle;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Stamp;
import jakarta.transaction.Status;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.spi.LoadEvent;
import org.hibernate.event.spi.LoadEventListener;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.query.spi.Limit;
import org.hibernate.sql.exec.spi.JdbcOperationQuery;
import org.hibernate.sql.exec.spi.JdbcParameterBindings;
import org.jspecify.annotations.Nullable;

/** What one session is reading. It holds hints that save round trips, and the loads that wait to be sent. Confined to the session's thread. */
public final class SessionReads {
    /** A transaction submits this many loads itself, which is cheaper than waking the background thread. */
    private static final int MAX_DIRECT_LOADS = 8;

    /** A statement in progress. */
    public static final class Query {
        private final JdbcOperationQuery statement;
        private final @Nullable JdbcParameterBindings parameters;
        private final @Nullable Limit limit;
        private @Nullable Map<RegionHandle, Budget> budgets;
        private Set<String> spaces = Set.of();
        private @Nullable Object refusedResult;
        private @Nullable Long servedResultTime;
        private int loads;
        private final long timestamp;
        private @Nullable Guards guards;
        private @Nullable Runnable onEnd;
        private @Nullable LongConsumer timer;
        private long timedSinceNanos;
        private @Nullable Runnable onSuccess;
        private @Nullable ColumnSnapshots snapshots;
        private final QueryOutcome outcome = new QueryOutcome();
        private boolean isResultOmitted;
        private int maxCachedRows = Integer.MAX_VALUE;
        private @Nullable Bytes key;
        private List<ParameterRecorder.Call> boundValues = List.of();
        private boolean hasUsedConnection;

        /** Null unless Hibernate has generated the SQL. */
        private @Nullable SelectShape shape;

        private Query(
                JdbcOperationQuery statement,
                long timestamp,
                @Nullable JdbcParameterBindings parameters,
                @Nullable Limit limit) {
            this.parameters = parameters;
            this.limit = limit;
            this.statement = statement;
            this.timestamp = timestamp;
        }

        /** Returns a hash that recognizes a repetition of this read. */
        public long fingerprint(@Nullable String tenant) {
            int values = limit == null ? 0 : Objects.hash(limit.getFirstRow(), limit.getMaxRows());
            if (parameters != null) {
                // The bindings have no order.
                values += parameters.getBindings().stream()
                        .mapToInt(each -> Arrays.deepHashCode(new Object[] {each.getBindValue()}))
                        .map(hash -> Integer.rotateLeft(hash * 0x9E3779B9, 15) * 0x85EBCA6B)
                        .sum();
            }
            return ((long) Objects.hash(statement.getSqlString(), tenant) << Integer.SIZE) + values;
        }

        /** Counts a load for any region, and returns the count, which stops at the maximum. */
        public int countLoad() {
            return loads == Integer.MAX_VALUE ? loads : ++loads;
        }

        public @Nullable Budget budget(RegionHandle region) {
            return budgets == null ? null : budgets.get(region);
        }

        public void setBudget(RegionHandle region, Budget budget) {
            if (budgets == null) {
                budgets = new HashMap<>();
            }
            budgets.put(region, budget);
        }

        /** Returns the cached result if it is up to date, but was not worth serving. */
        public @Nullable Object refusedResult() {
            return refusedResult;
        }

        public void setRefusedResult(Object result) {
            refusedResult = result;
        }

        /** Returns the timestamp of the cached result that Hibernate got, or null. It may have rejected the result as stale. */
        public @Nullable Long servedResultTime() {
            return servedResultTime;
        }

        public void setServedResultTime(long time) {
            servedResultTime = time;
        }

        /** See {@link UnlockWaits#queryTimestamp}. */
        long timestamp() {
            return timestamp;
        }

        public JdbcOperationQuery statement() {
            return statement;
        }

        /** Returns the query spaces whose changes outdate the result. They are empty until the query cache has admitted the query. */
        public Set<String> spaces() {
            return spaces;
        }

        public void setSpaces(Set<String> spaces) {
            this.spaces = spaces;
            guards = null;
        }

        /** Returns null until they are set for the current spaces and values. */
        public @Nullable Guards guards() {
            return guards;
        }

        public void setGuards(Guards guards) {
            this.guards = guards;
        }

        public ColumnSnapshots snapshots() {
            if (snapshots == null) {
                snapshots = new ColumnSnapshots();
            }
            return snapshots;
        }

        public QueryOutcome outcome() {
            return outcome;
        }

        /** Keeps the result out of the cache, where it would be a duplicate or outdated on arrival. */
        public void omitResult() {
            isResultOmitted = true;
        }

        public boolean isResultOmitted() {
            return isResultOmitted;
        }

        /** Returns the number of rows above which the result stays out of the cache. */
        public int maxCachedRows() {
            return maxCachedRows;
        }

        public void setMaxCachedRows(int rows) {
            maxCachedRows = rows;
        }

        /** Returns the key of its cached result. Null if it is not cacheable, or a parameter has no reliable bytes. */
        public @Nullable Bytes key() {
            return key;
        }

        public void setKey(@Nullable Bytes key) {
            this.key = key;
        }

        /** Returns what its binders send to the database. It is empty unless the query is cacheable. */
        public List<ParameterRecorder.Call> boundValues() {
            return boundValues;
        }

        public void setBoundValues(List<ParameterRecorder.Call> calls) {
            boundValues = calls;
            guards = null;
        }

        public void setShape(@Nullable SelectShape shape) {
            this.shape = shape;
        }

        public void onConnectionUse() {
            hasUsedConnection = true;
        }

        private void startTimer(LongConsumer duration) {
            timer = duration;
            timedSinceNanos = System.nanoTime();
        }

        public void setOnSuccess(Runnable action) {
            onSuccess = action;
        }

        /** Sets what runs when the statement ends, and returns whether that replaces something. */
        public boolean setOnEnd(@Nullable Runnable action) {
            boolean wasSet = onEnd != null;
            onEnd = action;
            return wasSet;
        }
    }

    /** What a statement may still send to one region. Its state belongs to the region. */
    public interface Budget {}

    /** The guards that a statement's result needs. Their state belongs to their region. */
    public interface Guards {}

    /** A load by id in progress. */
    public record Load(LoadEvent event, LoadEventListener.LoadType type) {}

    /** A load of several entities in progress, with the ids that have not been prefetched. */
    public record MultiLoad(EntityPersister entity, List<?> ids) {}

    /** A {@code find} with an entity graph or a fetch profile in progress. Its state belongs to the reader. */
    public interface Find {}

    /** The hits that wait for their comparison with the database. Their state belongs to the verifier. */
    public interface Samples {}

    /** The entities from the cache that must be checked before they are written. Their state belongs to that check. */
    public interface Hits {}

    private final SharedSessionContractImplementor session;
    private final LoadQueue queue;
    private final Supplier<SessionConnection> connection;
    private final BooleanSupplier isInTransaction;

    /** Null until a read is remote. */
    private @Nullable Map<RegionHandle, RegionReads> regions;

    /** The statements that the eager collections examined since the last statement would cost. Null if there are none. */
    private @Nullable Map<Bytes, Integer> collectionCosts;

    /** The entities whose eager references were all found in the cache since the last statement. Null if there are none. */
    private @Nullable Set<Bytes> walked;

    /** The action of the statement that has just ended. */
    private @Nullable Runnable ifSucceeded;

    /** Receives the duration of the next statement, which follows a remote miss. */
    private @Nullable LongConsumer nextTimer;

    private @Nullable Query query;
    private @Nullable Query cursor;
    private @Nullable MultiLoad multiLoad;
    private @Nullable Object persisted;
    private @Nullable Find find;
    private @Nullable Samples samples;
    private @Nullable Hits hits;
    private @Nullable CollectionOwners owners;
    private @Nullable Load load;
    private boolean isCompletingBatch;
    private @Nullable DeferredLoads deferredLoads;
    private long loads;
    private boolean hasQueriedDatabase;
    private boolean hasQueuedLoads;
    private boolean hasRefreshedInFlush;
    private boolean hasMissedTarget;

    /** @param isInTransaction whether a transaction is running whose end will call {@link #reset} */
    SessionReads(
            SharedSessionContractImplementor session,
            LoadQueue queue,
            BooleanSupplier isInTransaction,
            Supplier<SessionConnection> connection) {
        this.connection = connection;
        this.session = session;
        this.isInTransaction = isInTransaction;
        this.queue = queue;
    }

    public RegionReads of(RegionHandle region) {
        if (regions == null) {
            regions = new HashMap<>();
        }
        return regions.computeIfAbsent(region, first -> new RegionReads());
    }

    /** Sends the loads of the previous transaction, and forgets what it has learned. */
    void reset() {
        sendLoads();
        regions = null;
        nextTimer = null;
        persisted = null;
        deferredLoads = null;
        cursor = null;
        collectionCosts = null;
        walked = null;
        hasRefreshedInFlush = false;
        loads = 0;
    }

    public void forgetMisses() {
        regions = null;
    }

    public @Nullable Integer collectionCost(Bytes key) {
        return collectionCosts == null ? null : collectionCosts.get(key);
    }

    public void recordCollectionCost(Bytes key, int statements) {
        if (collectionCosts == null || collectionCosts.size() >= RegionReads.MAX_KEYS) {
            collectionCosts = new HashMap<>();
        }
        collectionCosts.put(key, statements);
    }

    /** Takes over the set. */
    public void recordWalked(Set<Bytes> keys) {
        if (walked == null || walked.isEmpty() || walked.size() >= RegionReads.MAX_KEYS) {
            walked = keys;
        } else {
            walked.addAll(keys);
        }
    }

    public boolean takeWalked(Bytes key) {
        return walked != null && walked.remove(key);
    }

    /** Directly follows the end of a statement that has not failed. */
    public void onSuccess() {
        Runnable action = ifSucceeded;
        forgetLastQuery();
        if (action != null) {
            action.run();
        }
    }

    /** Keeps the success of another kind of statement from counting for the last query. */
    public void forgetLastQuery() {
        ifSucceeded = null;
        hasQueriedDatabase = false;
    }

    /** Returns whether the statement that has just ended is a query that the query cache has not answered. Precedes {@link #onSuccess}. */
    public boolean hasQueriedDatabase() {
        return hasQueriedDatabase;
    }

    public @Nullable Query query() {
        return query;
    }

    /** Returns the statement whose rows Hibernate is reading, or null. The rows of all cursors count for the one that was opened last. */
    public @Nullable Query source() {
        if (query != null || cursor == null) {
            return query;
        }
        return session.getPersistenceContextInternal().getLoadContexts().isLoadingFinished() ? null : cursor;
    }

    public void onCursorOpened(
            JdbcOperationQuery statement, @Nullable JdbcParameterBindings parameters, @Nullable Limit limit) {
        cursor = new Query(statement, Stamp.ZERO, parameters, limit);
    }

    /** Returns what must run after the statement. */
    public Runnable beginQuery(
            JdbcOperationQuery statement,
            long timestamp,
            @Nullable JdbcParameterBindings parameters,
            @Nullable Limit limit) {
        Query outer = query;
        Query started = new Query(statement, timestamp, parameters, limit);
        query = started;
        if (nextTimer != null) {
            started.startTimer(nextTimer);
            nextTimer = null;
        }
        return () -> {
            query = outer;
            if (started.timer != null && started.hasUsedConnection) {
                started.timer.accept(System.nanoTime() - started.timedSinceNanos);
            }
            ifSucceeded = started.onSuccess;
            hasQueriedDatabase = started.hasUsedConnection;
            collectionCosts = null;
            walked = null;
            if (started.onEnd != null) {
                started.onEnd.run();
            }
            sendLoads();
        };
    }

    /** Reports the nanoseconds of the statement that a miss causes: the running one if it has not reached the database yet, and otherwise the next. */
    public void timeStatement(LongConsumer duration) {
        if (query != null && !query.hasUsedConnection) {
            query.startTimer(duration);
        } else {
            nextTimer = duration;
        }
    }

    /** Returns what must run after the load. */
    public Runnable beginMultiLoad(EntityPersister entity, List<?> ids) {
        MultiLoad outer = multiLoad;
        multiLoad = new MultiLoad(entity, ids);
        ConnectionObserver.onOperation(session);
        return () -> multiLoad = outer;
    }

    /** Returns the argument for {@link #endLoad}. */
    public @Nullable Load beginLoad(LoadEvent event, LoadEventListener.LoadType type) {
        Load outer = load;
        load = new Load(event, type);
        ConnectionObserver.onOperation(session);
        return outer;
    }

    public void endLoad(@Nullable Load outer) {
        if (outer == null) {
            ConnectionObserver.onOperation(session);
        }
        load = outer;
    }

    public @Nullable Load load() {
        return load;
    }

    /** Returns the type of the innermost load by id that is in progress, or null. */
    public LoadEventListener.@Nullable LoadType loadType() {
        return load == null ? null : load.type;
    }

    /** Returns whether a query or a load by id is in progress. */
    public boolean isLoading() {
        return load != null || query != null || multiLoad != null;
    }

    /** Returns whether the rest of a batch is being initialized, which must not start further batches. */
    public boolean isCompletingBatch() {
        return isCompletingBatch;
    }

    public void setCompletingBatch(boolean isCompleting) {
        isCompletingBatch = isCompleting;
    }

    /** Notes that the load of a reference has found no row, so that Hibernate sets it to null. */
    public void onMissingTarget() {
        hasMissedTarget = true;
    }

    /** Returns whether Hibernate may have looked for the target of a reference in the current row, and found none. */
    public boolean mayHaveMissed(String rootName) {
        SelectShape shape = query == null ? null : query.shape;
        return hasMissedTarget || shape == null || shape.joinedTargets().contains(rootName);
    }

    public void onRefreshInFlush() {
        hasRefreshedInFlush = true;
    }

    /** Returns false if Hibernate removes an entry only because it writes the row. */
    public boolean mayBeRefreshing() {
        return hasRefreshedInFlush || !session.getPersistenceContextInternal().isFlushing();
    }

    public void setPersisted(Object instance) {
        if (!session.getPersistenceContextInternal().isEntryFor(instance)) {
            persisted = instance;
        }
    }

    /** Returns true once, if a lookup outside any load is for the last argument of {@code persist}. */
    public boolean takePersisted(EntityPersister entity, Object id) {
        Object instance = persisted;
        boolean isArgument = instance != null
                && !isLoading()
                && entity.isInstance(instance)
                && session.getPersistenceContextInternal().getEntry(instance) == null
                && entity.getIdentifierType()
                        .isEqual(id, entity.getIdentifier(instance, session), session.getFactory());
        if (isArgument) {
            persisted = null;
        }
        return isArgument;
    }

    public @Nullable Find find() {
        return find;
    }

    public void setFind(@Nullable Find current) {
        find = current;
    }

    public Samples samples(Supplier<Samples> first) {
        if (samples == null) {
            samples = first.get();
        }
        return samples;
    }

    public @Nullable Hits hits() {
        return hits;
    }

    public void setHits(Hits first) {
        hits = first;
    }

    public CollectionOwners owners() {
        if (owners == null) {
            owners = new CollectionOwners();
        }
        return owners;
    }

    public @Nullable MultiLoad multiLoad() {
        return multiLoad;
    }

    public void setMultiLoad(@Nullable MultiLoad current) {
        multiLoad = current;
    }

    /** Sends a queued load with the others of its transaction, or else of its statement. */
    public void onLoadQueued() {
        loads++;
        hasQueuedLoads = true;
        sendLoads();
    }

    private void sendLoads() {
        if (query != null || !hasQueuedLoads) {
            return;
        }
        if (isInTransaction.getAsBoolean()) {
            queue.flushLater();
            return;
        }
        hasQueuedLoads = false;
        if (loads <= MAX_DIRECT_LOADS) {
            queue.flush();
        } else {
            queue.flushInBackground();
        }
    }

    /** See {@link TransactionSync#sendAfterCommit}. */
    boolean sendAfterCommit(Bytes value, BooleanSupplier send) {
        if (!session.isTransactionInProgress()) {
            return !DeferredLoads.mayBeInUnjoinedTransaction(session) && send.getAsBoolean();
        }
        DeferredLoads loads = deferredLoads;
        if (loads == null || loads.hasEnded()) {
            loads = new DeferredLoads(connection.get());
            deferredLoads = loads;
            if (!isInTransaction.getAsBoolean()) {
                session.getTransactionCoordinator().getLocalSynchronizations().registerSynchronization(loads);
            }
        }
        return loads.add(value, () -> {
            var _ = send.getAsBoolean();
        });
    }

    /** Follows a successful {@link TransactionSync#sendAfterCommit} of a load. */
    public void recordDeferred(RegionHandle region, Bytes key) {
        if (deferredLoads != null && !deferredLoads.hasEnded()) {
            deferredLoads.recordSlot(region.slot(key));
        }
    }

    /** Returns the keys of the region's loads that wait for the commit. */
    public List<Bytes> deferredKeys(RegionHandle region) {
        return deferredLoads == null || deferredLoads.hasEnded() ? List.of() : deferredLoads.keysIn(region.cacheId());
    }

    void beforeCompletion() {
        if (deferredLoads != null && isInTransaction.getAsBoolean()) {
            deferredLoads.beforeCompletion();
        }
    }

    void afterCompletion(boolean successful) {
        if (deferredLoads != null && isInTransaction.getAsBoolean()) {
            deferredLoads.afterCompletion(successful ? Status.STATUS_COMMITTED : Status.STATUS_ROLLEDBACK);
        }
    }

    /** See {@link RegionReads#takeArrival}. */
    public boolean takeArrival(RegionHandle region, Bytes key) {
        RegionReads known = regions == null ? null : regions.get(region);
        return known != null && known.takeArrival(key);
    }
}
