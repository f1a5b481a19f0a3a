package io.concordcache.annotations.reflect;

import java.lang.annotation.Annotation;
import org.jspecify.annotations.Nullable;

/** Looks up class-level cache annotations, which are not {@code @Inherited} but apply to subclasses and proxies too. */
public final class ClassAnnotations {
    private ClassAnnotations() {}

    /** Returns the annotation from the class or its nearest annotated superclass, or null if there is none. */
    public static <T extends Annotation> @Nullable T find(Class<?> type, Class<T> annotation) {
        for (Class<?> each = type; each != null; each = each.getSuperclass()) {
            T found = each.getAnnotation(annotation);
            if (found != null) {
                return found;
            }
        }
        return null;
    }
}
