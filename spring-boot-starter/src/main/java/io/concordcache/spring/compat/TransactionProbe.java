package io.concordcache.spring.compat;

import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.SimpleTransactionStatus;

/** Runs Spring's transaction advice without a database, to verify {@link TransactionNames}. Loaded only with Spring's transaction support. */
final class TransactionProbe extends TransactionAspectSupport implements PlatformTransactionManager {
    private @Nullable String name;

    private TransactionProbe() {}

    static boolean namesTransactionsAfterMethods() throws Throwable {
        TransactionProbe probe = new TransactionProbe();
        probe.setTransactionManager(probe);
        probe.setTransactionAttributeSource(new AnnotationTransactionAttributeSource());
        Method method = Runnable.class.getMethod("run");
        probe.invokeWithinTransaction(method, Service.class, () -> null);
        return TransactionNames.isOf(method, Service.class, probe.name);
    }

    @Override
    public TransactionStatus getTransaction(@Nullable TransactionDefinition definition) {
        name = definition == null ? null : definition.getName();
        return new SimpleTransactionStatus();
    }

    @Override
    public void commit(TransactionStatus status) {}

    @Override
    public void rollback(TransactionStatus status) {}

    private interface Service extends Runnable {
        @Override
        @Transactional
        void run();
    }
}
