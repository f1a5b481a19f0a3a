package io.concordcache.raft.jdbc;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Set;
import javax.transaction.xa.XAException;

/**
 * Asks Narayana, the transaction manager of WildFly and Quarkus, how its resources have failed. Its synchronizations get the status "committed" or
 * "rolled back" even if the database has not answered.
 */
public final class NarayanaCommits {
    private static final Set<Integer> UNDECIDED =
            Set.of(XAException.XAER_RMFAIL, XAException.XA_RETRY, XAException.XA_HEURHAZ);

    /** The getters of the thread's transaction and of its failures; none without Narayana. */
    private static final ClassValue<List<Method>> GETTERS = new ClassValue<>() {
        @Override
        protected List<Method> computeValue(Class<?> type) {
            try {
                Class<?> action =
                        Class.forName("com.arjuna.ats.arjuna.coordinator.BasicAction", false, type.getClassLoader());
                return List.of(action.getMethod("Current"), action.getMethod("getDeferredThrowables"));
            } catch (ReflectiveOperationException | LinkageError e) {
                return List.of();
            }
        }
    };

    private NarayanaCommits() {}

    /**
     * Returns whether a resource has left the commit unanswered that this thread is completing. Returns false with other transaction managers.
     *
     * @param part any object of the transaction manager, for its class loader
     */
    public static boolean isOutcomeUnknown(Object part) {
        List<Method> getters = GETTERS.get(part.getClass());
        try {
            Object action = getters.isEmpty() ? null : getters.get(0).invoke(null);
            return action != null
                    && getters.get(1).invoke(action) instanceof List<?> failures
                    && failures.stream().anyMatch(each -> isUnanswered((Throwable) each));
        } catch (ReflectiveOperationException e) {
            return false;
        }
    }

    private static boolean isUnanswered(Throwable failure) {
        return (failure instanceof XAException xa && UNDECIDED.contains(xa.errorCode))
                || CommitFailures.isOutcomeUnknown(failure);
    }
}
