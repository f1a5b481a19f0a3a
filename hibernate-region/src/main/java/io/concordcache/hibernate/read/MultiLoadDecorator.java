package io.concordcache.hibernate.read;

import io.concordcache.hibernate.transaction.SessionReads;
import io.concordcache.hibernate.transaction.TransactionSync;
import io.concordcache.raft.log.Log;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.persister.entity.AbstractEntityPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Records the ids of {@code findMultiple}, for which Hibernate has neither an event nor a bulk call to the cache. */
public final class MultiLoadDecorator implements InvocationHandler {
    private static final Logger LOG = Log.of(MultiLoadDecorator.class);

    private final EntityPersister entity;
    private final Object loader;

    private MultiLoadDecorator(EntityPersister entity, Object loader) {
        this.entity = entity;
        this.loader = loader;
    }

    /** Decorates the loaders of all cached entities, or logs a warning. */
    public static void install(SessionFactoryImplementor factory) {
        List<EntityPersister> entities = new ArrayList<>();
        factory.getMappingMetamodel().forEachEntityDescriptor(entities::add);
        try {
            Field field = AbstractEntityPersister.class.getDeclaredField("multiIdLoader");
            field.setAccessible(true);
            Class<?>[] types = {field.getType()};
            for (EntityPersister entity : entities) {
                if (entity instanceof AbstractEntityPersister
                        && entity.canReadFromCache()
                        && field.get(entity) != null) {
                    field.set(
                            entity,
                            Proxy.newProxyInstance(
                                    types[0].getClassLoader(),
                                    types,
                                    new MultiLoadDecorator(entity, field.get(entity))));
                }
            }
        } catch (ReflectiveOperationException | RuntimeException e) {
            LOG.warn(
                    "findMultiple reads the cache one entity at a time, because Hibernate's loader is not accessible."
                            + " Open Hibernate's module, or use a supported version: {}",
                    e.toString());
        }
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
        if (!method.getName().equals("load")
                || !(arguments[0] instanceof Object[] ids)
                || !(arguments[arguments.length - 1] instanceof SharedSessionContractImplementor session)) {
            return proceed(method, arguments);
        }
        SessionReads reads = TransactionSync.of(session).reads();
        SessionReads.MultiLoad outer = reads.multiLoad();
        reads.setMultiLoad(new SessionReads.MultiLoad(entity, Arrays.asList(ids)));
        try {
            return proceed(method, arguments);
        } finally {
            reads.setMultiLoad(outer);
        }
    }

    private @Nullable Object proceed(Method method, Object[] arguments) throws Throwable {
        try {
            return method.invoke(loader, arguments);
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }
}
