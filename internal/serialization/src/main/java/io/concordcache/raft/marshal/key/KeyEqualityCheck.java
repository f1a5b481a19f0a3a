package io.concordcache.raft.marshal.key;

import io.concordcache.raft.marshal.HibernateCacheClasses;
import io.concordcache.raft.marshal.MarshalInternals;
import io.concordcache.raft.marshal.StandardMarshaller;
import io.concordcache.raft.marshal.inspect.JdkClassAllowList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tests once for each class in a key whether an instance equals its copy. */
final class KeyEqualityCheck {
    private static final Logger LOG = LoggerFactory.getLogger("io.concordcache.raft.marshal.key.KeyMarshaller");

    private static final ClassValue<AtomicBoolean> DONE = new ClassValue<>() {
        @Override
        protected AtomicBoolean computeValue(Class<?> type) {
            return new AtomicBoolean(type.isArray()
                    || type.isEnum()
                    || JdkClassAllowList.isJdk(type)
                    || HibernateCacheClasses.isOfHibernateCache(type));
        }
    };

    private KeyEqualityCheck() {}

    /** Warns if the class uses identity equality. */
    static void checkOnce(StandardMarshaller marshaller, Object key) {
        AtomicBoolean done = DONE.get(key.getClass());
        if (done.get() || done.getAndSet(true)) {
            return;
        }
        try {
            StandardMarshaller unfiltered = MarshalInternals.unfiltered(marshaller);
            byte[] bytes = unfiltered.marshal(key);
            if (!unfiltered.unmarshal(bytes).equals(unfiltered.unmarshal(bytes))) {
                LOG.warn(
                        "Keys of class {} are compared by their serialized form, but a key is not equal to its copy:"
                                + " equals compares identity, for the key or one of its fields. Implement equals and"
                                + " hashCode that compare the fields, or make the class a record.",
                        key.getClass().getName());
            }
        } catch (RuntimeException | LinkageError | StackOverflowError e) {
            LOG.debug("Could not check whether a key of {} equals its copy", key.getClass(), e);
        }
    }
}
