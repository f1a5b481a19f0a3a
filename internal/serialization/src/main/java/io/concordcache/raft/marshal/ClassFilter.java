package io.concordcache.raft.marshal;

import io.concordcache.raft.marshal.inspect.DeserializationAnalyzer;
import io.concordcache.raft.marshal.inspect.FieldTypes;
import io.concordcache.raft.marshal.inspect.JdkClassAllowList;
import java.lang.reflect.Proxy;
import java.lang.reflect.Type;
import java.net.URL;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which classes may appear in keys and values. Serialized bytes come from other processes, and a class that
 * runs arbitrary code during deserialization is an attack vector. The filter also applies when an object is written, so
 * an object that no member could read is rejected before it is stored.
 *
 * <p>{@link FilterMode#STRICT} allows
 * <ul>
 * <li>harmless JDK classes: strings, numbers, {@code java.time}, enums, collections, common exceptions, and values such
 *     as files, addresses and patterns;
 * <li>the declared key and value types, their superclasses and, transitively, their field types and the type arguments
 *     of those; the permitted subclasses of a sealed type; and any subtype of a declared non-JDK type;
 * <li>classes that match a pattern: {@code com.acme.Order} matches that class, {@code com.acme.*} a package,
 *     {@code com.acme.**} a package and its subpackages, and {@code **} every class, which disables the protection.
 *     Within the same object graph, the field types of a matching class are allowed too.
 * </ul> {@link FilterMode#DEFAULT} also allows
 * <ul>
 * <li>plain data: classes whose bytecode shows that deserializing them only computes values;
 * <li>the collections and date types of widely used libraries;
 * <li>subtypes of field types, unless their own methods use reflection or similar features.
 * </ul> {@link FilterMode#OFF} and {@link FilterMode#WARN} allow every class. An array is treated as its element type.
 * Dynamic proxies are always rejected. Being the type of a field does not allow a JDK class.
 *
 * <p>Immutable and thread-safe. Arguments must not be null.
 */
public final class ClassFilter {
    /** The name of the setting that lists the allowed patterns, as quoted in error messages. */
    public static final String SETTING = "concord.serialization.allow";

    /** The key class of annotated methods, which is allowed in caches of any type. */
    private static final String METHOD_KEY = "io.concordcache.annotations.MethodKey";

    private static final Logger LOG = LoggerFactory.getLogger(ClassFilter.class);

    private static final ClassFlag WARNED = new ClassFlag();
    private static final ClassFlag REJECTED = new ClassFlag();

    private static final class ClassFlag extends ClassValue<AtomicBoolean> {
        @Override
        protected AtomicBoolean computeValue(Class<?> type) {
            return new AtomicBoolean();
        }
    }

    private enum Verdict {
        DENIED,
        ALLOWED,
        /** Also allows its field types, within the same object graph. */
        ALLOWED_WITH_FIELDS
    }

    private static final List<Verdict> VERDICTS = List.of(Verdict.values());

    private final FilterMode mode;
    private final Set<Class<?>> declared;
    private final Set<Class<?>> reachable;
    private final ClassPatterns patterns;

    /** Indexes of {@link #VERDICTS}: a constant that is attached to a JDK class would pin this class loader. */
    private final ClassValue<Integer> verdicts = new ClassValue<>() {
        @Override
        protected Integer computeValue(Class<?> type) {
            return VERDICTS.indexOf(verdictFor(type));
        }
    };

    private final ClassValue<Set<Class<?>>> fields = new ClassValue<>() {
        @Override
        protected Set<Class<?>> computeValue(Class<?> type) {
            return FieldTypes.reachableFrom(type);
        }
    };

    private ClassFilter(FilterMode mode, Set<Class<?>> declared, ClassPatterns patterns) {
        this.mode = mode;
        this.declared = declared;
        this.patterns = patterns;
        Set<Class<?>> all = new HashSet<>();
        for (Class<?> type : declared) {
            for (Class<?> each = type; each != null; each = each.getSuperclass()) {
                all.add(each);
            }
            all.addAll(FieldTypes.reachableFrom(type));
        }
        this.reachable = all;
    }

    /**
     * Returns a {@link FilterMode#STRICT} filter that allows harmless JDK classes and the classes that the given types
     * imply.
     *
     * @param types the declared key and value types; {@code Object} and JDK interfaces add nothing
     */
    public static ClassFilter forTypes(Class<?>... types) {
        return of(List.of(), types);
    }

    /**
     * Returns a {@link FilterMode#STRICT} filter that also allows classes matching the patterns.
     *
     * @throws IllegalArgumentException if a pattern is malformed; the message names it
     */
    public static ClassFilter of(Collection<String> patterns, Class<?>... types) {
        return of(FilterMode.STRICT, patterns, types);
    }

    /**
     * Returns a filter with the given mode.
     *
     * @param patterns classes to allow in every mode
     * @param types the declared key and value types; {@code Object} and JDK interfaces add nothing
     * @throws IllegalArgumentException if a pattern is malformed; the message names it
     */
    public static ClassFilter of(FilterMode mode, Collection<String> patterns, Class<?>... types) {
        Set<Class<?>> declared = new LinkedHashSet<>();
        Arrays.stream(types).map(ClassFilter::element).forEach(declared::add);
        return new ClassFilter(mode, Collections.unmodifiableSet(declared), new ClassPatterns(patterns));
    }

    /**
     * Returns the classes that generic types mention: for {@code Map<String, List<Order>>} these are {@code Map},
     * {@code String}, {@code List} and {@code Order}. Useful when the application knows more than a cache's declared
     * raw types say.
     */
    public static Set<Class<?>> mentionedBy(Type... declarations) {
        return FieldTypes.mentionedBy(declarations);
    }

    /**
     * Returns whether instances of this class are allowed anywhere in an object graph. The objects in its fields are
     * checked separately.
     */
    public boolean allows(Class<?> type) {
        return VERDICTS.get(verdicts.get(element(type))) != Verdict.DENIED || onlyWarnsAbout(element(type));
    }

    private boolean onlyWarnsAbout(Class<?> element) {
        return mode == FilterMode.WARN && !Proxy.isProxyClass(element);
    }

    private boolean admitsData() {
        return mode == FilterMode.DEFAULT || mode == FilterMode.WARN;
    }

    /** Returns a copy of this filter with additional declared types. */
    ClassFilter declaring(Collection<Class<?>> types) {
        Set<Class<?>> all = new LinkedHashSet<>(declared);
        types.forEach(type -> all.add(element(type)));
        return new ClassFilter(mode, Collections.unmodifiableSet(all), patterns);
    }

    /** Returns the declared types in declaration order. */
    Set<Class<?>> declared() {
        return declared;
    }

    /** Starts the check of one object graph. */
    GraphCheck newGraphCheck() {
        return new GraphCheck();
    }

    /**
     * The check of one object graph. Not thread-safe. Classes must be passed in stream order: an object's class before
     * those of its fields.
     */
    final class GraphCheck {
        /** The classes whose declared field types are allowed. */
        private @Nullable Set<Class<?>> owners;

        /** @throws MarshalException if the class is rejected */
        void check(Class<?> type) {
            if (admits(type)) {
                return;
            }
            Class<?> element = element(type);
            if (!onlyWarnsAbout(element)) {
                throw refused(element);
            }
            addOwner(element);
            if (!HibernateCacheClasses.isOfHibernateCache(element)
                    && !WARNED.get(element).getAndSet(true)) {
                LOG.warn(
                        "A cluster or a client would refuse what this node accepts: {}. For a single node with the"
                                + " default filter to refuse it too, as in tests, set concord.serialization.single-node=reject",
                        refused(element).getMessage());
            }
        }

        /** Adds the class to {@code refused} if it is rejected, then continues as if it were allowed. */
        void collect(Class<?> type, Set<Class<?>> refused) {
            Class<?> element = element(type);
            if (!admits(type) && !Proxy.isProxyClass(element)) {
                refused.add(element);
                addOwner(element);
            }
        }

        /** Returns whether the class is allowed without a warning. */
        boolean admits(Class<?> type) {
            Class<?> element = element(type);
            Verdict verdict = VERDICTS.get(verdicts.get(element));
            // A URL[] is written with StoredUrl elements.
            if (verdict == Verdict.ALLOWED || (type.isArray() && element == URL.class)) {
                return true;
            }
            if (verdict == Verdict.DENIED && !isAllowedAsField(element)) {
                return false;
            }
            addOwner(element);
            return true;
        }

        private void addOwner(Class<?> element) {
            if (owners == null) {
                owners = new HashSet<>();
            }
            owners.add(element);
        }

        private boolean isAllowedAsField(Class<?> element) {
            if (owners == null || Proxy.isProxyClass(element)) {
                return false;
            }
            for (Class<?> owner : owners) {
                Set<Class<?>> types = fields.get(owner);
                if (types.contains(element) || isOrdinarySubtype(element, types)) {
                    return true;
                }
            }
            return false;
        }
    }

    /** Returns whether the failure rejects a class that no earlier call has seen. Only the classes themselves keep that record. */
    static boolean rejectsNewClass(MarshalException failure) {
        boolean isNew = false;
        for (Class<?> type : Objects.requireNonNullElse(failure.refusedClasses, List.<Class<?>>of())) {
            // The use of hibernate-jcache has a warning of its own.
            isNew |= !HibernateCacheClasses.isOfHibernateCache(type)
                    && !REJECTED.get(type).getAndSet(true);
        }
        failure.isLogged |= isNew;
        return isNew;
    }

    static MarshalException refused(Class<?> type) {
        if (Proxy.isProxyClass(type)) {
            return new MarshalException("dynamic proxies (here " + MarshalException.printable(type.getName()) + " of "
                    + Arrays.toString(type.getInterfaces())
                    + ") are not allowed in cache keys and values; store the underlying data instead");
        }
        return refused(List.of(type));
    }

    /** Returns an exception that names the rejected classes and the setting that allows them. */
    static MarshalException refused(List<Class<?>> types) {
        List<String> names = types.stream()
                .map(type -> MarshalException.printable(type.getName()))
                .toList();
        boolean one = names.size() == 1;
        String remedy = types.stream().anyMatch(HibernateCacheClasses::isOfHibernateCache)
                ? HibernateCacheClasses.HIBERNATE_JCACHE_ADVICE
                : "if " + (one ? "it is" : "they are") + " plain data, add " + (one ? "it" : "them")
                        + " to the setting " + SETTING + " (for example " + SETTING + "=" + String.join(",", names)
                        + ")";
        return MarshalException.refusal(
                (one ? "class " : "classes ") + String.join(", ", names) + (one ? " is" : " are")
                        + " not allowed in cache keys and values; " + remedy,
                types);
    }

    private Verdict verdictFor(Class<?> type) {
        if (Proxy.isProxyClass(type)) {
            return Verdict.DENIED;
        }
        if (mode == FilterMode.OFF
                || patterns.matchEverything()
                || JdkClassAllowList.isHarmless(type)
                || type == StoredForm.class
                || type == StoredUrl.class
                || type == StoredEntityProxy.class
                || type.getName().equals(METHOD_KEY)
                || reachable.contains(type)) {
            return Verdict.ALLOWED;
        }
        boolean subtype =
                declared.stream().anyMatch(each -> !JdkClassAllowList.isJdk(each) && each.isAssignableFrom(type));
        if (subtype || patterns.matches(type) || isOrdinarySubtype(type, reachable)) {
            return Verdict.ALLOWED_WITH_FIELDS;
        }
        boolean data = admitsData()
                && !JdkClassAllowList.isJdk(type)
                && (LibraryClassAllowList.isSafeToDeserialize(type) || DeserializationAnalyzer.isPlain(type));
        return data ? Verdict.ALLOWED : Verdict.DENIED;
    }

    /**
     * Returns whether the class is a subtype of one of the field types, and does not itself run code that the data
     * selects.
     */
    private boolean isOrdinarySubtype(Class<?> type, Set<Class<?>> types) {
        return admitsData()
                && !JdkClassAllowList.isJdk(type)
                && types.stream().anyMatch(each -> !JdkClassAllowList.isJdk(each) && each.isAssignableFrom(type))
                && !DeserializationAnalyzer.canRunArbitraryCode(type);
    }

    private static Class<?> element(Class<?> type) {
        Class<?> element = type;
        while (element.isArray()) {
            element = element.getComponentType();
        }
        return element;
    }
}
