package io.concordcache.jcache;

import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Keeps objects in memory for as long as a class loader, and no longer, whether they know the loader or not. A map with weak
 * keys does not: its values would keep the keys.
 */
final class ClassLoaderAnchor {
    /** Lie at a class of the loader, which they may know, so that nobody else has to hold them. */
    private static final ClassValue<List<Object>> KEPT = new ClassValue<>() {
        @Override
        protected List<Object> computeValue(Class<?> type) {
            return new CopyOnWriteArrayList<>();
        }
    };

    private ClassLoaderAnchor() {}

    static void keep(ClassLoader loader, Object what) {
        KEPT.get(classOf(loader)).add(what);
    }

    /** A class that this loader has defined itself; the JDK remembers it for the loader. */
    private static Class<?> classOf(ClassLoader loader) {
        return Proxy.newProxyInstance(loader, new Class<?>[] {Runnable.class}, (proxy, method, arguments) -> null)
                .getClass();
    }

    /** Whether a loader lives at least as long as this library, as those do that loaded it. */
    static boolean isAsLongAsOurs(ClassLoader loader) {
        for (ClassLoader each = ClassLoaderAnchor.class.getClassLoader(); each != null; each = each.getParent()) {
            if (each == loader) {
                return true;
            }
        }
        return false;
    }
}
