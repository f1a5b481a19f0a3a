package io.concordcache.transactions;

import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Classifies the exceptions of transaction managers and annotated methods. Names their classes, because JTA and Spring are optional. */
public final class DatabaseFailures {
    private static final int MAX_EXCEPTIONS = 32;

    private static final Set<String> HEURISTIC = Set.of("jakarta.transaction.HeuristicMixedException");

    private static final Set<String> NOT_CONNECTED = Set.of(
            "org.springframework.jdbc.CannotGetJdbcConnectionException",
            "org.springframework.transaction.CannotCreateTransactionException");

    private static final Set<String> REFUSALS =
            Set.of("java.sql.SQLException", "jakarta.persistence.RollbackException");

    private static final Set<String> UNFINISHED =
            Set.of("java.util.concurrent.CancellationException", "java.util.concurrent.TimeoutException");

    private DatabaseFailures() {}

    /** Returns whether the work behind an asynchronous result may continue, although the result has ended with this exception. */
    static boolean mayStillRun(Throwable failure) {
        return contains(related(failure), UNFINISHED) || mayStillCommit(failure);
    }

    /** Returns whether the database may still commit what has failed with this exception. */
    static boolean isOutcomeUnknown(Throwable failure) {
        List<Throwable> all = related(failure);
        return contains(all, HEURISTIC) || all.stream().anyMatch(CacheFailures::isCommitOutcomeUnknown);
    }

    /** Returns whether a statement or commit was sent, and may still take effect. */
    static boolean mayStillCommit(Throwable failure) {
        return isOutcomeUnknown(failure) && !isConnectFailure(failure);
    }

    /** Returns whether the database could not be reached, so that no statement was sent. */
    private static boolean isConnectFailure(Throwable failure) {
        List<Throwable> all = related(failure);
        return contains(all, NOT_CONNECTED)
                || all.stream()
                        .anyMatch(each -> each instanceof ConnectException
                                || each instanceof NoRouteToHostException
                                || each instanceof UnknownHostException);
    }

    /** Returns whether this exception of a commit proves that nothing was committed. */
    public static boolean isRefusal(Throwable failure) {
        return contains(related(failure), REFUSALS) && !isOutcomeUnknown(failure);
    }

    /** Includes suppressed exceptions, where Narayana puts those of its resources. */
    private static List<Throwable> related(Throwable failure) {
        List<Throwable> all = new ArrayList<>(List.of(failure));
        for (int i = 0; i < all.size() && i < MAX_EXCEPTIONS; i++) {
            Throwable cause = all.get(i).getCause();
            if (cause != null) {
                all.add(cause);
            }
            all.addAll(List.of(all.get(i).getSuppressed()));
        }
        return all;
    }

    private static boolean contains(List<Throwable> failures, Set<String> classNames) {
        for (Throwable each : failures) {
            for (Class<?> type = each.getClass(); type != null; type = type.getSuperclass()) {
                if (classNames.contains(type.getName())) {
                    return true;
                }
            }
        }
        return false;
    }
}
