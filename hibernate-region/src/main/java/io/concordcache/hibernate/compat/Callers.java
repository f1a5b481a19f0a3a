package io.concordcache.hibernate.compat;

import java.util.function.Predicate;
import java.util.stream.Stream;

/** Tells from the stack why Hibernate calls the cache, which its SPI does not. This is slow, but far cheaper than a round trip. */
public final class Callers {
    private static final int DEPTH = 8;

    private Callers() {}

    /** Returns whether Hibernate only checks a natural id, so that a miss causes no additional SQL. */
    public static boolean isNaturalIdCheck() {
        return isCalledFrom(
                name -> Coupling.NATURAL_ID_CHECK.hasName(name) || Coupling.MULTI_NATURAL_ID_LOAD.hasName(name));
    }

    /** Returns whether Hibernate has loaded a natural id, and will offer it after a miss. */
    public static boolean isNaturalIdOffer() {
        return isCalledFrom(Coupling.NATURAL_ID_CHECK::hasName);
    }

    /** Returns whether the current statement looks up a single natural id. */
    public static boolean isNaturalIdLoad() {
        return StackWalker.getInstance()
                .walk(frames -> inHibernate(frames)
                        .limit(1)
                        .anyMatch(frame -> frame.getClassName().endsWith(".AbstractNaturalIdLoader")));
    }

    /** Returns whether Hibernate checks if an entity with an assigned id is new. */
    public static boolean isTransienceCheck() {
        return isCalledFrom(Coupling.TRANSIENCE_CHECK::hasName);
    }

    /** Returns whether that check is for the argument of {@code persist}. */
    public static boolean isPersist() {
        return isCalledFrom(Coupling.PERSIST::hasName);
    }

    /** Returns whether Hibernate announces an HQL or criteria statement, rather than a native one. */
    public static boolean isHqlStatement() {
        return isInCall(frame -> frame.getClassName().startsWith("org.hibernate.query.sqm.")
                && frame.getClassName().endsWith("QueryPlan"));
    }

    /** Returns whether an update comes from an upsert, and so may insert its row. */
    public static boolean isUpsert() {
        return isInCall(frame -> frame.getMethodName().startsWith("upsert"));
    }

    public static boolean isLockUpgrade() {
        return isCalledFrom(Coupling.UPGRADE_LOCK::hasName);
    }

    public static boolean isRefresh() {
        return isCalledFrom(Coupling.REFRESH::hasName);
    }

    /** Returns whether Hibernate flushes because the transaction commits. */
    public static boolean isCommit() {
        return isInCall(frame -> Coupling.BEFORE_COMPLETION.hasName(frame.getMethodName()));
    }

    /** Returns whether the application evicts all entities or regions. */
    public static boolean isEvictionOfAll() {
        return StackWalker.getInstance()
                .walk(frames -> inHibernate(frames)
                        .limit(2L * DEPTH)
                        .anyMatch(frame -> frame.getMethodName().startsWith("evictAll")
                                && frame.getClassName().startsWith("org.hibernate.")));
    }

    public static boolean isEvictionOfAllQueries() {
        return isInCall(frame -> Coupling.EVICT_QUERY_REGIONS.hasName(frame.getMethodName()));
    }

    /** Tests Hibernate's innermost consecutive frames. */
    private static boolean isInCall(Predicate<StackWalker.StackFrame> test) {
        return StackWalker.getInstance()
                .walk(frames -> inHibernate(frames)
                        .takeWhile(frame -> frame.getClassName().startsWith("org.hibernate."))
                        .anyMatch(test));
    }

    private static boolean isCalledFrom(Predicate<String> method) {
        return StackWalker.getInstance()
                .walk(frames -> inHibernate(frames).limit(DEPTH).anyMatch(frame -> method.test(frame.getMethodName())));
    }

    public static boolean isStatelessSession() {
        String stateless =
                Coupling.STATELESS_REFRESH.member().getDeclaringClass().getName();
        return StackWalker.getInstance()
                .walk(frames -> inHibernate(frames)
                        .limit(1)
                        .anyMatch(frame -> frame.getClassName().equals(stateless)));
    }

    private static Stream<StackWalker.StackFrame> inHibernate(Stream<StackWalker.StackFrame> frames) {
        return frames.dropWhile(frame -> !frame.getClassName().startsWith("org.hibernate."));
    }
}
