package io.concordcache.annotations.cdi;

import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Asks Narayana, the transaction manager of Quarkus and WildFly, when a transaction began. JTA does not tell. */
final class NarayanaTransactions {
    private static final String PACKAGE = "com.arjuna.ats.arjuna.coordinator.";

    /** The getters of the thread's transaction, of the reaper, and of a transaction's timeout and remaining time; none without Narayana. */
    private static final ClassValue<List<Method>> GETTERS = new ClassValue<>() {
        @Override
        protected List<Method> computeValue(Class<?> type) {
            try {
                Class<?> action = Class.forName(PACKAGE + "BasicAction", false, type.getClassLoader());
                Class<?> reaper = Class.forName(PACKAGE + "TransactionReaper", false, type.getClassLoader());
                return List.of(
                        action.getMethod("Current"),
                        reaper.getMethod("transactionReaper"),
                        reaper.getMethod("getTimeout", Object.class),
                        reaper.getMethod("getRemainingTimeoutMills", Object.class));
            } catch (ReflectiveOperationException | LinkageError e) {
                return List.of();
            }
        }
    };

    private NarayanaTransactions() {}

    /**
     * Returns the age of the calling thread's transaction; null with other transaction managers, and if it has no timeout.
     *
     * @param part any object of the transaction manager, for its class loader
     */
    static @Nullable Duration age(Object part) {
        List<Method> getters = GETTERS.get(part.getClass());
        try {
            Object action = getters.isEmpty() ? null : getters.get(0).invoke(null);
            if (action == null) {
                return null;
            }
            Object reaper = getters.get(1).invoke(null);
            int seconds = (int) getters.get(2).invoke(reaper, action);
            Duration age = Duration.ofSeconds(seconds)
                    .minusMillis((long) getters.get(3).invoke(reaper, action));
            return seconds == 0 || age.isNegative() ? null : age.plusMillis(1); // both readings are rounded
        } catch (ReflectiveOperationException e) {
            return null;
        }
    }
}
