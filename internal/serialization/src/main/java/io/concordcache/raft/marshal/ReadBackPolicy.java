package io.concordcache.raft.marshal;

import io.concordcache.raft.marshal.inspect.JdkClassAllowList;
import java.io.ObjectInputFilter;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Tells which values one marshaller need not read back: {@linkplain GraphProfile#isPlainData plain data} of classes that it has read back before. Thread-safe. */
final class ReadBackPolicy {
    /** A reference takes at least a byte, so such a value is within a reader's limit, although that counts differently. */
    private static final int MAX_BYTES = GraphLimits.REFERENCES / 2;

    private final ClassResolver resolver;
    private final DepthLimit depthLimit;
    private final Set<Class<?>> readable = ConcurrentHashMap.newKeySet();

    ReadBackPolicy(ClassResolver resolver, DepthLimit depthLimit) {
        this.resolver = resolver;
        this.depthLimit = depthLimit;
    }

    boolean isKnownReadable(GraphProfile profile, int bytes) {
        return profile.isPlainData()
                && profile.isWithin(depthLimit)
                && bytes <= MAX_BYTES
                && ObjectInputFilter.Config.getSerialFilter() == null
                && JdkClassAllowList.isJdk(
                        ObjectInputFilter.Config.getSerialFilterFactory().getClass())
                && readable.containsAll(profile.classes());
    }

    /** Follows a successful read. Keeps no class that the resolver does not, which could pin another class loader. */
    void recordReadable(GraphProfile profile) {
        if (profile.isPlainData()) {
            profile.classes().stream().filter(this::isResolved).forEach(readable::add);
        }
    }

    private boolean isResolved(Class<?> type) {
        try {
            return resolver.resolve(type.getName()) == type;
        } catch (MarshalException e) {
            return false; // the stream does not name it, like the class of an enum constant
        }
    }
}
