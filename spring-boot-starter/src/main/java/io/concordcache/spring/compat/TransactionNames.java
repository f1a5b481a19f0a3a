package io.concordcache.spring.compat;

import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/** Spring names a transaction after the class and method that began it. Nothing else connects the two. */
public final class TransactionNames {
    private TransactionNames() {}

    /** Returns whether this is the name of the method's own transactions. Overloads share it. */
    public static boolean isOf(Method method, Class<?> targetClass, @Nullable String name) {
        return ClassUtils.getQualifiedMethodName(method, targetClass).equals(name);
    }
}
