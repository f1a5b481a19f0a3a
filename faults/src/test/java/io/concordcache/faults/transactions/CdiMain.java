package io.concordcache.faults.transactions;

import com.arjuna.ats.arjuna.common.CoordinatorEnvironmentBean;
import com.arjuna.ats.arjuna.common.ObjectStoreEnvironmentBean;
import com.arjuna.ats.internal.arjuna.objectstore.VolatileStore;
import com.arjuna.ats.jta.cdi.TransactionExtension;
import com.arjuna.common.internal.util.propertyservice.BeanPopulator;
import io.concordcache.annotations.cdi.CacheAnnotationsExtension;
import jakarta.enterprise.inject.Produces;
import jakarta.enterprise.inject.se.SeContainer;
import jakarta.enterprise.inject.se.SeContainerInitializer;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import jakarta.persistence.PersistenceConfiguration;
import jakarta.persistence.PersistenceUnitTransactionType;
import jakarta.transaction.TransactionManager;
import java.io.IOException;
import java.lang.annotation.Annotation;
import java.net.URI;
import java.util.Arrays;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.Caching;
import javax.cache.annotation.CacheInvocationContext;
import javax.cache.annotation.CacheMethodDetails;
import javax.cache.annotation.CacheResolver;
import javax.cache.annotation.CacheResolverFactory;
import javax.cache.annotation.CacheResult;
import javax.cache.configuration.MutableConfiguration;
import org.hibernate.SessionFactory;
import org.hibernate.engine.transaction.jta.platform.internal.NarayanaJtaPlatform;

/** An application on Weld SE, with Narayana's transaction manager and interceptors. */
public class CdiMain {
    public static void main(String[] arguments) throws IOException {
        BeanPopulator.getDefaultInstance(CoordinatorEnvironmentBean.class).setTransactionStatusManagerEnable(false);
        for (String store : Arrays.asList(null, "communicationStore", "stateStore")) {
            BeanPopulator.getNamedInstance(ObjectStoreEnvironmentBean.class, store)
                    .setObjectStoreType(VolatileStore.class.getName());
        }
        SeContainer container = SeContainerInitializer.newInstance()
                .disableDiscovery()
                .addExtensions(new TransactionExtension(), new CacheAnnotationsExtension())
                .addBeanClasses(CdiMain.class, CdiShop.class, SuffixResolver.class)
                .initialize();
        Shop shop = container.select(Shop.class).get();
        shop.find(0); // starts Hibernate
        Execution.serve(shop);
    }

    @Produces
    @Singleton
    CacheManager cacheManager() {
        return Caching.getCachingProvider()
                .getCacheManager(URI.create("concord://" + System.getProperty("shop.servers")), null);
    }

    @Produces
    @Singleton
    SessionFactory sessions(TransactionManager transactions) {
        return new PersistenceConfiguration("shop")
                .managedClass(Price.class)
                .transactionType(PersistenceUnitTransactionType.JTA)
                .property(
                        "jakarta.persistence.jtaDataSource",
                        new EnlistingDataSource(new PausingDataSource(), transactions))
                .property("hibernate.transaction.jta.platform", new NarayanaJtaPlatform())
                .property("hibernate.current_session_context_class", "jta")
                .property("hibernate.cache.use_second_level_cache", false)
                .createEntityManagerFactory()
                .unwrap(SessionFactory.class);
    }

    /** Resolves to the caches of the current call. */
    @Singleton
    public static class SuffixResolver implements CacheResolverFactory, CacheResolver {
        @Inject
        private CacheManager manager;

        @Override
        public CacheResolver getCacheResolver(CacheMethodDetails<? extends Annotation> method) {
            return this;
        }

        @Override
        public CacheResolver getExceptionCacheResolver(CacheMethodDetails<CacheResult> method) {
            throw new UnsupportedOperationException();
        }

        @Override
        public <K, V> Cache<K, V> resolveCache(CacheInvocationContext<? extends Annotation> context) {
            String name = Execution.current().cacheName(context.getCacheName());
            Cache<K, V> cache = manager.getCache(name);
            return cache != null ? cache : manager.createCache(name, new MutableConfiguration<K, V>());
        }
    }
}
