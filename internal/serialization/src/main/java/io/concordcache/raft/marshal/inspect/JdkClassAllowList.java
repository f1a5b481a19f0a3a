package io.concordcache.raft.marshal.inspect;

import java.util.Set;

/**
 * Lists the JDK classes that are allowed without configuration: plain data and collections.
 *
 * <p>Deliberately excludes classes with side effects when read, hashed or compared ({@code java.net.URL} queries DNS,
 * and is stored as a {@code StoredUrl} instead), classes that hold code ({@code java.lang.reflect},
 * {@code java.lang.invoke}), and classes that are far larger in memory than in bytes ({@code Collections.nCopies}).
 */
public final class JdkClassAllowList {
    private static final Set<String> HARMLESS = Set.of(
            "com.sun.org.apache.xerces.internal.jaxp.datatype.DurationDayTimeImpl",
            "com.sun.org.apache.xerces.internal.jaxp.datatype.DurationImpl",
            "com.sun.org.apache.xerces.internal.jaxp.datatype.DurationImpl$DurationStream",
            "com.sun.org.apache.xerces.internal.jaxp.datatype.DurationYearMonthImpl",
            "com.sun.org.apache.xerces.internal.jaxp.datatype.XMLGregorianCalendarImpl",
            "java.io.File",
            "java.io.Serializable",
            "java.lang.Boolean",
            "java.lang.Byte",
            "java.lang.CharSequence",
            "java.lang.Character",
            "java.lang.Class",
            "java.lang.Comparable",
            "java.lang.Double",
            "java.lang.Enum",
            "java.lang.Float",
            "java.lang.Integer",
            "java.lang.Iterable",
            "java.lang.Long",
            "java.lang.Number",
            "java.lang.Object",
            "java.lang.Short",
            "java.lang.StackTraceElement",
            "java.lang.String",
            "java.lang.String$CaseInsensitiveComparator",
            "java.lang.StringBuffer",
            "java.lang.StringBuilder",
            "java.math.BigDecimal",
            "java.math.BigInteger",
            "java.math.MathContext",
            "java.net.Inet4Address",
            "java.net.Inet6Address",
            "java.net.InetAddress",
            "java.net.InetSocketAddress",
            "java.net.SocketAddress",
            "java.net.URI",
            // The non-serializable types appear only as array component and field types.
            "java.nio.file.Path",
            "java.util.Optional",
            "java.util.OptionalDouble",
            "java.util.OptionalInt",
            "java.util.OptionalLong",
            "java.security.KeyPair",
            "java.security.KeyRep",
            "java.security.cert.Certificate$CertificateRep",
            "java.sql.Date",
            "java.sql.Time",
            "java.sql.Timestamp",
            "java.util.AbstractMap$SimpleEntry",
            "java.util.AbstractMap$SimpleImmutableEntry",
            "java.util.ArrayDeque",
            "java.util.ArrayList",
            "java.util.Arrays$ArrayList",
            "java.util.BitSet",
            "java.util.Calendar",
            "java.util.CollSer",
            "java.util.Collection",
            "java.util.Comparator",
            "java.util.Comparators$NullComparator",
            "java.util.Currency",
            "java.util.Date",
            "java.util.Deque",
            "java.util.EnumMap",
            "java.util.EnumSet",
            "java.util.EnumSet$SerializationProxy",
            "java.util.GregorianCalendar",
            "java.util.HashMap",
            "java.util.HashSet",
            "java.util.Hashtable",
            "java.util.IdentityHashMap",
            "java.util.LinkedHashMap",
            "java.util.LinkedHashSet",
            "java.util.LinkedList",
            "java.util.List",
            "java.util.Locale",
            "java.util.Map",
            "java.util.Map$Entry",
            "java.util.NavigableMap",
            "java.util.NavigableSet",
            "java.util.PriorityQueue",
            "java.util.Properties",
            "java.util.Queue",
            "java.util.Set",
            "java.util.SimpleTimeZone",
            "java.util.SortedMap",
            "java.util.SortedSet",
            "java.util.Stack",
            "java.util.TimeZone",
            "java.util.TreeMap",
            "java.util.TreeMap$AscendingSubMap",
            "java.util.TreeMap$DescendingSubMap",
            "java.util.TreeMap$NavigableSubMap",
            "java.util.TreeSet",
            "java.util.UUID",
            "java.util.Vector",
            "java.util.concurrent.ConcurrentHashMap",
            "java.util.concurrent.ConcurrentHashMap$CollectionView",
            "java.util.concurrent.ConcurrentHashMap$KeySetView",
            "java.util.concurrent.ConcurrentHashMap$Segment",
            "java.util.concurrent.ConcurrentLinkedDeque",
            "java.util.concurrent.ConcurrentLinkedQueue",
            "java.util.concurrent.ConcurrentMap",
            "java.util.concurrent.ConcurrentSkipListMap",
            "java.util.concurrent.ConcurrentSkipListMap$SubMap",
            "java.util.concurrent.ConcurrentSkipListSet",
            "java.util.concurrent.CopyOnWriteArrayList",
            "java.util.concurrent.CopyOnWriteArraySet",
            "java.util.concurrent.atomic.AtomicBoolean",
            "java.util.concurrent.atomic.AtomicInteger",
            "java.util.concurrent.atomic.AtomicIntegerArray",
            "java.util.concurrent.atomic.AtomicLong",
            "java.util.concurrent.atomic.AtomicLongArray",
            "java.util.concurrent.atomic.AtomicReference",
            "java.util.concurrent.atomic.AtomicReferenceArray",
            "java.util.concurrent.atomic.DoubleAdder$SerializationProxy",
            "java.util.concurrent.atomic.LongAdder$SerializationProxy",
            // ConcurrentHashMap writes these for compatibility with Java 7.
            "java.util.concurrent.locks.AbstractOwnableSynchronizer",
            "java.util.concurrent.locks.AbstractQueuedSynchronizer",
            "java.util.concurrent.locks.ReentrantLock",
            "java.util.concurrent.locks.ReentrantLock$NonfairSync",
            "java.util.concurrent.locks.ReentrantLock$Sync",
            "java.util.regex.Pattern",
            "javax.crypto.spec.SecretKeySpec",
            "javax.security.auth.x500.X500Principal",
            "javax.xml.datatype.Duration",
            "javax.xml.datatype.XMLGregorianCalendar",
            "javax.xml.namespace.QName",
            "sun.util.calendar.ZoneInfo");

    private static final Set<String> PACKAGES =
            Set.of("java.text", "java.time", "java.time.chrono", "java.time.temporal");

    /**
     * Caches store the exceptions of failed calls. javax.management is excluded because some of its exceptions have
     * side effects when read.
     */
    private static final Set<String> EXCEPTION_PACKAGES =
            Set.of("java.io", "java.lang", "java.sql", "java.time", "java.util", "java.util.concurrent");

    /** The wrappers: unmodifiable, synchronized, checked, singleton, empty, and their comparators. */
    private static final String WRAPPERS = "java.util.Collections$";

    private static final String UNBOUNDED_WRAPPER = "java.util.Collections$CopiesList";

    public static boolean isJdk(Class<?> type) {
        ClassLoader loader = type.getClassLoader();
        return loader == null || loader.equals(ClassLoader.getPlatformClassLoader());
    }

    /** Returns whether a non-array class belongs to the JDK and is safe to deserialize. */
    public static boolean isHarmless(Class<?> type) {
        if (!isJdk(type)) {
            return false;
        }
        String name = type.getName();
        return type.isPrimitive()
                || type.isEnum()
                || HARMLESS.contains(name)
                || PACKAGES.contains(type.getPackageName())
                || (name.startsWith(WRAPPERS) && !name.equals(UNBOUNDED_WRAPPER))
                || (Throwable.class.isAssignableFrom(type) && EXCEPTION_PACKAGES.contains(type.getPackageName()));
    }

    private JdkClassAllowList() {}
}
