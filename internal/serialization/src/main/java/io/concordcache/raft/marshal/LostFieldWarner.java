package io.concordcache.raft.marshal;

import io.concordcache.raft.marshal.inspect.JdkClassAllowList;
import java.io.Externalizable;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns about fields that Java serialization silently omits: those of a superclass that is not {@link Serializable}.
 * Ignores final fields, which the constructor usually initializes (loggers, locks), and classes with their own
 * {@code writeObject}.
 */
final class LostFieldWarner {
    private static final Logger LOG = LoggerFactory.getLogger(LostFieldWarner.class);

    private static final ClassValue<String> WARNINGS = new ClassValue<>() {
        @Override
        protected String computeValue(Class<?> type) {
            return findWarning(type);
        }
    };

    private static final ClassValue<AtomicBoolean> WARNED = new ClassValue<>() {
        @Override
        protected AtomicBoolean computeValue(Class<?> type) {
            return new AtomicBoolean();
        }
    };

    private LostFieldWarner() {}

    /** Logs one warning per class whose instances lose fields. JSR-107 requires them to be stored anyway. */
    static void warnOnce(Class<?> type) {
        warnOnce(type, warningFor(type));
    }

    static void warnOnce(Class<?> type, String warning) {
        if (!warning.isEmpty() && !WARNED.get(type).getAndSet(true)) {
            LOG.warn(warning);
        }
    }

    static String describe(Class<?> type, Field field) {
        return "objects of class " + type.getName() + " are read from a cache without their field " + field.getName()
                + ", because their superclass " + field.getDeclaringClass().getName()
                + " does not implement java.io.Serializable; implement it, or make the field transient";
    }

    /** Returns an empty string if the class loses no field. */
    static String warningFor(Class<?> type) {
        return WARNINGS.get(type);
    }

    private static String findWarning(Class<?> type) {
        if (type.isArray()
                || !Serializable.class.isAssignableFrom(type)
                || Externalizable.class.isAssignableFrom(type)
                || LibraryClassAllowList.contains(type)) {
            return "";
        }
        Class<?> parent = type;
        while (parent != null && Serializable.class.isAssignableFrom(parent)) {
            if (JdkClassAllowList.isJdk(parent) || writesItself(parent)) {
                return "";
            }
            parent = parent.getSuperclass();
        }
        for (Class<?> each = parent; each != null && !JdkClassAllowList.isJdk(each); each = each.getSuperclass()) {
            for (Field field : each.getDeclaredFields()) {
                if ((field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT | Modifier.FINAL)) == 0) {
                    return describe(type, field);
                }
            }
        }
        return "";
    }

    private static boolean writesItself(Class<?> type) {
        try {
            return Modifier.isPrivate(type.getDeclaredMethod("writeObject", ObjectOutputStream.class)
                    .getModifiers());
        } catch (NoSuchMethodException e) {
            return false;
        }
    }
}
