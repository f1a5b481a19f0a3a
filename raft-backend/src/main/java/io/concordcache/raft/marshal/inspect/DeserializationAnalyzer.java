package io.concordcache.raft.marshal.inspect;

import java.io.Externalizable;
import java.io.Serializable;
import java.lang.invoke.MethodType;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What runs when an object is read, as the byte code of its class tells.
 *
 * <p>Serialization calls {@code readObject}, {@code readResolve} and their like, constructors of parents and records, and
 * class initializers. Collections that are read call methods of their elements: {@code hashCode}, {@code equals}, {@code
 * compareTo}, {@code toString} for a message, and what an element has from an interface that they know. A chain of such calls
 * that ends in reflection, a script or a program is how foreign bytes take over a process. So each method that others can
 * call without knowing the class, because a parent or an interface declares it, is followed through all that it calls.
 *
 * <p>The class is <em>plain</em> if there is nothing but computing: with methods of the JDK that {@link JdkCalls} knows, with
 * its own, and with those of other objects whose code can be found. Those objects are of admitted classes, so the same was found of
 * what their classes have in its place.
 *
 * <p>Class initializers and constructors without arguments get no data from the stream, and applications implement {@code
 * toString} by libraries that no analysis gets through. From these, calls are followed only within the class's own organization, which the first two parts of
 * its package name tell: what it asks of another library, such as a JSON mapper or a logger, is trusted.
 */
public final class DeserializationAnalyzer {
    /** More than the classes of data have; whoever calls more is not judged. */
    private static final int MOST_METHODS = 500;

    private static final Set<String> OF_EVERY_OBJECT = Set.of("equals/1", "hashCode/0", "toString/0");

    /** Parents that are not data themselves, but bring no state and no code that reading runs. */
    private static final Set<String> PARENTS = Set.of(
            "java.lang.Record",
            "java.util.AbstractCollection",
            "java.util.AbstractList",
            "java.util.AbstractMap",
            "java.util.AbstractQueue",
            "java.util.AbstractSequentialList",
            "java.util.AbstractSet");

    /** Helpers for {@code equals}, {@code hashCode}, {@code toString} and validation; some by reflection, but for properties alone. */
    private static final List<String> HELPERS = List.of(
            "com/google/common/base/MoreObjects",
            "com/google/common/base/Preconditions",
            "com/google/common/base/Verify",
            "jakarta/validation/",
            "kotlin/jvm/internal/Intrinsics",
            "org/apache/commons/lang/builder/",
            "org/apache/commons/lang3/builder/");

    /** Loggers, their levels and their factories. */
    private static final Pattern LOGGING = Pattern.compile("(java/util/logging|org/apache/commons/logging"
            + "|org/apache/logging/log4j|org/jboss/logging|org/slf4j)/(Log|Logger|LogFactory|LoggerFactory|Level)"
            + "|org/apache/logging/log4j/LogManager|java/lang/System\\$Logger");

    /** Descriptors of the classes of {@code java.util} that hold state. */
    private static final Pattern MUTABLE_UTILITY =
            Pattern.compile("Ljava/util/(?!Comparator;|Currency;|Locale;|UUID;|function/|logging/|regex/Pattern;).*");

    private static final List<String> CHANGING = List.of(
            "accumulate",
            "add",
            "clear",
            "compareAnd",
            "compute",
            "decrement",
            "getAnd",
            "increment",
            "merge",
            "offer",
            "poll",
            "pop",
            "push",
            "put",
            "remove",
            "replace",
            "set",
            "update");

    private static final String CONSTRUCTOR = "<init>";
    private static final String INITIALIZER = "<clinit>";
    private static final String NO_ARGUMENTS = "()V";

    private static final ClassValue<Boolean> PLAIN = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return new DeserializationAnalyzer(type).isPlain();
        }
    };

    private static final ClassValue<Boolean> GIVES_CONTROL_AWAY = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return new DeserializationAnalyzer(type).callsWhatGivesControlAway();
        }
    };

    /**
     * A method whose code is to be looked at, in the class that has it.
     *
     * @param organization outside of which its calls are not followed; null to follow all
     */
    private record Step(
            Class<?> owner,
            ClassFile.Method method,
            @Nullable String organization) {}

    private final Class<?> type;
    private final Set<Class<?>> family;
    private final Map<Class<?>, Optional<ClassFile>> files = new HashMap<>();
    private final Map<Class<?>, Set<String>> declared = new HashMap<>();
    private final Set<String> seen = new HashSet<>();
    private final Deque<Step> open = new ArrayDeque<>();

    private DeserializationAnalyzer(Class<?> type) {
        this.type = type;
        this.family = family(type);
    }

    /**
     * Whether reading an instance, be it alone or in a collection, computes and does nothing else. False if the code of the
     * class cannot be had. For any thread; judged once per class.
     *
     * @param type a class that is not of the JDK, and no array
     */
    public static boolean isPlain(Class<?> type) {
        return PLAIN.get(type);
    }

    /**
     * Whether a method that others can call without knowing the class uses reflection and the like by itself; what the
     * methods do that it calls is not looked at. True if the code of the class cannot be had. For any thread; judged once per
     * class.
     *
     * @param type a class that is not of the JDK, and no array
     */
    public static boolean givesControlAway(Class<?> type) {
        return GIVES_CONTROL_AWAY.get(type);
    }

    /** Serializable classes, not of the JDK, whose constructors or static methods a method without arguments calls. */
    static Class<?>[] madeBy(Class<?> type, String method) {
        Set<Class<?>> made = new LinkedHashSet<>();
        ClassFile file = ClassFile.of(type);
        if (file != null) {
            for (ClassFile.Method each : file.methods()) {
                ClassFile.Body body = each.signature().equals(method + "/0") ? file.body(each) : null;
                if (body != null) {
                    body.calls().stream()
                            .filter(call -> call.exact() && !call.owner().startsWith("["))
                            .map(call -> load(call.owner(), type))
                            .filter(owner -> !JdkClasses.isJdk(owner) && Serializable.class.isAssignableFrom(owner))
                            .forEach(made::add);
                }
            }
        }
        return made.toArray(new Class<?>[0]);
    }

    /** The class, its parents, and the interfaces of all. */
    private static Set<Class<?>> family(Class<?> type) {
        Set<Class<?>> all = new LinkedHashSet<>();
        addFamily(type, all);
        return all;
    }

    private static void addFamily(@Nullable Class<?> each, Set<Class<?>> all) {
        if (each != null && all.add(each)) {
            addFamily(each.getSuperclass(), all);
            for (Class<?> parent : each.getInterfaces()) {
                addFamily(parent, all);
            }
        }
    }

    private boolean isPlain() {
        if (type.isInterface()) {
            return true; // there are no instances
        }
        try {
            if (type.isEnum() && !isGivenForeignData()) {
                return true; // there are no instances but those that the class makes
            }
            if (type.isEnum() && !Modifier.isFinal(type.getModifiers())) {
                return false; // constants have methods of their own, in classes that are not told
            }
            if (isFunction() || !isParentHarmless() || !openEntries()) {
                return false;
            }
            while (!open.isEmpty()) {
                if (seen.size() > MOST_METHODS || !isComputing(open.remove())) {
                    return false;
                }
            }
            return true;
        } catch (LinkageError | RuntimeException e) {
            return false; // something that it mentions is missing, or its file is damaged
        }
    }

    /**
     * Whether it makes objects of any others, as {@code Function} does: a part for chains, harmless as it may be by
     * itself. Maps and collections have such methods too.
     */
    private boolean isFunction() {
        return !Map.class.isAssignableFrom(type)
                && !Collection.class.isAssignableFrom(type)
                && family.stream()
                        .filter(each -> each.isInterface()
                                && (!JdkClasses.isJdk(each)
                                        || each.getPackageName().equals("java.util.function")))
                        .flatMap(each -> Arrays.stream(each.getDeclaredMethods()))
                        .anyMatch(method -> Modifier.isAbstract(method.getModifiers())
                                && method.getReturnType() == Object.class
                                && method.getParameterCount() > 0
                                && Arrays.stream(method.getParameterTypes()).allMatch(Object.class::equals));
    }

    /** Whether an interface has a method that takes arguments. */
    private boolean isGivenForeignData() {
        return family.stream()
                .filter(each -> each.isInterface() && !each.isAssignableFrom(Enum.class))
                .flatMap(each -> signatures(each).stream())
                .anyMatch(signature -> !signature.endsWith("/0"));
    }

    private boolean callsWhatGivesControlAway() {
        try {
            if (!openEntries()) {
                return true;
            }
            for (Step step : open) {
                ClassFile.Body body = body(step);
                if (body == null || body.calls().stream().anyMatch(JdkCalls::givesControlAway)) {
                    return true;
                }
            }
            return false;
        } catch (LinkageError | RuntimeException e) {
            return true;
        }
    }

    private boolean isParentHarmless() {
        Class<?> parent = type;
        while (!JdkClasses.isJdk(parent)) {
            parent = parent.getSuperclass();
        }
        return PARENTS.contains(parent.getName()) || JdkClasses.isHarmless(parent);
    }

    /** What a reader can call first. False if a class has no file. */
    private boolean openEntries() {
        for (Class<?> each : family) {
            if (JdkClasses.isJdk(each)) {
                continue;
            }
            ClassFile file = file(each);
            if (file == null) {
                return false;
            }
            for (ClassFile.Method method : file.methods()) {
                if (method.code() != null && (isRunByReader(each, method) || isDeclaredByOthers(each, method))) {
                    open(each, method, trustsLibraries(method) ? organization(each.getName()) : null);
                }
            }
        }
        return true;
    }

    private static boolean trustsLibraries(ClassFile.Method method) {
        return (method.name().startsWith("<") && method.descriptor().equals(NO_ARGUMENTS))
                || method.signature().equals("toString/0");
    }

    /** {@code com.acme} of {@code com.acme.shop.Order}. */
    private static String organization(String className) {
        String[] parts = className.split("[./]", -1);
        return String.join(".", Arrays.copyOf(parts, Math.min(2, parts.length - 1)));
    }

    private boolean isRunByReader(Class<?> owner, ClassFile.Method method) {
        return switch (method.name()) {
            case INITIALIZER -> !owner.isEnum();
            case "readObjectNoData" -> true;
            case "readObject" -> method.descriptor().equals("(Ljava/io/ObjectInputStream;)V");
            case "readResolve" -> method.descriptor().startsWith("()");
            case CONSTRUCTOR ->
                owner.isRecord()
                        ? method.descriptor().equals(canonical(owner))
                        : method.descriptor().equals(NO_ARGUMENTS)
                                && (!Serializable.class.isAssignableFrom(owner)
                                        || Externalizable.class.isAssignableFrom(owner));
            default -> false;
        };
    }

    private static String canonical(Class<?> type) {
        Class<?>[] components = Arrays.stream(type.getRecordComponents())
                .map(RecordComponent::getType)
                .toArray(Class<?>[]::new);
        return MethodType.methodType(void.class, components).toMethodDescriptorString();
    }

    /** Whether a parent, or an interface of the class, has the method too, so that it is called by who knows only that. */
    private boolean isDeclaredByOthers(Class<?> owner, ClassFile.Method method) {
        if (method.is(ClassFile.STATIC_FLAG)
                || method.is(ClassFile.PRIVATE_FLAG)
                || method.name().startsWith("<")
                || method.name().equals("writeExternal")) {
            return false;
        }
        String signature = method.signature();
        return family.stream()
                .anyMatch(each -> !owner.isAssignableFrom(each)
                        && declared.computeIfAbsent(each, this::signatures).contains(signature));
    }

    private Set<String> signatures(Class<?> each) {
        Set<String> all = new HashSet<>();
        ClassFile file = JdkClasses.isJdk(each) ? null : file(each);
        if (file != null) {
            file.methods().stream()
                    .filter(method -> !method.is(ClassFile.STATIC_FLAG) && !method.is(ClassFile.PRIVATE_FLAG))
                    .forEach(method -> all.add(method.signature()));
        } else {
            Arrays.stream(each.getDeclaredMethods())
                    .filter(method ->
                            !Modifier.isStatic(method.getModifiers()) && !Modifier.isPrivate(method.getModifiers()))
                    .forEach(method ->
                            all.add(ClassFile.Method.signature(method.getName(), method.getParameterCount())));
        }
        return all;
    }

    private @Nullable ClassFile file(Class<?> each) {
        return files.computeIfAbsent(each, unknown -> Optional.ofNullable(ClassFile.of(each)))
                .orElse(null);
    }

    private void open(Class<?> owner, ClassFile.Method method, @Nullable String organization) {
        if (seen.add(owner.getName() + '.' + method.name() + method.descriptor() + organization)) {
            open.add(new Step(owner, method, organization));
        }
    }

    private ClassFile.@Nullable Body body(Step step) {
        ClassFile file = file(step.owner());
        return file == null ? null : file.body(step.method());
    }

    private boolean isComputing(Step step) {
        ClassFile.Body body = body(step);
        if (body == null || changesWhatOthersSee(step, body)) {
            return false;
        }
        for (ClassFile.Call call : body.calls()) {
            if (!isComputing(call, step)) {
                return false;
            }
        }
        return true;
    }

    /** A class may set its own static fields when it is initialized; else there are none to change. */
    private static boolean changesWhatOthersSee(Step step, ClassFile.Body body) {
        if (step.method().name().equals(INITIALIZER)) {
            String itself = step.owner().getName().replace('.', '/');
            return !body.writesStatics().stream().allMatch(itself::equals);
        }
        return !body.writesStatics().isEmpty()
                || body.statics().stream().anyMatch(field -> field.startsWith("Ljava/lang/StringBu"))
                || (body.storesIntoArrays() && body.statics().stream().anyMatch(field -> field.startsWith("[")))
                || (body.statics().stream().anyMatch(MUTABLE_UTILITY.asMatchPredicate())
                        && body.calls().stream()
                                .anyMatch(call -> call.owner().startsWith("java/util/")
                                        && CHANGING.stream().anyMatch(call.name()::startsWith)));
    }

    private boolean isComputing(ClassFile.Call call, Step from) {
        String name = call.owner();
        if (name.startsWith("[") || HELPERS.stream().anyMatch(name::startsWith)) {
            return true;
        }
        if (LOGGING.matcher(name).matches() && CHANGING.stream().noneMatch(call.name()::startsWith)) {
            return true;
        }
        Class<?> owner = load(name, from.owner());
        if (!call.exact() && isOfEveryObject(owner, call)) {
            return true; // of whatever class the object is, this was followed for it
        }
        if (JdkClasses.isJdk(owner)) {
            return JdkCalls.isDataHandling(owner, call);
        }
        if (from.organization() != null && !from.organization().equals(organization(name))) {
            return true;
        }
        // Code that calls its own class by its name: on this object, or on one of which the same was found.
        boolean itself = !call.exact() && owner.equals(from.owner()) && owner.isAssignableFrom(type);
        return follow(itself ? type : owner, call, from.organization());
    }

    private static boolean isOfEveryObject(Class<?> owner, ClassFile.Call call) {
        String signature = call.signature();
        return OF_EVERY_OBJECT.contains(signature)
                || (signature.equals("compareTo/1") && Comparable.class.isAssignableFrom(owner));
    }

    /**
     * Finds the code that a call runs, and notes it. Subclasses may have another, which is followed when they are judged.
     * What a type of the JDK declares is judged by that. Where there is no code at all, the object may be anything that was
     * made to be called, and must be given nothing.
     */
    private boolean follow(Class<?> start, ClassFile.Call call, @Nullable String organization) {
        Set<Class<?>> all = family(start);
        for (Class<?> each : all) {
            ClassFile file = JdkClasses.isJdk(each) ? null : file(each);
            ClassFile.Method method = file == null ? null : file.method(call.name(), call.descriptor());
            if (method != null) {
                open(each, method, organization);
                return true;
            }
        }
        for (Class<?> each : all) {
            if (JdkClasses.isJdk(each)
                    && declared.computeIfAbsent(each, this::signatures).contains(call.signature())) {
                return JdkCalls.isDataHandling(
                        each,
                        new ClassFile.Call(
                                call.exact(), each.getName().replace('.', '/'), call.name(), call.descriptor()));
            }
        }
        return !call.exact() && call.signature().endsWith("/0");
    }

    private static Class<?> load(String internalName, Class<?> from) {
        try {
            return Class.forName(internalName.replace('/', '.'), false, from.getClassLoader());
        } catch (ClassNotFoundException e) {
            throw new TypeNotPresentException(internalName, e);
        }
    }
}
