package io.concordcache.annotations.cdi;

import com.arjuna.ats.jta.cdi.TransactionExtension;
import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.jcache.ConcordCachingProvider;
import io.concordcache.transactions.AnnotatedMethods;
import io.concordcache.transactions.differential.AnnotatedDifferentialContract;
import io.concordcache.transactions.differential.Application;
import io.concordcache.transactions.differential.Release;
import jakarta.enterprise.inject.se.SeContainer;
import jakarta.transaction.Transaction;
import jakarta.transaction.TransactionManager;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import javax.cache.CacheManager;
import org.jboss.weld.environment.se.ContainerLifecycleObserver;
import org.jboss.weld.environment.se.Weld;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The differential test of annotated methods in Weld, with Narayana's transactions. */
class CdiDifferentialTest extends AnnotatedDifferentialContract {
    @Override
    public Application start(Release release, ClassLoader loader, List<String> settings) {
        StaleResultsTest.keepTransactionLogInMemory();
        ConcordCacheManager manager = new ConcordCachingProvider()
                .getCacheManager(URI.create("concord:local?" + String.join("&", settings)), loader)
                .unwrap(ConcordCacheManager.class);
        SeContainer container = new Weld(UUID.randomUUID().toString())
                .disableDiscovery()
                .skipShutdownHook()
                .addBeanClasses(JtaMethods.class)
                .addExtensions(new CacheAnnotationsExtension(), new TransactionExtension())
                .addContainerLifecycleObserver(ContainerLifecycleObserver.afterBeanDiscovery(
                        beans -> beans.addBean().types(CacheManager.class).createWith(_ -> manager)))
                .initialize();
        return new CdiApplication(manager, container.select(JtaMethods.class).get(), container);
    }

    /** The gate runs this with Spring, which shares the locks and the handling of outages. */
    @Test
    @Tag("long")
    @Override
    public void onClients() throws IOException, InterruptedException {
        super.onClients();
    }

    private record CdiApplication(ConcordCacheManager manager, AnnotatedMethods methods, SeContainer container)
            implements Application {
        @Override
        public Optional<ResultKeyMethods> resultKeyMethods() {
            return Optional.empty();
        }

        @Override
        public void inProgrammaticTransaction(Runnable body) throws Exception {
            TransactionManager transactions = com.arjuna.ats.jta.TransactionManager.transactionManager();
            Transaction suspended = transactions.suspend();
            try {
                transactions.begin();
                body.run();
                transactions.commit();
            } finally {
                if (transactions.getTransaction() != null) {
                    transactions.rollback();
                }
                transactions.resume(suspended);
            }
        }

        @Override
        public void close() {
            container.close();
            manager.close();
        }
    }
}
