package io.concordcache.hibernate.verify;

import io.concordcache.hibernate.access.DomainAccess;
import io.concordcache.hibernate.codec.RegionKey;
import io.concordcache.hibernate.compat.connection.Callers;
import io.concordcache.hibernate.compat.query.GeneratedSelect;
import io.concordcache.hibernate.compat.query.QueryCacheInternals;
import io.concordcache.hibernate.compat.query.ResultShape;
import io.concordcache.hibernate.config.VerifySettings;
import io.concordcache.hibernate.guard.Guard;
import io.concordcache.hibernate.mapping.CacheMapping;
import io.concordcache.hibernate.mapping.Role;
import io.concordcache.hibernate.read.DomainReader;
import io.concordcache.hibernate.region.GuardRegion;
import io.concordcache.hibernate.region.HitSampler;
import io.concordcache.hibernate.region.RegionContext;
import io.concordcache.hibernate.region.RoleCounters;
import io.concordcache.hibernate.region.TimestampsRegionImpl;
import io.concordcache.hibernate.region.UnverifiedReason;
import io.concordcache.hibernate.transaction.ReadView;
import io.concordcache.hibernate.transaction.SessionReads;
import io.concordcache.hibernate.transaction.TransactionSync;
import io.concordcache.hibernate.verify.SessionSamples.Execution;
import io.concordcache.hibernate.verify.SessionSamples.Waiting;
import io.concordcache.raft.core.value.Entry;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.spi.LoadEvent;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.sql.exec.spi.ExecutionContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Samples the hits of one session factory, and matches them with their loads. An entry is wrong if it was current both before and after a statement that
 * returned other state, because a writer locks it before its commit. Thread-safe.
 */
public final class HitVerifier implements HitSampler {
    private static final Logger LOG = LoggerFactory.getLogger(HitVerifier.class);

    /** The share of hits that ask their role's pace, so that threads do not contend for it. */
    private static final double PACED_SHARE = 1.0 / 64;

    private final RegionContext context;
    private final VerifySettings settings;
    private final DoubleSupplier random;
    private final FindingReporter reporter;
    private final Map<RoleCounters, SamplingPace> paces = new ConcurrentHashMap<>();

    /**
     * Creates a verifier, which does not use the context yet.
     *
     * @param random returns numbers from 0 to below 1
     */
    public HitVerifier(RegionContext context, VerifySettings settings, DoubleSupplier random) {
        this.context = context;
        this.settings = settings;
        this.random = random;
        reporter = new FindingReporter(context);
    }

    @Override
    public boolean isDue(RoleCounters counters) {
        if (!settings.isPaced()) {
            return random.getAsDouble() < settings.share();
        }
        return random.getAsDouble() < PACED_SHARE
                && paces.computeIfAbsent(counters, _ -> new SamplingPace(System.nanoTime()))
                        .take(counters.hits(), System.nanoTime());
    }

    @Override
    public boolean sample(SharedSessionContractImplementor session, Hit hit, Role role, RegionKey key) {
        if (role.kind() == Role.Kind.NATURAL_ID && Callers.isNaturalIdOffer()) {
            return false; // no answer depends on this hit
        }
        if (!offersPlainLoads(session)) {
            return skip(
                    hit, session.getCacheMode().isPutEnabled() ? UnverifiedReason.FILTER : UnverifiedReason.CACHE_MODE);
        }
        Sample sample = settings.isTrial() || !Callers.isTransienceCheck()
                ? take(session, hit, new Sample.State(role, key, session.getTenantIdentifier()))
                : null;
        EntityPersister wanted = key.entity();
        if (sample == null
                || (wanted != null
                        && !wanted.isSubclassEntityName(
                                StateComparison.entryOf(wanted, sample.value()).getSubclass()))) {
            return settings.isTrial();
        }
        CollectionPersister collection = key.collection();
        ElementOrder order = collection == null ? null : new ElementOrder(session, collection);
        SessionSamples.of(session).add(role, sample, order != null && order.willLoadAll(sample.value()) ? order : null);
        return true;
    }

    /** Counts a hit that cannot be compared, and returns whether it must still be answered as a miss. */
    private boolean skip(Hit hit, UnverifiedReason reason) {
        hit.counters().unverifiedHit(reason);
        return settings.isTrial();
    }

    private static boolean offersPlainLoads(SharedSessionContractImplementor session) {
        return session.getCacheMode().isPutEnabled()
                && session.getLoadQueryInfluencers().getEnabledFilterNames().stream()
                        .allMatch(CacheMapping.TENANT_FILTER::equals);
    }

    @Override
    public boolean sampleResult(SharedSessionContractImplementor session, Hit hit) {
        Execution query = SessionSamples.of(session).running();
        if (query == null) {
            return settings.isTrial();
        }
        if (!session.getCacheMode().isPutEnabled()) {
            return skip(hit, UnverifiedReason.CACHE_MODE);
        }
        if (!query.isRepeatable()) {
            return skip(hit, UnverifiedReason.VARYING_RESULT);
        }
        SessionReads.Query running =
                Objects.requireNonNull(TransactionSync.of(session).reads().query());
        GuardRegion region = ((TimestampsRegionImpl)
                        session.getFactory().getCache().getTimestampsCache().getRegion())
                .guards();
        List<Guard> guards = region.guardsOf(running);
        query.sample = take(
                session,
                hit,
                new Sample.Result(Set.copyOf(running.spaces()), since -> region.holdSince(guards, since)));
        query.beganEmpty = session.getPersistenceContextInternal().getNumberOfManagedEntities() == 0;
        return query.sample != null || settings.isTrial();
    }

    /** Returns null, and counts the reason, if the session's next statement cannot prove the entry wrong, or may give an older answer. */
    private @Nullable Sample take(SharedSessionContractImplementor session, Hit hit, Sample.Subject subject) {
        TransactionSync transaction = TransactionSync.of(session);
        if (!allowsComparison(transaction)) {
            hit.counters()
                    .unverifiedHit(
                            transaction.mayReadOwnChanges() ? UnverifiedReason.OWN_WRITE : UnverifiedReason.SNAPSHOT);
            return null;
        }
        Sample sample = read(transaction, hit, subject, transaction.view()::showsLatestCommits);
        if (sample != null && !(settings.isTrial() ? sample.isShownTo(transaction) : keepsAnswer(session, sample))) {
            hit.counters().unverifiedHit(UnverifiedReason.SNAPSHOT);
            return null;
        }
        return sample;
    }

    /** Returns whether the load that replaces a hit shows that entry's state, and no older state of other entries than their hits would. */
    private boolean keepsAnswer(SharedSessionContractImplementor session, Sample sample) {
        TransactionSync transaction = TransactionSync.of(session);
        ReadView view = transaction.view();
        view.examineServer();
        boolean keeps = sample.isShownTo(transaction)
                && !(sample.subject() instanceof Sample.State state
                        && view.mayLagBehindHits()
                        && DomainReader.missReadsOtherEntries(
                                DomainAccess.of(context.sessionFactory(), state.role()), session, state.key()));
        if (!keeps) {
            view.afterOmittedQuery();
        }
        return keeps;
    }

    /** A change by JDBC may still be rolled back, so it proves no entry wrong. But a test must fail, because its hit would ignore the change. */
    private boolean allowsComparison(TransactionSync transaction) {
        return transaction.readsOnlyCommitsOfOthers() && (!transaction.mayReadOwnChanges() || testsJdbc(transaction));
    }

    private boolean testsJdbc(TransactionSync transaction) {
        return settings.isTestSuite() && transaction.connection().isExposed();
    }

    private @Nullable Sample read(
            TransactionSync transaction, Hit hit, Sample.Subject subject, BooleanSupplier showsNewerEntries) {
        Entry entry = hit.region().entry(hit.key());
        Object value = entry == null ? null : context.values().read(hit.region().getName(), hit.tag(), entry.value());
        if (entry == null || value == null) {
            return null;
        }
        boolean isShown = entry.version() < transaction.loadTimestamp() || showsNewerEntries.getAsBoolean();
        return new Sample(hit, subject, entry, value, isShown);
    }

    @Override
    public boolean awaitsNaturalId(SharedSessionContractImplementor session, Role role, RegionKey key) {
        SessionSamples samples = SessionSamples.of(session);
        // Each lookup takes a number, so that its statement is not taken for that of an earlier sample.
        var _ = samples.nextNumber();
        return samples.contains(role, key.bytes()) && Callers.isNaturalIdOffer();
    }

    @Override
    public boolean onLoad(
            SharedSessionContractImplementor session, Hit hit, Role role, RegionKey key, @Nullable Object value) {
        SessionSamples samples = SessionSamples.of(session);
        Waiting sampled = samples.take(role, key.bytes());
        Waiting waiting = sampled == null && settings.isTrial() ? sampleJoined(session, hit, role, key) : sampled;
        if (waiting == null || value == null || !offersPlainLoads(session)) {
            return true;
        }
        Execution running = samples.running();
        CollectionPersister collection = key.collection();
        // Hibernate completes an empty collection after its statement.
        boolean hasEnded = (running == null || running.number < waiting.number())
                && collection != null
                && StateComparison.elementsOf(collection, value).length == 0;
        Execution source = hasEnded ? samples.ended() : running;
        if (source == null || !source.follows(waiting)) {
            return true;
        }
        Sample sample = waiting.sample();
        Finding finding = judge(
                session,
                sample,
                source,
                () -> isEncodedAs(value, sample) ? Finding.SAME : compare(session, waiting, source, key, value));
        reporter.report(sample, finding, samples);
        // A watched entry must keep its version until the next poll has had its chance.
        return finding.match() == Match.UNKNOWN || (finding.match() == Match.DIFFERENT && !reporter.isWatched(sample));
    }

    /**
     * Samples what the loader of another sample has joined, and what that hit would have read from the cache. An entry that precedes the
     * transaction also precedes the statement.
     */
    private @Nullable Waiting sampleJoined(
            SharedSessionContractImplementor session, Hit hit, Role role, RegionKey key) {
        Execution running = SessionSamples.of(session).running();
        TransactionSync transaction = TransactionSync.of(session);
        if (running == null
                || !running.replacesHit
                || transaction.pending().exist() // the lookup might have been bypassed
                || !allowsComparison(transaction)
                || role.kind() == Role.Kind.NATURAL_ID
                || !context.freshness().allows(role, session.getTenantIdentifierValue() != null)) {
            return null;
        }
        Sample sample = read(transaction, hit, new Sample.State(role, key, session.getTenantIdentifier()), () -> false);
        if (sample == null || !sample.isShownTo(transaction)) {
            return null;
        }
        hit.counters().hit(true);
        return new Waiting(0, sample, null);
    }

    private Finding compare(
            SharedSessionContractImplementor session, Waiting waiting, Execution source, RegionKey key, Object loaded) {
        Object cached = waiting.sample().value();
        Finding finding = new StateComparison(session, context.values().marshaller()).compare(key, cached, loaded);
        ElementOrder order = waiting.order();
        // A load in between may have given the session other state of an element.
        boolean isOnlyLoad = source.number == waiting.number() + 1;
        return finding.match() == Match.UNKNOWN
                        && order != null
                        && isOnlyLoad
                        && order.isWrong(source.statement, cached, loaded)
                ? new Finding(Match.DIFFERENT, "the order of the elements differs")
                : finding;
    }

    private boolean isEncodedAs(Object value, Sample sample) {
        Hit hit = sample.hit();
        return Objects.equals(
                sample.entry().value(), context.values().write(hit.region().getName(), hit.tag(), value));
    }

    @Override
    public boolean onResultLoad(SharedSessionContractImplementor session, Object result) {
        Execution query = SessionSamples.of(session).running();
        Sample sample = query == null ? null : query.sample;
        if (query == null || sample == null) {
            return true;
        }
        ResultShape shape = GeneratedSelect.resultShapeOf(query.statement);
        ResultComparison comparison = new ResultComparison(
                query.statement.getSqlString(),
                shape.isScalar() || (shape.hasOneSource() && query.beganEmpty) ? Match.DIFFERENT : Match.UNKNOWN,
                shape.isScalar() ? Match.DIFFERENT : Match.UNKNOWN);
        query.finding = judge(
                session,
                sample,
                query,
                () -> comparison.compare(
                        Objects.requireNonNull(QueryCacheInternals.rows(sample.value())),
                        Objects.requireNonNull(QueryCacheInternals.rows(result))));
        return query.finding.match() == Match.UNKNOWN;
    }

    @Override
    public void beforeHealing(SharedSessionContractImplementor session) {
        Execution query = SessionSamples.of(session).running();
        if (query != null && query.sample != null && !query.isConfirmed) {
            query.isConfirmed = query.sample.isCurrent();
        }
    }

    /** Returns the result of a comparison, or an unknown one if anything but a wrong entry may explain it. */
    private Finding judge(
            SharedSessionContractImplementor session, Sample sample, Execution source, Supplier<Finding> comparison) {
        TransactionSync transaction = TransactionSync.of(session);
        if (!allowsComparison(transaction) || !sample.isShownTo(transaction)) {
            return Finding.UNKNOWN;
        }
        Finding finding;
        try {
            finding = comparison.get();
        } catch (RuntimeException e) { // of the application's types; its message may contain values
            LOG.debug(
                    "A hit in region {} cannot be compared: {}",
                    sample.hit().region().getName(),
                    e.getClass());
            return Finding.UNKNOWN;
        }
        if (finding.match() != Match.DIFFERENT) {
            return finding;
        }
        if (!source.isRepeatable() || !(source.isConfirmed || sample.isCurrent())) {
            return Finding.UNKNOWN;
        }
        if (!testsJdbc(transaction)) {
            return finding;
        }
        // No poll would confirm a change that is rolled back.
        return reporter.isWatched(sample)
                ? Finding.UNKNOWN
                : new Finding(
                        Match.DIFFERENT,
                        finding.difference()
                                + ". This transaction has used JDBC, and must evict what that has changed before it reads");
    }

    /** Follows a statement that has succeeded. */
    void afterStatement(ExecutionContext execution, @Nullable Object result) {
        SharedSessionContractImplementor session = execution.getSession();
        SessionSamples samples = SessionSamples.of(session);
        Execution ended = Objects.requireNonNull(samples.ended());
        if (ended.sample != null) {
            reporter.report(ended.sample, ended.finding, samples);
        } else if (result == null || (result instanceof List<?> rows && rows.isEmpty())) {
            checkMissingRow(session, ended.number - 1, state -> isLoaderOf(state, execution));
        }
        samples.throwIfFailed();
    }

    private boolean isLoaderOf(Sample.State state, ExecutionContext execution) {
        EntityPersister root = switch (state.role().kind()) {
            case ENTITY, NATURAL_ID ->
                context.sessionFactory()
                        .getMappingMetamodel()
                        .getEntityDescriptor(state.role().name());
            case COLLECTION -> null;
        };
        // The loader of a subclass finds no row of another one.
        if (root == null || root.hasSubclasses()) {
            return false;
        }
        return state.role().kind() == Role.Kind.NATURAL_ID
                ? Callers.isNaturalIdLoad()
                : root.equals(execution.getRootEntityDescriptor())
                        && state.key().id().equals(execution.getEntityId());
    }

    /** Runs a load by id, and notices if it has sampled an entity and then found no row. */
    public void aroundLoad(LoadEvent event, Runnable load) {
        SharedSessionContractImplementor session = event.getSession();
        long began = SessionSamples.of(session).nextNumber();
        load.run();
        if (event.getResult() == null) {
            checkMissingRow(session, began + 1, state -> {
                EntityPersister entity = state.key().entity();
                return entity != null
                        && entity.getEntityName().equals(event.getEntityClassName())
                        && state.key().id().equals(event.getEntityId());
            });
        }
    }

    private void checkMissingRow(
            SharedSessionContractImplementor session, long number, Predicate<Sample.State> wasSought) {
        SessionSamples samples = SessionSamples.of(session);
        Waiting waiting = samples.find(number);
        Execution source = samples.ended();
        if (waiting != null
                && source != null
                && source.follows(waiting)
                && waiting.sample().subject() instanceof Sample.State state
                && offersPlainLoads(session)
                && wasSought.test(state)) {
            var _ = samples.take(state.role(), state.key().bytes());
            reporter.report(waiting.sample(), judge(session, waiting.sample(), source, () -> Finding.NO_ROW), samples);
        }
    }
}
