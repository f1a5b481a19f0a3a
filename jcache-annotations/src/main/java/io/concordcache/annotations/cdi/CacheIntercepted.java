package io.concordcache.annotations.cdi;

import jakarta.enterprise.util.AnnotationLiteral;
import jakarta.interceptor.InterceptorBinding;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * The interceptor binding of {@link CacheInterceptor}. The extensions add it to every method that a
 * {@code javax.cache.annotation} annotation applies to, since those annotations are not Jakarta interceptor bindings.
 * Not for use by applications.
 */
@InterceptorBinding
@Target({ElementType.METHOD, ElementType.TYPE})
@Retention(RetentionPolicy.RUNTIME)
public @interface CacheIntercepted {
    /** The annotation literal. */
    final class Literal extends AnnotationLiteral<CacheIntercepted> implements CacheIntercepted {
        private static final long serialVersionUID = 1;

        static final Literal INSTANCE = new Literal();

        private Literal() {}
    }
}
