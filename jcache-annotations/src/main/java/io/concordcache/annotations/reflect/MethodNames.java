package io.concordcache.annotations.reflect;

import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.stream.Collectors;

/** Formats method names for messages and default cache names. */
public final class MethodNames {
    private MethodNames() {}

    /** Returns the name that JSR-107 specifies: {@code package.Class.method(package.Type,package.Type)}. */
    public static String of(Method method) {
        return of(
                method.getDeclaringClass().getName(),
                method.getName(),
                Arrays.stream(method.getParameterTypes())
                        .map(Class::getTypeName)
                        .collect(Collectors.joining(",")));
    }

    public static String of(String owner, String name, String parameterTypes) {
        return owner + "." + name + "(" + parameterTypes + ")";
    }
}
