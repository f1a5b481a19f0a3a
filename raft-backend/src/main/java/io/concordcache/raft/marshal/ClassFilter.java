package io.concordcache.raft.marshal;

import io.concordcache.raft.log.Log;
import io.concordcache.raft.marshal.inspect.DeserializationAnalyzer;
import io.concordcache.raft.marshal.inspect.FieldTypes;
import io.concordcache.raft.marshal.inspect.JdkClasses;
import java.lang.reflect.Proxy;
import java.lang.reflect.Type;
import java.net.URL;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Which classes may appear in keys and values. Bytes come from other processes, and a class that runs foreign code when it is
 * read is a way in. The same filter is asked when an object is written, so what no member could read is refused before it is
 * stored.
 *
 * <p>{@link FilterMode#STRICT} admits
 *
 * <ul>
 *   <li>harmless classes of the JDK: strings, numbers, {@code java.time}, enums, the collections, common
 *       exceptions, and values such as files, addresses and patterns;
 *   <li>the declared key and value types, with their superclasses, the types of their fields and the type
 *       arguments of those, in turn; for a sealed type its permitted subclasses; and any subtype of a
 *       declared type that is the application's own;
 *   <li>what the patterns name: {@code com.acme.Order} is exactly this class, {@code com.acme.*} are the
 *       classes of a package, {@code com.acme.**} those of a package and of all below it, {@code **} is
 *       every class and switches the protection off. Within one object, the types of their fields are admitted too.
 * </ul>
 *
 * {@link FilterMode#DEFAULT} admits also
 *
 * <ul>
 *   <li>{@linkplain DeserializationAnalyzer plain data}: classes whose code shows that reading them computes and does nothing else;
 *   <li>{@linkplain LibraryClasses collections and dates} of libraries in wide use;
 *   <li>subtypes of the types of fields, unless their own methods use reflection and the like.
 * </ul>
 *
 * {@link FilterMode#OFF} and {@link FilterMode#WARN} admit every class. Arrays count as their elements. Dynamic proxies are always refused. A class of the
 * JDK is not admitted by being the type of a field.
 *
 * <p>Immutable, for any thread.
 */
public final class ClassFilter {
    /** The setting whose value, a list of patterns, a refusal refers to. */
    public static final String SETTING = "concord.serialization.allow";

    /** Keys of annotated methods, in caches of whatever type. */
    private static final String METHOD_KEY = "io.concordcache.annotations.MethodKey";

    private static final Logger LOG = Log.of(ClassFilter.class);

    private static final ClassValue<AtomicBoolean> WARNED = new ClassValue<>() {
        @Override
        protected AtomicBoolean computeValue(Class<?> type) {
            return new AtomicBoolean();
        }
    };

    private enum Verdict {
        DENIED,
        ALLOWED,
        /** It brings the types of its own fields, within one object graph. */
        ALLOWED_WITH_FIELDS
    }

    private final FilterMode mode;
    private final Set<Class<?>> declared;
    private final Set<Class<?>> reachable;
    private final ClassPatterns patterns;

    private final ClassValue<Verdict> verdicts = new ClassValue<>() {
        @Override
        protected Verdict computeValue(Class<?> type) {
            return judge(type);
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
     * Admits the harmless classes of the JDK and what the given types imply, as {@link FilterMode#STRICT}.
     *
     * @param types the declared key and value types; {@code Object} and interfaces of the JDK add nothing
     */
    public static ClassFilter forTypes(Class<?>... types) {
        return of(List.of(), types);
    }

    /**
     * Admits also the classes that the patterns name, as {@link FilterMode#STRICT}.
     *
     * @throws IllegalArgumentException if a pattern has none of the three forms; the message names it
     */
    public static ClassFilter of(Collection<String> patterns, Class<?>... types) {
        return of(FilterMode.STRICT, patterns, types);
    }

    /**
     * Admits what the mode says.
     *
     * @param patterns classes that are admitted in each mode
     * @param types the declared key and value types; {@code Object} and interfaces of the JDK add nothing
     * @throws IllegalArgumentException if a pattern has none of the three forms; the message names it
     */
    public static ClassFilter of(FilterMode mode, Collection<String> patterns, Class<?>... types) {
        Set<Class<?>> declared = new LinkedHashSet<>();
        Arrays.stream(types).map(ClassFilter::element).forEach(declared::add);
        return new ClassFilter(mode, Collections.unmodifiableSet(declared), new ClassPatterns(patterns));
    }

    /**
     * The classes that declarations mention: of {@code Map<String, List<Order>>} those of the map, the string, the list and the
     * order. For caches whose declared type says less than the application knows.
     */
    public static Set<Class<?>> mentionedBy(Type... declarations) {
        return FieldTypes.mentionedBy(declarations);
    }

    /** Whether an object of this class is admitted wherever it appears. Its fields are judged by themselves. */
    public boolean allows(Class<?> type) {
        return verdicts.get(element(type)) != Verdict.DENIED || onlyWarnsOf(element(type));
    }

    private boolean onlyWarnsOf(Class<?> element) {
        return mode == FilterMode.WARN && !Proxy.isProxyClass(element);
    }

    private boolean admitsData() {
        return mode == FilterMode.DEFAULT || mode == FilterMode.WARN;
    }

    /** The same with further declared types. */
    ClassFilter declaring(Collection<Class<?>> types) {
        Set<Class<?>> all = new LinkedHashSet<>(declared);
        types.forEach(type -> all.add(element(type)));
        return new ClassFilter(mode, Collections.unmodifiableSet(all), patterns);
    }

    /** The declared types, in their order. */
    Set<Class<?>> declared() {
        return declared;
    }

    /** One walk over one object graph. */
    Pass pass() {
        return new Pass();
    }

    /** For one thread. Classes must come in the order of the stream: an object's before those of its fields. */
    final class Pass {
        /** Classes whose fields are admitted, as declared. */
        private @Nullable Set<Class<?>> owners;

        /** @throws MarshalException if the class is refused */
        void check(Class<?> type) {
            if (admits(type)) {
                return;
            }
            Class<?> element = element(type);
            if (!onlyWarnsOf(element)) {
                throw refused(element);
            }
            addOwner(element);
            if (!WARNED.get(element).getAndSet(true)) {
                LOG.warn(
                        "A cluster or a client would refuse what this node accepts: {}. For a single node with the"
                                + " default filter to refuse it too, as in tests, set concord.serialization.single-node=reject",
                        refused(element).getMessage());
            }
        }

        /** Notes the class among the refused if it is, and goes on as if it had been allowed. */
        void collect(Class<?> type, Set<Class<?>> refused) {
            Class<?> element = element(type);
            if (!admits(type) && !Proxy.isProxyClass(element)) {
                refused.add(element);
                addOwner(element);
            }
        }

        /** Whether it is admitted without a warning. */
        boolean admits(Class<?> type) {
            Class<?> element = element(type);
            Verdict verdict = verdicts.get(element);
            // Arrays of URLs hold their stored forms.
            if (verdict == Verdict.ALLOWED || (type.isArray() && element == URL.class)) {
                return true;
            }
            if (verdict == Verdict.DENIED && !isBrought(element)) {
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

        private boolean isBrought(Class<?> element) {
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

    static MarshalException refused(Class<?> type) {
        if (Proxy.isProxyClass(type)) {
            return new MarshalException("dynamic proxies (here " + MarshalException.printable(type.getName()) + " of "
                    + Arrays.toString(type.getInterfaces())
                    + ") are not allowed in cache keys and values; store the data they stand for");
        }
        return refused(List.of(type));
    }

    /** Names the classes, one or more, and what to set. */
    static MarshalException refused(List<Class<?>> types) {
        List<String> names = types.stream()
                .map(type -> MarshalException.printable(type.getName()))
                .toList();
        boolean one = names.size() == 1;
        return MarshalException.refusal((one ? "class " : "classes ") + String.join(", ", names)
                + (one ? " is" : " are") + " not allowed in cache keys and values; if "
                + (one ? "it is" : "they are") + " plain data, add " + (one ? "it" : "them") + " to the setting "
                + SETTING
                + " (for example " + SETTING + "=" + String.join(",", names) + ")");
    }

    private Verdict judge(Class<?> type) {
        if (Proxy.isProxyClass(type)) {
            return Verdict.DENIED;
        }
        if (mode == FilterMode.OFF
                || patterns.matchEverything()
                || JdkClasses.isHarmless(type)
                || type == StoredForm.class
                || type == StoredUrl.class
                || type == StoredEntityProxy.class
                || type.getName().equals(METHOD_KEY)
                || reachable.contains(type)) {
            return Verdict.ALLOWED;
        }
        boolean subtype = declared.stream().anyMatch(each -> !JdkClasses.isJdk(each) && each.isAssignableFrom(type));
        if (subtype || patterns.matches(type) || isOrdinarySubtype(type, reachable)) {
            return Verdict.ALLOWED_WITH_FIELDS;
        }
        boolean data = admitsData()
                && !JdkClasses.isJdk(type)
                && (LibraryClasses.contains(type) || DeserializationAnalyzer.isPlain(type));
        return data ? Verdict.ALLOWED : Verdict.DENIED;
    }

    /** Whether it is of one of the types that fields are declared as, and does not run by itself what the data chooses. */
    private boolean isOrdinarySubtype(Class<?> type, Set<Class<?>> types) {
        return admitsData()
                && !JdkClasses.isJdk(type)
                && types.stream().anyMatch(each -> !JdkClasses.isJdk(each) && each.isAssignableFrom(type))
                && !DeserializationAnalyzer.givesControlAway(type);
    }

    private static Class<?> element(Class<?> type) {
        Class<?> element = type;
        while (element.isArray()) {
            element = element.getComponentType();
        }
        return element;
    }
}
