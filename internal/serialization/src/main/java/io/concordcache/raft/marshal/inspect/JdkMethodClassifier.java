package io.concordcache.raft.marshal.inspect;

import java.util.List;
import java.util.Set;

/**
 * Classifies JDK methods into those that only process data and those that can run arbitrary code: reflection, class
 * loading and generation, starting processes, and directory lookups.
 */
final class JdkMethodClassifier {
    private static final List<String> DATA_PACKAGES = List.of(
            "java/math/",
            "java/text/",
            "java/time/",
            "java/util/concurrent/atomic/",
            "java/util/function/",
            "java/util/regex/",
            "java/util/stream/");

    private static final Set<String> DATA = Set.of(
            "java/io/DataInput",
            "java/io/ObjectInput",
            "java/io/ObjectInputStream$GetField",
            "java/lang/AbstractStringBuilder",
            "java/lang/AutoCloseable",
            "java/lang/Math",
            "java/lang/Record",
            "java/lang/StrictMath",
            "java/lang/StringBuffer",
            "java/lang/StringBuilder",
            "java/lang/invoke/LambdaMetafactory",
            "java/lang/invoke/StringConcatFactory",
            "java/lang/reflect/Array",
            "java/lang/runtime/ObjectMethods",
            "java/lang/runtime/SwitchBootstraps",
            "java/nio/charset/Charset",
            "java/nio/charset/StandardCharsets",
            "java/sql/Date",
            "java/sql/Time",
            "java/sql/Timestamp",
            "java/util/AbstractCollection",
            "java/util/AbstractList",
            "java/util/AbstractMap",
            "java/util/AbstractQueue",
            "java/util/AbstractSequentialList",
            "java/util/AbstractSet",
            "java/util/Arrays",
            "java/util/Base64",
            "java/util/Base64$Decoder",
            "java/util/Base64$Encoder",
            "java/util/Collections",
            "java/util/Iterator",
            "java/util/ListIterator",
            "java/util/Objects",
            "java/util/Optional",
            "java/util/OptionalDouble",
            "java/util/OptionalInt",
            "java/util/OptionalLong",
            "java/util/PrimitiveIterator",
            "java/util/PrimitiveIterator$OfInt",
            "java/util/Spliterator",
            "java/util/Spliterators",
            "java/util/StringJoiner");

    private static final Set<String> SAFE_CLASS_METHODS = Set.of(
            "cast",
            "desiredAssertionStatus",
            "equals",
            "getComponentType",
            "getEnumConstants",
            "getName",
            "getSimpleName",
            "getSuperclass",
            "getTypeName",
            "hashCode",
            "isArray",
            "isAssignableFrom",
            "isEnum",
            "isInstance",
            "isInterface",
            "isPrimitive",
            "toString");

    private static final Set<String> SAFE_OBJECT_METHODS =
            Set.of("<init>", "clone", "equals", "finalize", "getClass", "hashCode", "toString");

    private static final Set<String> SAFE_SYSTEM_METHODS =
            Set.of("arraycopy", "currentTimeMillis", "getLogger", "identityHashCode", "lineSeparator", "nanoTime");

    private static final List<String> CONTROL_PACKAGES = List.of(
            "com/sun/",
            "java/beans/",
            "java/lang/invoke/",
            "java/lang/reflect/",
            "java/rmi/",
            "javax/management/",
            "javax/naming/",
            "javax/script/",
            "javax/sql/",
            "javax/xml/transform/",
            "jdk/",
            "sun/");

    private static final Set<String> CONTROL = Set.of(
            "java/lang/ClassLoader",
            "java/lang/Module",
            "java/lang/ModuleLayer",
            "java/lang/Process",
            "java/lang/ProcessBuilder",
            "java/lang/Runtime",
            "java/net/URLClassLoader",
            "java/security/SecureClassLoader",
            "java/sql/DriverManager",
            "java/util/ServiceLoader");

    /** Returns whether a JDK method only computes, possibly by calling methods of its arguments. */
    static boolean isDataHandling(Class<?> owner, ClassFile.Call call) {
        String name = call.owner();
        return switch (name) {
            case "java/lang/Class" -> SAFE_CLASS_METHODS.contains(call.name());
            case "java/net/URI" -> !call.name().equals("toURL");
            case "java/lang/Object" -> SAFE_OBJECT_METHODS.contains(call.name());
            case "java/lang/System" -> SAFE_SYSTEM_METHODS.contains(call.name());
            // The idiom by which a class obtains its own name for a logger.
            case "java/lang/invoke/MethodHandles" -> call.name().equals("lookup");
            case "java/lang/invoke/MethodHandles$Lookup" -> call.name().equals("lookupClass");
            case "java/io/ObjectInputStream" ->
                call.name().startsWith("read") || call.name().equals("defaultReadObject");
            default ->
                DATA.contains(name)
                        || DATA_PACKAGES.stream().anyMatch(name::startsWith)
                        || (isValue(name) && JdkClassAllowList.isHarmless(owner));
        };
    }

    /** Data classes in these packages only compute; those elsewhere, such as files and addresses, also perform I/O. */
    private static boolean isValue(String owner) {
        return owner.startsWith("java/lang/")
                || owner.startsWith("java/util/")
                || (owner.startsWith("java/io/") && (owner.endsWith("Exception") || owner.endsWith("Error")));
    }

    /** Returns whether the method can run code that the data selects. */
    static boolean canRunArbitraryCode(ClassFile.Call call) {
        String owner = call.owner();
        if (DATA.contains(owner)) {
            return false;
        }
        return switch (owner) {
            case "java/lang/Class" -> !SAFE_CLASS_METHODS.contains(call.name());
            case "java/lang/System" -> call.name().startsWith("load");
            case "java/io/ObjectInputStream" -> call.name().equals("<init>");
            default -> CONTROL.contains(owner) || CONTROL_PACKAGES.stream().anyMatch(owner::startsWith);
        };
    }

    private JdkMethodClassifier() {}
}
