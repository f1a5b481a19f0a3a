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
 * Analyzes a class's bytecode to find out which code runs when an instance is deserialized.
 *
 * <p>Deserialization calls hooks such as {@code readObject} and {@code readResolve}, superclass and record
 * constructors, and class initializers. Deserialized collections call methods of their elements: {@code hashCode},
 * {@code equals}, {@code compareTo}, {@code toString} for messages, and the methods of interfaces they know. A gadget
 * chain of such calls that ends in reflection, a script or a process lets untrusted bytes take over the JVM. The
 * analysis therefore follows, transitively, every method that a superclass or interface declares, since those can be
 * called without knowing the class.
 *
 * <p>A class is <em>plain</em> if that code only computes, using JDK methods that {@link JdkMethodClassifier} lists, its own
 * methods, and methods of other objects whose code is available. Those objects belong to allowed classes, so their
 * overrides have passed the same check.
 *
 * <p>Class initializers and no-argument constructors receive no data from the stream, and applications implement
 * {@code toString} with libraries too complex to analyze. From these methods, calls are followed only within the
 * class's own organization (the first two segments of its package name); calls to other libraries, such as a JSON
 * mapper or a logger, are trusted.
 */
public final class DeserializationAnalyzer {
    /** More than a data class needs; a class that reaches more methods is not plain. */
    private static final int MAX_METHODS = 500;

    private static final Set<String> OBJECT_METHODS = Set.of("equals/1", "hashCode/0", "toString/0");

    /** Superclasses that are not data themselves, but add no state and no code that deserialization runs. */
    private static final Set<String> STATELESS_SUPERCLASSES = Set.of(
            "java.lang.Record",
            "java.util.AbstractCollection",
            "java.util.AbstractList",
            "java.util.AbstractMap",
            "java.util.AbstractQueue",
            "java.util.AbstractSequentialList",
            "java.util.AbstractSet");

    /**
     * Helpers for {@code equals}, {@code hashCode}, {@code toString} and validation. Some use reflection, but only to
     * read properties.
     */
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

    /** Matches the descriptors of mutable {@code java.util} classes. */
    private static final Pattern MUTABLE_UTILITY =
            Pattern.compile("Ljava/util/(?!Comparator;|Currency;|Locale;|UUID;|function/|logging/|regex/Pattern;).*");

    private static final List<String> MUTATOR_PREFIXES = List.of(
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

    private static final ClassValue<Boolean> CAN_RUN_ARBITRARY_CODE = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return new DeserializationAnalyzer(type).hasUnsafeCall();
        }
    };

    /**
     * A method to analyze, with its declaring class.
     *
     * @param organization calls outside this organization are not followed; null to follow all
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
        this.family = hierarchyOf(type);
    }

    /**
     * Returns whether deserializing an instance, alone or in a collection, only computes. False if the bytecode is
     * unavailable. Thread-safe; cached per class.
     *
     * @param type a non-JDK, non-array class
     */
    public static boolean isPlain(Class<?> type) {
        return PLAIN.get(type);
    }

    /**
     * Returns whether a method that can be called without knowing the class directly uses reflection or similar
     * features; its callees are not analyzed. True if the bytecode is unavailable. Thread-safe; cached per class.
     *
     * @param type a non-JDK, non-array class
     */
    public static boolean canRunArbitraryCode(Class<?> type) {
        return CAN_RUN_ARBITRARY_CODE.get(type);
    }

    /**
     * Returns the serializable non-JDK classes whose constructors or static methods the named no-argument method calls.
     */
    static Class<?>[] classesCreatedBy(Class<?> type, String method) {
        Set<Class<?>> made = new LinkedHashSet<>();
        ClassFile file = ClassFile.of(type);
        if (file != null) {
            for (ClassFile.Method each : file.methods()) {
                ClassFile.Body body = each.signature().equals(method + "/0") ? file.body(each) : null;
                if (body != null) {
                    body.calls().stream()
                            .filter(call -> call.exact() && !call.owner().startsWith("["))
                            .map(call -> load(call.owner(), type))
                            .filter(owner ->
                                    !JdkClassAllowList.isJdk(owner) && Serializable.class.isAssignableFrom(owner))
                            .forEach(made::add);
                }
            }
        }
        return made.toArray(new Class<?>[0]);
    }

    /** Returns the class with all its superclasses and interfaces. */
    private static Set<Class<?>> hierarchyOf(Class<?> type) {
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
            if (type.isEnum() && !hasInterfaceMethodWithArguments()) {
                return true; // the only instances are the enum's own constants
            }
            if (type.isEnum() && !Modifier.isFinal(type.getModifiers())) {
                return false; // the constants have bodies, whose classes are not analyzed
            }
            if (isFunction() || !isParentHarmless() || !queueEntryPoints()) {
                return false;
            }
            while (!open.isEmpty()) {
                if (seen.size() > MAX_METHODS || !isComputing(open.remove())) {
                    return false;
                }
            }
            return true;
        } catch (LinkageError | RuntimeException e) {
            return false; // a referenced class is missing, or the class file is corrupt
        }
    }

    /**
     * Returns whether the class maps arbitrary objects to objects, like {@code Function}. That makes it a possible
     * gadget even if it is harmless alone. Maps and collections are exempt, although they have such methods too.
     */
    private boolean isFunction() {
        return !Map.class.isAssignableFrom(type)
                && !Collection.class.isAssignableFrom(type)
                && family.stream()
                        .filter(each -> each.isInterface()
                                && (!JdkClassAllowList.isJdk(each)
                                        || each.getPackageName().equals("java.util.function")))
                        .flatMap(each -> Arrays.stream(each.getDeclaredMethods()))
                        .anyMatch(method -> Modifier.isAbstract(method.getModifiers())
                                && method.getReturnType() == Object.class
                                && method.getParameterCount() > 0
                                && Arrays.stream(method.getParameterTypes()).allMatch(Object.class::equals));
    }

    /** Returns whether the class implements an interface method that takes arguments. */
    private boolean hasInterfaceMethodWithArguments() {
        return family.stream()
                .filter(each -> each.isInterface() && !each.isAssignableFrom(Enum.class))
                .flatMap(each -> signatures(each).stream())
                .anyMatch(signature -> !signature.endsWith("/0"));
    }

    private boolean hasUnsafeCall() {
        try {
            if (!queueEntryPoints()) {
                return true;
            }
            for (Step step : open) {
                ClassFile.Body body = body(step);
                if (body == null || body.calls().stream().anyMatch(JdkMethodClassifier::canRunArbitraryCode)) {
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
        while (!JdkClassAllowList.isJdk(parent)) {
            parent = parent.getSuperclass();
        }
        return STATELESS_SUPERCLASSES.contains(parent.getName()) || JdkClassAllowList.isHarmless(parent);
    }

    /** Queues the entry points of deserialization. Returns false if a class file is unavailable. */
    private boolean queueEntryPoints() {
        for (Class<?> each : family) {
            if (JdkClassAllowList.isJdk(each)) {
                continue;
            }
            ClassFile file = file(each);
            if (file == null) {
                return false;
            }
            for (ClassFile.Method method : file.methods()) {
                if (method.code() != null && (isRunByReader(each, method) || isDeclaredBySupertype(each, method))) {
                    enqueue(each, method, trustsLibraries(method) ? organization(each.getName()) : null);
                }
            }
        }
        return true;
    }

    private static boolean trustsLibraries(ClassFile.Method method) {
        return (method.name().startsWith("<") && method.descriptor().equals(NO_ARGUMENTS))
                || method.signature().equals("toString/0");
    }

    /** Returns {@code com.acme} for {@code com.acme.shop.Order}. */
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

    /**
     * Returns whether a superclass or interface also declares the method, so that it can be called without knowing the
     * class.
     */
    private boolean isDeclaredBySupertype(Class<?> owner, ClassFile.Method method) {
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
        ClassFile file = JdkClassAllowList.isJdk(each) ? null : file(each);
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

    private void enqueue(Class<?> owner, ClassFile.Method method, @Nullable String organization) {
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
        if (body == null || modifiesStaticState(step, body)) {
            return false;
        }
        for (ClassFile.Call call : body.calls()) {
            if (!isComputing(call, step)) {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns whether the method modifies static state. Only a class initializer may, and only its own class's fields.
     */
    private static boolean modifiesStaticState(Step step, ClassFile.Body body) {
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
                                        && MUTATOR_PREFIXES.stream().anyMatch(call.name()::startsWith)));
    }

    private boolean isComputing(ClassFile.Call call, Step from) {
        String name = call.owner();
        if (name.startsWith("[") || HELPERS.stream().anyMatch(name::startsWith)) {
            return true;
        }
        if (LOGGING.matcher(name).matches() && MUTATOR_PREFIXES.stream().noneMatch(call.name()::startsWith)) {
            return true;
        }
        Class<?> owner = load(name, from.owner());
        if (!call.exact() && isUniversalMethod(owner, call)) {
            return true; // this method is analyzed for the receiver's own class
        }
        if (JdkClassAllowList.isJdk(owner)) {
            return JdkMethodClassifier.isDataHandling(owner, call);
        }
        if (from.organization() != null && !from.organization().equals(organization(name))) {
            return true;
        }
        // A virtual call on the method's own class: the receiver is this object, or one that passed the same check.
        boolean itself = !call.exact() && owner.equals(from.owner()) && owner.isAssignableFrom(type);
        return follow(itself ? type : owner, call, from.organization());
    }

    private static boolean isUniversalMethod(Class<?> owner, ClassFile.Call call) {
        String signature = call.signature();
        return OBJECT_METHODS.contains(signature)
                || (signature.equals("compareTo/1") && Comparable.class.isAssignableFrom(owner));
    }

    /**
     * Finds the target of a call and queues it. Overrides are followed when their subclasses are analyzed. A method
     * that a JDK type declares is checked as a JDK call. If there is no implementation, the receiver could be any
     * callback, so the call must have no arguments.
     */
    private boolean follow(Class<?> start, ClassFile.Call call, @Nullable String organization) {
        Set<Class<?>> all = hierarchyOf(start);
        for (Class<?> each : all) {
            ClassFile file = JdkClassAllowList.isJdk(each) ? null : file(each);
            ClassFile.Method method = file == null ? null : file.method(call.name(), call.descriptor());
            if (method != null) {
                enqueue(each, method, organization);
                return true;
            }
        }
        for (Class<?> each : all) {
            if (JdkClassAllowList.isJdk(each)
                    && declared.computeIfAbsent(each, this::signatures).contains(call.signature())) {
                return JdkMethodClassifier.isDataHandling(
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
