package io.concordcache.raft.marshal;

import io.concordcache.raft.log.Log;
import io.concordcache.raft.marshal.inspect.JdkClassAllowList;
import java.io.Externalizable;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import org.slf4j.Logger;

/**
 * Warns about fields that Java serialization silently omits: those of a superclass that is not {@link Serializable}.
 * Ignores final fields, which the constructor usually initializes (loggers, locks), and classes with their own
 * {@code writeObject}.
 */
final class LostFieldWarner {
    private static final Logger LOG = Log.of(LostFieldWarner.class);

    private static final ClassValue<Boolean> WARNED = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            String lost = warningFor(type);
            if (!lost.isEmpty()) {
                LOG.warn(lost);
            }
            return true;
        }
    };

    private LostFieldWarner() {}

    /** Logs one warning per class whose instances lose fields. JSR-107 requires them to be stored anyway. */
    static void warnOnce(Class<?> type) {
        var unused = WARNED.get(type);
    }

    private static String warningFor(Class<?> type) {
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
                    return "objects of class " + type.getName() + " are read from a cache without their field "
                            + field.getName() + ", because their superclass " + each.getName()
                            + " does not implement java.io.Serializable; implement it, or make the field transient";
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
