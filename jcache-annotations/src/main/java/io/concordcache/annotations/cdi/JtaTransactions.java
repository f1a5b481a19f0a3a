package io.concordcache.annotations.cdi;

import io.concordcache.annotations.Transactions;
import io.concordcache.transactions.Providers;
import jakarta.enterprise.inject.Instance;
import jakarta.transaction.Status;
import jakarta.transaction.Synchronization;
import jakarta.transaction.TransactionSynchronizationRegistry;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import javax.naming.InitialContext;
import javax.naming.NamingException;
import org.jspecify.annotations.Nullable;

/** Adapts Jakarta Transactions (JTA) to {@link Transactions}. Loaded only if the JTA API is on the class path. */
final class JtaTransactions implements Transactions {
    private static final String JNDI_NAME = "java:comp/TransactionSynchronizationRegistry";

    /** The server's registry, for a first transaction on a thread that cannot look it up. */
    private static volatile @Nullable TransactionSynchronizationRegistry foundAtDeployment;

    private final TransactionAges ages = new TransactionAges();
    private volatile @Nullable TransactionSynchronizationRegistry found;

    JtaTransactions(@Nullable TransactionSynchronizationRegistry found) {
        this.found = found;
    }

    /** Uses the synchronization registry that is a bean, or else that in JNDI. Without one, there are no transactions. */
    static Transactions find(Instance<Object> beans) {
        Instance<TransactionSynchronizationRegistry> bean = beans.select(TransactionSynchronizationRegistry.class);
        return new JtaTransactions(
                bean.isUnsatisfied() ? foundAtDeployment : bean.iterator().next());
    }

    static void lookUpAtDeployment() {
        foundAtDeployment = lookUp();
    }

    @SuppressWarnings("BanJNDI") // a constant name, which the container resolves locally
    private static @Nullable TransactionSynchronizationRegistry lookUp() {
        try {
            return InitialContext.<Object>doLookup(JNDI_NAME) instanceof TransactionSynchronizationRegistry registry
                    ? registry
                    : null;
        } catch (NamingException | RuntimeException e) {
            return null;
        }
    }

    /** Repeats a failed lookup, because a server may resolve {@code java:comp} only on the threads that it manages. */
    private @Nullable TransactionSynchronizationRegistry registry() {
        TransactionSynchronizationRegistry registry = found;
        if (registry == null) {
            registry = lookUp();
            if (registry != null) {
                found = registry;
            }
        }
        return registry;
    }

    @Override
    public @Nullable Object current() {
        TransactionSynchronizationRegistry registry = registry();
        if (registry == null) {
            return null;
        }
        int status = registry.getTransactionStatus();
        return status == Status.STATUS_NO_TRANSACTION || status == Status.STATUS_COMMITTED
                ? null
                : registry.getTransactionKey();
    }

    @Override
    public Duration age() {
        Object key = current();
        Duration exact = key == null ? null : ages.of(key);
        return exact == null ? Transactions.super.age() : exact;
    }

    @Override
    public boolean afterCompletion(Consumer<Boolean> action) {
        return register(() -> {}, status -> action.accept(status == Status.STATUS_COMMITTED));
    }

    @Override
    public void beforeCommit(Runnable action) {
        var _ = register(action, status -> {});
    }

    @Override
    public void afterUnknownOutcome(Runnable action) {
        Object key = current();
        var _ = register(() -> {}, status -> {
            if (status == Status.STATUS_UNKNOWN
                    || status == Status.STATUS_PREPARED
                    || status == Status.STATUS_COMMITTING
                    || (key != null && Providers.hasUnansweredCommit(key))) {
                action.run();
            }
        });
    }

    private boolean register(Runnable before, IntConsumer after) {
        TransactionSynchronizationRegistry registry = registry();
        if (registry == null) {
            return false;
        }
        try {
            registry.registerInterposedSynchronization(new Synchronization() {

                @Override
                public void beforeCompletion() {
                    before.run();
                }

                @Override
                public void afterCompletion(int status) {
                    after.accept(status);
                }
            });
            return true;
        } catch (IllegalStateException e) {
            return false;
        }
    }
}
