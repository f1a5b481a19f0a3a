package io.concordcache.raft.marshal;

import io.concordcache.raft.marshal.inspect.KotlinObjects;
import java.io.IOException;
import java.io.ObjectInputFilter;
import java.io.ObjectInputStream;
import java.io.ObjectStreamClass;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Deserializes untrusted bytes, enforcing the class filter and the resource limits, and resolving classes in the
 * application's loaders.
 */
final class GraphReader extends ObjectInputStream {
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
    private static final int REFERENCES_PER_TIME_CHECK = 64;

    /** The magic number and the version, which the constructor reads. */
    private static final int HEADER_BYTES = 4;

    private final HashTableRepair tables;
    private final ClassResolver resolver;
    private final ClassFilter.GraphCheck pass;
    private final long length;
    private final UnaryOperator<Object> substitute;
    private final DepthLimit depthLimit;
    private final GraphExpansionLimit expansionLimit;
    /** The stream bytes not yet claimed by an array for its elements. Each byte belongs to at most one array. */
    private long unclaimed;

    private long references;
    private long firstCheckNanos;
    private boolean isComplete;

    GraphReader(
            GraphInput bytes,
            ClassResolver resolver,
            ClassFilter.GraphCheck pass,
            DepthLimit depthLimit,
            UnaryOperator<Object> substitute)
            throws IOException {
        super(bytes);
        this.tables = new HashTableRepair(bytes, this::checkTime);
        this.depthLimit = depthLimit;
        this.expansionLimit = new GraphExpansionLimit(depthLimit);
        this.resolver = resolver;
        this.pass = pass;
        this.substitute = substitute;
        this.length = (long) HEADER_BYTES + bytes.available();
        this.unclaimed = length;
        enableResolveObject(true);
        setObjectInputFilter(this::check);
    }

    @Override
    protected Class<?> resolveClass(ObjectStreamClass description) {
        Class<?> type = resolver.resolve(description.getName());
        pass.check(type);
        ExactReading.check(description, type);
        return type;
    }

    @Override
    protected Class<?> resolveProxyClass(String[] interfaces) {
        throw new MarshalException("dynamic proxies (here of "
                + MarshalException.printable(Arrays.toString(interfaces))
                + ") are not allowed in cache keys and values; store the underlying data instead");
    }

    @Override
    protected @Nullable Object resolveObject(@Nullable Object read) {
        if (read == null) {
            return null; // from readResolve
        }
        Object object = tables.afterReading(read);
        expansionLimit.afterReading(object);
        EclipseLinkColumns.afterReading(object);
        LazyCollections.afterReading(object);
        return KotlinObjects.resolve(substitute.apply(object));
    }

    /** Repairs the sets and maps that were read in a cycle. Must follow the last object of the stream. */
    void complete() throws IOException, ClassNotFoundException {
        isComplete = true;
        tables.run(this);
    }

    /** Repairs the sets and maps whose keys the caller has changed. */
    void rehash() {
        tables.rehash();
    }

    private ObjectInputFilter.Status check(ObjectInputFilter.FilterInfo info) {
        if (isComplete) { // the repair only refers to objects that have passed
            checkTime();
            return ObjectInputFilter.Status.ALLOWED;
        }
        ObjectInputFilter jvmFilter = ObjectInputFilter.Config.getSerialFilter();
        if (jvmFilter != null && jvmFilter.checkInput(info) == ObjectInputFilter.Status.REJECTED) {
            throw new MarshalException("a cache key or value was refused by the serial filter of this JVM"
                    + " (the system property jdk.serialFilter): " + info.serialClass());
        }
        if (info.depth() > depthLimit.readLimit()) {
            throw depthLimit.exceeded();
        }
        if (info.references() > GraphLimits.REFERENCES) {
            throw GraphLimits.exceeded("more references", GraphLimits.REFERENCES);
        }
        checkTime();
        // Classes are checked in resolveClass. This filter also sees the replacements that an allowed class returns
        // from readResolve, which the writer never saw.
        Class<?> type = info.serialClass();
        if (type != null && info.arrayLength() >= 0) {
            checkArray(type, info.arrayLength(), length - info.streamBytes());
        }
        return ObjectInputFilter.Status.ALLOWED;
    }

    private void checkTime() {
        if (++references % REFERENCES_PER_TIME_CHECK != 0) {
            return;
        }
        long now = THREADS.isCurrentThreadCpuTimeSupported() ? THREADS.getCurrentThreadCpuTime() : System.nanoTime();
        if (references == REFERENCES_PER_TIME_CHECK) {
            firstCheckNanos = now;
        } else if (now - firstCheckNanos > GraphLimits.READING_NANOS) {
            throw new MarshalException("the object graph takes more than "
                    + TimeUnit.NANOSECONDS.toSeconds(GraphLimits.READING_NANOS)
                    + " s to read; a large collection may be the key of many others");
        }
    }

    /**
     * Checks an array before it is allocated. Nested arrays could each claim the rest of the stream, so bytes claimed
     * by one are unavailable to the others.
     */
    private void checkArray(Class<?> type, long elements, long remainingBytes) {
        if (elements > GraphLimits.ARRAY_LENGTH) {
            throw GraphLimits.exceeded("more array elements", GraphLimits.ARRAY_LENGTH);
        }
        long bytes = Math.max(0, elements - GraphLimits.SPARE_ELEMENTS) * smallestElement(type.getComponentType());
        if (type == Map.Entry[].class) {
            bytes /= GraphLimits.TABLE_FACTOR;
        }
        if (bytes > Math.min(remainingBytes, unclaimed)) {
            throw new MarshalException("the bytes are corrupt: an array of " + elements + " elements where only "
                    + Math.min(remainingBytes, unclaimed) + " bytes are left");
        }
        unclaimed -= bytes;
    }

    private static int smallestElement(Class<?> component) {
        if (component == long.class || component == double.class) {
            return Long.BYTES;
        } else if (component == int.class || component == float.class) {
            return Integer.BYTES;
        } else if (component == short.class || component == char.class) {
            return Short.BYTES;
        }
        return 1;
    }
}
