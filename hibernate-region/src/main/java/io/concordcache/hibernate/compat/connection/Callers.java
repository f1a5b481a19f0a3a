package io.concordcache.hibernate.compat.connection;

import io.concordcache.hibernate.compat.reflect.Coupling;
import io.concordcache.hibernate.compat.reflect.SpringCoupling;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.hibernate.sql.exec.internal.JdbcSelectExecutorStandardImpl;

/** Tells from the stack why Hibernate calls the cache, which its SPI does not. This is too slow for ordinary reads and writes, so a caller first asks the session. */
public final class Callers {
    /** The prefix of the classes in the parent package and all its subpackages. */
    private static final String COMPAT = Callers.class.getPackageName().replaceFirst("[^.]+$", "");

    private static final int DEPTH = 8;

    /** The multi-load of Hibernate 8 is this far from the cache. */
    private static final int NATURAL_ID_DEPTH = 11;

    private Callers() {}

    /** Returns whether Hibernate only checks a natural id, so that a miss causes no additional SQL. */
    public static boolean isNaturalIdCheck() {
        return isCalledFrom(
                NATURAL_ID_DEPTH,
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

    /** Returns whether Hibernate announces a native statement, which it will pass to its executor. */
    public static boolean isNativeStatement() {
        return isInCall(frame -> frame.getClassName().endsWith(".NativeNonSelectQueryPlanImpl"));
    }

    /** Returns whether an update comes from an upsert, and so may insert its row. */
    public static boolean isUpsert() {
        return isInCall(frame -> frame.getMethodName().startsWith("upsert"));
    }

    /** Returns whether Hibernate is constructing a procedure call. */
    public static boolean isNewProcedureCall() {
        String call = Coupling.CALL_RESULT_MAPPINGS.member().getDeclaringClass().getName();
        return isInCall(frame -> frame.getClassName().equals(call));
    }

    /** Returns whether the application has called {@code executeUpdate}. */
    static boolean isExecuteUpdate() {
        return isInCall(frame -> frame.getMethodName().equals("executeUpdate"));
    }

    public static boolean isLockUpgrade() {
        return isCalledFrom(Coupling.UPGRADE_LOCK::hasName);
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
        return isCalledFrom(DEPTH, method);
    }

    private static boolean isCalledFrom(int depth, Predicate<String> method) {
        return StackWalker.getInstance()
                .walk(frames -> inHibernate(frames).limit(depth).anyMatch(frame -> method.test(frame.getMethodName())));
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

    /** Returns who has called the package {@code compat} for a session's connection. */
    static ConnectionUser connectionUser() {
        return StackWalker.getInstance()
                .walk(frames -> frames.dropWhile(frame -> frame.getClassName().startsWith(COMPAT))
                        .findFirst()
                        .map(Callers::userAt)
                        .orElse(ConnectionUser.APPLICATION));
    }

    private static ConnectionUser userAt(StackWalker.StackFrame caller) {
        String type = caller.getClassName();
        if (SpringCoupling.isOrmClass(type)) {
            String method = caller.getMethodName();
            if (SpringCoupling.JPA_BEGIN.hasName(method) || SpringCoupling.NATIVE_BEGIN.hasName(method)) {
                return ConnectionUser.SPRING_BEGIN;
            }
            return SpringCoupling.JPA_RESET.hasName(method) || SpringCoupling.NATIVE_RESET.hasName(method)
                    ? ConnectionUser.NO_STATEMENT
                    : ConnectionUser.SPRING_JDBC;
        }
        if (type.equals(JdbcSelectExecutorStandardImpl.class.getName())) {
            return ConnectionUser.NO_STATEMENT;
        }
        boolean runsWork = type.equals(
                Coupling.LOGICAL_CONNECTION.member().getDeclaringClass().getName());
        return type.startsWith("org.hibernate.") && !runsWork ? ConnectionUser.HIBERNATE : ConnectionUser.APPLICATION;
    }
}
