package io.concordcache.annotations.cdi;

import io.concordcache.annotations.Transactions;
import jakarta.enterprise.inject.Instance;
import jakarta.transaction.Status;
import jakarta.transaction.Synchronization;
import jakarta.transaction.TransactionSynchronizationRegistry;
import java.util.function.Consumer;
import javax.naming.InitialContext;
import javax.naming.NamingException;
import org.jspecify.annotations.Nullable;

/** Adapts Jakarta Transactions (JTA) to {@link Transactions}. Loaded only if the JTA API is on the class path. */
final class JtaTransactions implements Transactions {
    private static final String JNDI_NAME = "java:comp/TransactionSynchronizationRegistry";

    private final TransactionSynchronizationRegistry registry;

    private JtaTransactions(TransactionSynchronizationRegistry registry) {
        this.registry = registry;
    }

    /**
     * Looks up the synchronization registry as a bean, then in JNDI. Returns {@link Transactions#NONE} if neither has
     * one.
     */
    @SuppressWarnings("BanJNDI") // a constant name, which the container resolves locally
    static Transactions find(Instance<Object> beans) {
        Instance<TransactionSynchronizationRegistry> found = beans.select(TransactionSynchronizationRegistry.class);
        if (!found.isUnsatisfied()) {
            return new JtaTransactions(found.iterator().next());
        }
        try {
            return InitialContext.<Object>doLookup(JNDI_NAME) instanceof TransactionSynchronizationRegistry registry
                    ? new JtaTransactions(registry)
                    : NONE;
        } catch (NamingException e) {
            return NONE;
        }
    }

    @Override
    public @Nullable Object current() {
        int status = registry.getTransactionStatus();
        return status == Status.STATUS_NO_TRANSACTION || status == Status.STATUS_COMMITTED
                ? null
                : registry.getTransactionKey();
    }

    @Override
    public boolean afterCompletion(Consumer<Boolean> action) {
        return register(() -> {}, action);
    }

    @Override
    public void beforeCommit(Runnable action) {
        var unused = register(action, committed -> {});
    }

    private boolean register(Runnable before, Consumer<Boolean> after) {
        try {
            registry.registerInterposedSynchronization(new Synchronization() {

                @Override
                public void beforeCompletion() {
                    before.run();
                }

                @Override
                public void afterCompletion(int status) {
                    after.accept(status == Status.STATUS_COMMITTED);
                }
            });
            return true;
        } catch (IllegalStateException e) {
            return false;
        }
    }
}
