package io.concordcache.raft.marshal;

import static java.util.Objects.requireNonNull;

import java.lang.reflect.InvocationTargetException;
import org.jspecify.annotations.Nullable;

/**
 * Supports Spring Data's {@code Pageable.unpaged()}, which every {@code new PageImpl<>(list)} contains but which is not
 * serializable. Uses reflection, since Spring is optional.
 */
final class UnpagedSupport {
    private static final String PACKAGE = "org.springframework.data.domain.";

    static boolean isUnpaged(Object object) {
        return object.getClass().getName().equals(PACKAGE + "Unpaged");
    }

    /** Returns the {@code Sort} of an unpaged instance. */
    static Object sortOf(Object unpaged) {
        ClassLoader loader = unpaged.getClass().getClassLoader();
        try {
            return requireNonNull(type("Pageable", loader).getMethod("getSort").invoke(unpaged));
        } catch (ReflectiveOperationException e) {
            throw new MarshalException("a page cannot be written: " + e, e);
        }
    }

    /** Returns an unpaged instance with this sort, using the sort's class loader. */
    static Object unpaged(Object sort) {
        ClassLoader loader = sort.getClass().getClassLoader();
        try {
            return requireNonNull(type("Pageable", loader)
                    .getMethod("unpaged", type("Sort", loader))
                    .invoke(null, sort));
        } catch (InvocationTargetException | IllegalArgumentException e) {
            throw new MarshalException("the bytes are corrupt: a page without a sort", e);
        } catch (ReflectiveOperationException e) {
            throw MarshalException.ofOtherVersion("a page was stored by another version of Spring Data: " + e, e);
        }
    }

    private static Class<?> type(String name, @Nullable ClassLoader loader) throws ClassNotFoundException {
        return Class.forName(PACKAGE + name, false, loader);
    }

    private UnpagedSupport() {}
}
