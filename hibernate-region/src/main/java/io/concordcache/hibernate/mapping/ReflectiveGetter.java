package io.concordcache.hibernate.mapping;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** A getter of Hibernate that cannot be linked, because its name, owner or return type differs between versions. Thread-safe. */
public final class ReflectiveGetter {
    private final ClassValue<Method> methods;

    /** Uses the first of these names that the target has. */
    public ReflectiveGetter(String... names) {
        methods = new ClassValue<>() {
            @Override
            protected Method computeValue(Class<?> type) {
                return Stream.of(names)
                        .flatMap(name -> Stream.of(type.getMethods())
                                .filter(each -> each.getName().equals(name)))
                        .filter(each -> each.getParameterCount() == 0 && each.trySetAccessible())
                        .findFirst()
                        .orElseThrow(() -> new IllegalStateException("this version of Hibernate is not supported: "
                                + type + " has none of the methods " + List.of(names)));
            }
        };
    }

    /** Calls the getter, which must not return null. */
    public Object get(Object target) {
        Method method = methods.get(target.getClass());
        try {
            return Objects.requireNonNull(method.invoke(target));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot call " + method, e);
        }
    }
}
