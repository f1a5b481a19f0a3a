package io.concordcache.annotations.cdi;

import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Asks the transaction managers of the tested servers when a transaction began. JTA does not tell. */
final class TransactionAges {
    @FunctionalInterface
    private interface Source {
        /** Returns the age in milliseconds of the calling thread's transaction, which has this key; negative if it is unknown. */
        long age(Object key) throws ReflectiveOperationException;
    }

    @FunctionalInterface
    private interface Finder {
        Source find(Class<?> keyType) throws ReflectiveOperationException;
    }

    private static final long UNKNOWN = -1;

    private volatile @Nullable Source found;

    /**
     * Returns the age of the calling thread's transaction; null with other transaction managers, and with most if it has no timeout.
     *
     * @param key the transaction's key in the synchronization registry
     */
    @Nullable
    Duration of(Object key) {
        Source source = found;
        if (source == null) {
            source = find(key.getClass());
            found = source;
        }
        try {
            long millis = source.age(key);
            return millis < 0 ? null : Duration.ofMillis(millis + 1); // both readings are rounded
        } catch (ReflectiveOperationException e) {
            return null;
        }
    }

    private static Source find(Class<?> keyType) {
        for (Finder finder :
                List.<Finder>of(TransactionAges::payara, TransactionAges::liberty, TransactionAges::narayana)) {
            try {
                return finder.find(keyType);
            } catch (ReflectiveOperationException | LinkageError _) {
                // another transaction manager
            }
        }
        return _ -> UNKNOWN;
    }

    /** The key is the transaction, but of another class if a remote caller has begun it. */
    private static Source payara(Class<?> keyType) throws ReflectiveOperationException {
        Class<?> transaction =
                Class.forName("com.sun.enterprise.transaction.JavaEETransactionImpl", false, keyType.getClassLoader());
        Method start = transaction.getMethod("getStartTime");
        return key -> transaction.isInstance(key) ? System.currentTimeMillis() - (long) start.invoke(key) : UNKNOWN;
    }

    /** The key is a mere number, but the server's API is visible to the application. */
    private static Source liberty(Class<?> keyType) throws ReflectiveOperationException {
        Method factory = Class.forName("com.ibm.wsspi.uow.UOWManagerFactory").getMethod("getUOWManager");
        Method timeout = factory.getReturnType().getMethod("getUOWTimeout");
        Method expiration = factory.getReturnType().getMethod("getUOWExpiration");
        return _ -> {
            Object manager = factory.invoke(null);
            int seconds = (int) timeout.invoke(manager);
            return ageAt(seconds, (long) expiration.invoke(manager) - System.currentTimeMillis());
        };
    }

    /** Narayana is the transaction manager of Quarkus and WildFly. */
    private static Source narayana(Class<?> keyType) throws ReflectiveOperationException {
        String coordinator = "com.arjuna.ats.arjuna.coordinator.";
        Class<?> reapers = Class.forName(coordinator + "TransactionReaper", false, keyType.getClassLoader());
        Method current = Class.forName(coordinator + "BasicAction", false, keyType.getClassLoader())
                .getMethod("Current");
        Method instance = reapers.getMethod("transactionReaper");
        Method timeout = reapers.getMethod("getTimeout", Object.class);
        Method remaining = reapers.getMethod("getRemainingTimeoutMills", Object.class);
        return _ -> {
            Object action = current.invoke(null);
            if (action == null) {
                return UNKNOWN;
            }
            Object reaper = instance.invoke(null);
            return ageAt((int) timeout.invoke(reaper, action), (long) remaining.invoke(reaper, action));
        };
    }

    private static long ageAt(int timeoutSeconds, long remainingMillis) {
        return timeoutSeconds <= 0 ? UNKNOWN : timeoutSeconds * 1000L - remainingMillis;
    }
}
