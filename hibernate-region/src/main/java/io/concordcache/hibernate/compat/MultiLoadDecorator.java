package io.concordcache.hibernate.compat;

import java.util.Arrays;
import java.util.List;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.persister.entity.EntityPersister;

/** Reports the ids of {@code findMultiple}, for which Hibernate has neither an event nor a bulk call to the cache. */
public final class MultiLoadDecorator {
    /** Is called on the session's thread. */
    public interface Listener {
        /** Returns what runs after the load, even if that fails. */
        Runnable beforeLoad(SharedSessionContractImplementor session, EntityPersister entity, List<?> ids);
    }

    private MultiLoadDecorator() {}

    /** Decorates the loaders of all cached entities. */
    public static void install(SessionFactoryImplementor factory, Listener listener) {
        factory.getMappingMetamodel().forEachEntityDescriptor(entity -> {
            if (Coupling.MULTI_ID_LOADER.isMemberOf(entity) && entity.canReadFromCache()) {
                Proxies.decorate(Coupling.MULTI_ID_LOADER.member(), entity, advice(entity, listener));
            }
        });
    }

    private static Proxies.Advice advice(EntityPersister entity, Listener listener) {
        return (method, arguments, invocation) -> Coupling.MULTI_ID_LOAD.hasName(method)
                        && arguments[0] instanceof Object[] ids
                        && arguments[2] instanceof SharedSessionContractImplementor session
                ? Proxies.proceed(invocation, listener.beforeLoad(session, entity, Arrays.asList(ids)))
                : invocation.proceed();
    }
}
