package io.concordcache.hibernate.compat.connection;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.FieldRefEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.reflect.Field;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the application's listeners in datasource-proxy, P6Spy and FlexyPool whose bytecode may switch a connection. Those that only log are left out. */
final class WrapperListeners {
    /** A dot also matches the slash of an internal name. */
    private static final String PACKAGES =
            "net.ttddyy.|com.p6spy.|com.github.gavlyukovskiy.|com.vladmihalcea.flexypool.";

    private static final Pattern LIBRARY = Pattern.compile(PACKAGES);
    private static final Pattern SWITCH = Pattern.compile("setSchema|setCatalog|unwrap|addBatch|(?:execute|prepare).*");

    /** Matches the descriptor of a method that is given a connection, or an object that leads to one. */
    private static final Pattern HANDOVER =
            Pattern.compile("\\([^)]*L(?:java/sql/(?:Connection|\\w*Statement);|" + PACKAGES + ")");

    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Set<String> switching = new TreeSet<>();

    private WrapperListeners() {}

    /** Returns the names of the listeners' classes. Reads class files if there are listeners. */
    static Stream<String> classesOf(Object wrapper) {
        WrapperListeners search = new WrapperListeners();
        search.visit(wrapper);
        return search.switching.stream();
    }

    private void visit(@Nullable Object object) {
        if (object instanceof Collection<?> all && seen.add(all)) {
            visit(all.toArray());
        } else if (object instanceof Object[] all && seen.add(all)) {
            Stream.of(all).forEach(this::visit);
        } else if (object != null && extendsLibrary(object.getClass()) && seen.add(object)) {
            for (Class<?> type = object.getClass();
                    type != null && type.getClassLoader() != null;
                    type = type.getSuperclass()) {
                visitAs(type, object);
            }
        }
    }

    private void visitAs(Class<?> type, Object object) {
        // The code of a lambda or a generated subclass is in the class from which it has its name.
        String name = type.getName().replaceFirst("\\$\\$.*", "");
        try {
            if (!isOfLibrary(name) && maySwitch(type, name.replace('.', '/'))) {
                switching.add(name);
            }
            for (Field field : type.getDeclaredFields()) {
                if (!field.getType().isPrimitive() && field.trySetAccessible()) {
                    Object value = field.get(object);
                    // The application's collections may be large, or load their elements.
                    if (isOfLibrary(name) || !(value instanceof Collection || value instanceof Object[])) {
                        visit(value);
                    }
                }
            }
        } catch (IOException | IllegalAccessException | RuntimeException | LinkageError _) {
            if (!isOfLibrary(name)) {
                switching.add(name);
            }
        }
    }

    private static boolean extendsLibrary(@Nullable Class<?> type) {
        return type != null
                && (isOfLibrary(type.getName())
                        || extendsLibrary(type.getSuperclass())
                        || Stream.of(type.getInterfaces()).anyMatch(WrapperListeners::extendsLibrary));
    }

    private static boolean isOfLibrary(String name) {
        return LIBRARY.matcher(name).lookingAt();
    }

    private static boolean maySwitch(Class<?> type, String internalName) throws IOException {
        try (InputStream in = type.getResourceAsStream("/" + internalName + ".class")) {
            if (in == null) {
                return true;
            }
            for (PoolEntry entry : ClassFile.of().parse(in.readAllBytes()).constantPool()) {
                if (entry instanceof MemberRefEntry method
                        && !(method instanceof FieldRefEntry)
                        && maySwitch(method, internalName)) {
                    return true;
                }
            }
            return false;
        }
    }

    private static boolean maySwitch(MemberRefEntry method, String caller) {
        String owner = method.owner().asInternalName();
        if (owner.startsWith("java/sql/")) {
            return SWITCH.matcher(method.name().stringValue()).matches();
        }
        return !owner.equals(caller)
                && !isOfLibrary(owner)
                && (owner.matches("java/util/function/\\w*Consumer")
                        || HANDOVER.matcher(method.type().stringValue()).lookingAt());
    }
}
