package io.concordcache.raft.marshal;

import io.concordcache.raft.log.Log;
import io.concordcache.raft.marshal.inspect.JdkClasses;
import java.io.Externalizable;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import org.slf4j.Logger;

/**
 * What Java serialization leaves out without a word: the fields of a superclass that is not {@link Serializable}. Not those
 * that are final, which are made by its constructor as a rule (loggers, locks), and not where a class writes for itself.
 */
final class LostFields {
    private static final Logger LOG = Log.of(LostFields.class);

    private static final ClassValue<Boolean> WARNED = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            String lost = lost(type);
            if (!lost.isEmpty()) {
                LOG.warn(lost);
            }
            return true;
        }
    };

    private LostFields() {}

    /** Warns, once for each class, if objects of it are read without some of their fields. JSR-107 has them stored all the same. */
    static void warnOf(Class<?> type) {
        var unused = WARNED.get(type);
    }

    private static String lost(Class<?> type) {
        if (type.isArray()
                || !Serializable.class.isAssignableFrom(type)
                || Externalizable.class.isAssignableFrom(type)
                || LibraryClasses.contains(type)) {
            return "";
        }
        Class<?> parent = type;
        while (parent != null && Serializable.class.isAssignableFrom(parent)) {
            if (JdkClasses.isJdk(parent) || writesItself(parent)) {
                return "";
            }
            parent = parent.getSuperclass();
        }
        for (Class<?> each = parent; each != null && !JdkClasses.isJdk(each); each = each.getSuperclass()) {
            for (Field field : each.getDeclaredFields()) {
                if ((field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT | Modifier.FINAL)) == 0) {
                    return "objects of class " + type.getName() + " come out of a cache without their field "
                            + field.getName() + ", for their superclass " + each.getName()
                            + " does not implement java.io.Serializable; let it, or make the field transient";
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
