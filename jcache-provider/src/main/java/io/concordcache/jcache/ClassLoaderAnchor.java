package io.concordcache.jcache;

import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Keeps objects reachable for exactly as long as a class loader, even if they reference that loader. A map with weak
 * keys cannot do this: its values would keep the keys reachable.
 */
final class ClassLoaderAnchor {
    /** Attached to a class of the loader, so the objects need no other strong reference. */
    private static final ClassValue<List<Object>> KEPT = new ClassValue<>() {
        @Override
        protected List<Object> computeValue(Class<?> type) {
            return new CopyOnWriteArrayList<>();
        }
    };

    private ClassLoaderAnchor() {}

    static void keep(ClassLoader loader, Object what) {
        KEPT.get(proxyClassOf(loader)).add(what);
    }

    /** Returns a proxy class defined by this loader; the JDK caches it per loader. */
    private static Class<?> proxyClassOf(ClassLoader loader) {
        return Proxy.newProxyInstance(loader, new Class<?>[] {Runnable.class}, (proxy, method, arguments) -> null)
                .getClass();
    }

    /** Returns whether a loader is this library's loader or one of its ancestors, and so lives at least as long. */
    @SuppressWarnings("ReferenceEquality") // identity is meant
    static boolean outlivesThisLibrary(ClassLoader loader) {
        for (ClassLoader each = ClassLoaderAnchor.class.getClassLoader(); each != null; each = each.getParent()) {
            if (each == loader) {
                return true;
            }
        }
        return false;
    }
}
