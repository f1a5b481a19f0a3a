package io.concordcache.spring.session;

import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.log.Log;
import io.concordcache.raft.marshal.ClassFilter;
import io.concordcache.raft.marshal.FilterMode;
import io.concordcache.raft.marshal.MarshalException;
import io.concordcache.raft.marshal.Marshaller;
import io.concordcache.raft.marshal.StandardMarshaller;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Attributes of sessions as bytes, behind the class filter of the application. Thread-safe. */
final class AttributeBytes {
    private static final Logger LOG = Log.of(AttributeBytes.class);
    private static final int MAX_WARNINGS = 1_000;

    private final Marshaller marshaller;
    private final Set<String> warned = ConcurrentHashMap.newKeySet();

    /** @param allowed patterns of the application's classes, as {@code concord.serialization.allow} has them */
    AttributeBytes(FilterMode mode, List<String> allowed, ClassLoader loader) {
        List<String> all = new ArrayList<>(SpringAttributes.CLASSES);
        all.addAll(allowed);
        marshaller = new StandardMarshaller(ClassFilter.of(mode, all), loader);
    }

    /**
     * Null for an attribute of Spring's own that is left out.
     *
     * @throws IllegalArgumentException if it cannot be stored; the message names the attribute, the class and what to do
     */
    @Nullable
    Bytes write(String name, Object value) {
        try {
            return Bytes.wrap(marshaller.marshal(value));
        } catch (MarshalException e) {
            if (SpringAttributes.isDispensable(name)) {
                LOG.debug("The session attribute '{}' is left out: {}", name, e.getMessage());
                return null;
            }
            throw new IllegalArgumentException(
                    "the session attribute '" + name + "' cannot be stored: " + e.getMessage(), e);
        }
    }

    /** Null if it cannot be read here, as after its class has changed: the session goes on without it. */
    @Nullable
    Object read(String name, Bytes bytes) {
        try {
            return marshaller.unmarshal(bytes.unwrap());
        } catch (MarshalException e) {
            if (warned.size() < MAX_WARNINGS && warned.add(name + e.getMessage())) {
                LOG.warn("The session attribute '{}' cannot be read and is taken as absent: {}", name, e.getMessage());
            }
            return null;
        }
    }
}
