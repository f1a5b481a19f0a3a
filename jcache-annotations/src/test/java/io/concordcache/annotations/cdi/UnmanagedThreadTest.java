package io.concordcache.annotations.cdi;

import static org.assertj.core.api.Assertions.assertThat;

import com.arjuna.ats.internal.jta.transaction.arjunacore.TransactionSynchronizationRegistryImple;
import jakarta.enterprise.inject.se.SeContainer;
import jakarta.transaction.TransactionManager;
import java.util.Hashtable;
import javax.naming.Context;
import javax.naming.InitialContext;
import javax.naming.NamingException;
import javax.naming.spi.InitialContextFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Transactions in a server that resolves {@code java:comp} only on the threads that it manages. */
class UnmanagedThreadTest {
    private static volatile boolean isManaged;

    public static final class Naming implements InitialContextFactory {
        @Override
        public Context getInitialContext(Hashtable<?, ?> environment) throws NamingException {
            return new InitialContext(true) {
                @Override
                public Object lookup(String name) throws NamingException {
                    if (!isManaged || !name.equals("java:comp/TransactionSynchronizationRegistry")) {
                        throw new NamingException(name);
                    }
                    return new TransactionSynchronizationRegistryImple();
                }
            };
        }
    }

    @BeforeEach
    void installNaming() {
        StaleResultsTest.keepTransactionLogInMemory();
        System.setProperty(Context.INITIAL_CONTEXT_FACTORY, Naming.class.getName());
        Managers.use(Managers.fresh());
    }

    @AfterEach
    void removeNaming() {
        System.clearProperty(Context.INITIAL_CONTEXT_FACTORY);
        JtaTransactions.lookUpAtDeployment();
        Managers.current().close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRollbackIsNoticedAfterAFirstCallFromAnUnmanagedThread(boolean isOnlyDeploymentManaged) throws Exception {
        isManaged = isOnlyDeploymentManaged;
        try (SeContainer container =
                Container.WELD.start(JtaMethods.class, Managers.class, Managers.CreatingAll.class)) {
            JtaMethods methods = container.select(JtaMethods.class).get();
            isManaged = false;
            assertThat(methods.get("first", () -> "value")).isEqualTo("value");

            isManaged = !isOnlyDeploymentManaged;
            TransactionManager transactions = com.arjuna.ats.jta.TransactionManager.transactionManager();
            transactions.begin();
            try {
                methods.put("tea", "uncommitted", () -> {});
            } finally {
                transactions.rollback();
            }
            assertThat(methods.get("tea", () -> "committed")).isEqualTo("committed");
        }
    }
}
