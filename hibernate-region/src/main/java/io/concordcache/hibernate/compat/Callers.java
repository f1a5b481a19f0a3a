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

    /** Returns whether Hibernate checks if an entity with an assigned id is new. */
    public static boolean isTransienceCheck() {
        return isCalledFrom(Coupling.TRANSIENCE_CHECK::hasName);
    }

    /** Returns whether that check is for the argument of {@code persist}. */
    public static boolean isPersist() {
        return isCalledFrom(Coupling.PERSIST::hasName);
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
