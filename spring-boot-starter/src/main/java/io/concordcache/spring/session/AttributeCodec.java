package io.concordcache.spring.session;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.marshal.ClassFilter;
import io.concordcache.raft.marshal.FilterMode;
import io.concordcache.raft.marshal.MarshalException;
import io.concordcache.raft.marshal.Marshaller;
import io.concordcache.raft.marshal.StandardMarshaller;
import io.concordcache.raft.marshal.copy.ValueTemplate;
import io.concordcache.raft.marshal.copy.ValueTemplates;
import io.concordcache.raft.near.HeapEstimator;
import io.concordcache.raft.near.NearCacheMap;
import io.concordcache.raft.store.memory.NearCachePool;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serializes session attributes, behind the application's class filter. Thread-safe. */
final class AttributeCodec {
    private static final Logger LOG = LoggerFactory.getLogger(AttributeCodec.class);
    private static final int MAX_WARNINGS = 1_000;

    private static final int MAX_TEMPLATES = 10_000;

    /** @param template null if each request must decode the attribute */
    private record Decoded(@Nullable ValueTemplate template, long heapBytes) {}

    private final Marshaller marshaller;

    /** Keyed by an attribute's bytes, so never stale; null until {@link #keepTemplatesIn}. */
    private volatile @Nullable NearCacheMap<Bytes, Decoded> templates;

    private final Set<String> warned = ConcurrentHashMap.newKeySet();

    /** @param allowed patterns of the application's classes, as {@code concord.serialization.allow} has them */
    AttributeCodec(FilterMode mode, List<String> allowed, ClassLoader loader) {
        this(mode, allowed, loader, StandardMarshaller.DEFAULT_MAX_DEPTH);
    }

    /** @param maxDepth as {@code concord.serialization.max-depth} */
    AttributeCodec(FilterMode mode, List<String> allowed, ClassLoader loader, int maxDepth) {
        List<String> all = new ArrayList<>(SpringAttributeAllowList.CLASSES);
        all.addAll(allowed);
        marshaller = new StandardMarshaller(ClassFilter.of(mode, all), loader, maxDepth);
    }

    /** Enables copying, instead of decoding, of attributes that were read before. Later calls have no effect. */
    void keepTemplatesIn(NearCachePool pool) {
        if (templates == null) {
            synchronized (this) {
                if (templates == null) {
                    templates = new NearCacheMap<>(pool, MAX_TEMPLATES, (bytes, decoded) -> decoded.heapBytes);
                }
            }
        }
    }

    void close() {
        NearCacheMap<Bytes, Decoded> known = templates;
        if (known != null) {
            known.close();
        }
    }

    /**
     * Returns null for one of Spring's own attributes that can be omitted.
     *
     * @throws IllegalArgumentException if the attribute cannot be stored; the message names it, the class and the
     *     remedy
     */
    @Nullable
    Bytes write(String name, Object value) {
        try {
            return Bytes.wrap(marshaller.marshal(value));
        } catch (MarshalException e) {
            if (SpringAttributeAllowList.isDispensable(name)) {
                LOG.debug("The session attribute '{}' is not stored: {}", name, e.getMessage());
                return null;
            }
            throw new IllegalArgumentException(
                    "the session attribute '" + name + "' cannot be stored: " + e.getMessage(), e);
        }
    }

    /**
     * Returns null if the attribute cannot be read, as after its class has changed. The session continues without it.
     */
    @Nullable
    Object read(String name, Bytes bytes) {
        try {
            return copyOrDecode(bytes);
        } catch (MarshalException e) {
            if (warned.size() < MAX_WARNINGS && warned.add(name + e.getMessage())) {
                LOG.warn(
                        "The session attribute '{}' cannot be read and is treated as absent: {}", name, e.getMessage());
            }
            return null;
        }
    }

    private Object copyOrDecode(Bytes bytes) {
        NearCacheMap<Bytes, Decoded> near = templates;
        if (near == null || !ValueTemplate.isWorthKeeping(bytes.unwrap())) {
            return marshaller.unmarshal(bytes.unwrap());
        }
        Decoded known = near.get(bytes);
        Object copy = known == null || known.template == null ? null : known.template.instance();
        if (copy != null) {
            return copy;
        }
        Object value = marshaller.unmarshal(bytes.unwrap());
        if (known == null) {
            ValueTemplate template = templateOf(value, bytes);
            long heapBytes = HeapEstimator.of(bytes, bytes.length())
                    + (template == null ? 0 : HeapEstimator.of(value, bytes.length()) + template.overheadBytes());
            near.put(bytes, new Decoded(template, heapBytes));
        }
        return value;
    }

    /**
     * Also returns null if a copy would serialize differently from a decoded value, because a request that only reads
     * it would then save it.
     */
    private @Nullable ValueTemplate templateOf(Object value, Bytes bytes) {
        ValueTemplate template = ValueTemplates.of(marshaller, value);
        Object copy = template == null ? null : template.instance();
        if (copy == null || template == null || template.shared() != null) {
            return template;
        }
        try {
            byte[] written = marshaller.marshal(copy);
            return Arrays.equals(written, bytes.unwrap()) || Arrays.equals(written, marshaller.marshal(value))
                    ? template
                    : null;
        } catch (MarshalException e) {
            return null; // another node, with other limits, wrote it
        }
    }
}
