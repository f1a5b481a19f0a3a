package io.concordcache.annotations.cdi;

import io.concordcache.annotations.ClassModel;
import io.concordcache.annotations.ClassModel.AnnotationModel;
import io.concordcache.annotations.ClassModel.MethodModel;
import io.concordcache.annotations.ClassModel.OnceModel;
import io.concordcache.annotations.ClassModel.ParameterModel;
import io.concordcache.annotations.ClassModel.Shape;
import io.concordcache.annotations.ClassModel.TypeModel;
import io.concordcache.annotations.ComputeOnce;
import io.concordcache.annotations.Kind;
import io.concordcache.annotations.reflect.ClassAnnotations;
import io.concordcache.annotations.reflect.MethodNames;
import jakarta.enterprise.inject.spi.Annotated;
import jakarta.enterprise.inject.spi.AnnotatedMethod;
import jakarta.enterprise.inject.spi.AnnotatedParameter;
import jakarta.enterprise.inject.spi.AnnotatedType;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import javax.cache.annotation.CacheDefaults;
import javax.cache.annotation.CacheKey;
import javax.cache.annotation.CacheKeyGenerator;
import javax.cache.annotation.CachePut;
import javax.cache.annotation.CacheRemove;
import javax.cache.annotation.CacheRemoveAll;
import javax.cache.annotation.CacheResult;
import javax.cache.annotation.CacheValue;
import org.jspecify.annotations.Nullable;

/** Builds a {@link ClassModel} from CDI Full's annotated types at run time. */
final class AnnotatedTypeReader {
    private AnnotatedTypeReader() {}

    static ClassModel of(AnnotatedType<?> type) {
        List<MethodModel> methods = new ArrayList<>();
        for (AnnotatedMethod<?> method : type.getMethods()) {
            Method java = method.getJavaMember();
            if (isDeclaredByClass(java)) {
                methods.add(method(method));
            }
        }
        CacheDefaults defaults = ClassAnnotations.find(type.getJavaClass(), CacheDefaults.class);
        return new ClassModel(
                type.getJavaClass().getTypeName(),
                annotationsOfClass(type.getJavaClass()),
                defaults != null && defaults.cacheKeyGenerator() != CacheKeyGenerator.class,
                methods);
    }

    /** Returns whether an application class declares the method. Annotations on interfaces are not inherited. */
    static boolean isDeclaredByClass(Method method) {
        Class<?> owner = method.getDeclaringClass();
        return !method.isSynthetic() && !owner.isInterface() && owner != Object.class;
    }

    /** Returns a warning for each annotation on an interface method that has no effect on the implementing class. */
    static List<String> ignoredAnnotationWarnings(Class<?> type) {
        Set<String> supertypes = new HashSet<>();
        List<String> ignored = new ArrayList<>();
        for (Class<?> each = type; each != null; each = each.getSuperclass()) {
            for (Class<?> face : each.getInterfaces()) {
                addIgnored(type, face, supertypes, ignored);
            }
        }
        return ignored;
    }

    private static void addIgnored(Class<?> type, Class<?> face, Set<String> seen, List<String> ignored) {
        if (!seen.add(face.getName())) {
            return;
        }
        for (Method method : face.getDeclaredMethods()) {
            for (Kind kind : Kind.values()) {
                if (method.isAnnotationPresent(kind.annotation()) && !isAnnotated(type, method)) {
                    ignored.add(IneffectiveAnnotations.onInterface(MethodNames.of(method), kind, type.getName()));
                }
            }
        }
        for (Class<?> parent : face.getInterfaces()) {
            addIgnored(type, parent, seen, ignored);
        }
    }

    private static boolean isAnnotated(Class<?> type, Method ofInterface) {
        try {
            Method method = type.getMethod(ofInterface.getName(), ofInterface.getParameterTypes());
            for (Kind kind : Kind.values()) {
                if ((!method.getDeclaringClass().isInterface() && method.isAnnotationPresent(kind.annotation()))
                        || ClassAnnotations.find(type, kind.annotation()) != null) {
                    return true;
                }
            }
            return false;
        } catch (NoSuchMethodException e) {
            return true; // static, or private
        }
    }

    private static MethodModel method(AnnotatedMethod<?> method) {
        Method java = method.getJavaMember();
        ComputeOnce once = method.getAnnotation(ComputeOnce.class);
        return new MethodModel(
                java.getDeclaringClass().getName(),
                java.getName(),
                Modifier.isPublic(java.getModifiers()),
                Modifier.isPrivate(java.getModifiers()),
                Modifier.isStatic(java.getModifiers()),
                Modifier.isFinal(java.getModifiers()),
                type(java.getReturnType(), java.getGenericReturnType()),
                method.getParameters().stream()
                        .map(parameter -> parameter(parameter, java))
                        .toList(),
                annotations(method),
                once == null ? null : new OnceModel(once.scope() == ComputeOnce.Scope.CLUSTER, once.deadlineMillis()));
    }

    private static ParameterModel parameter(AnnotatedParameter<?> parameter, Method method) {
        int position = parameter.getPosition();
        return new ParameterModel(
                type(method.getParameterTypes()[position], method.getGenericParameterTypes()[position]),
                parameter.isAnnotationPresent(CacheKey.class),
                parameter.isAnnotationPresent(CacheValue.class));
    }

    private static TypeModel type(Class<?> type, Type generic) {
        Shape shape;
        if (type == void.class) {
            shape = Shape.VOID;
        } else if (type.isPrimitive()) {
            shape = Shape.PRIMITIVE;
        } else if (type.isArray()) {
            shape = Shape.ARRAY;
        } else if (type.isInterface() || generic instanceof TypeVariable) {
            shape = Shape.INTERFACE;
        } else if (type.isEnum() || type.isRecord()) {
            shape = Shape.DATA;
        } else {
            shape = Shape.CLASS;
        }
        Set<String> supertypes = new HashSet<>();
        addSupertypes(type, supertypes);
        return new TypeModel(type.getTypeName(), shape, supertypes);
    }

    private static void addSupertypes(@Nullable Class<?> type, Set<String> names) {
        if (type != null && names.add(type.getName())) {
            addSupertypes(type.getSuperclass(), names);
            for (Class<?> each : type.getInterfaces()) {
                addSupertypes(each, names);
            }
        }
    }

    private static List<AnnotationModel> annotationsOfClass(Class<?> type) {
        List<AnnotationModel> annotations = new ArrayList<>();
        CacheResult result = ClassAnnotations.find(type, CacheResult.class);
        CachePut put = ClassAnnotations.find(type, CachePut.class);
        CacheRemove remove = ClassAnnotations.find(type, CacheRemove.class);
        CacheRemoveAll removeAll = ClassAnnotations.find(type, CacheRemoveAll.class);
        add(annotations, result, put, remove, removeAll);
        return annotations;
    }

    private static List<AnnotationModel> annotations(Annotated annotated) {
        List<AnnotationModel> annotations = new ArrayList<>();
        add(
                annotations,
                annotated.getAnnotation(CacheResult.class),
                annotated.getAnnotation(CachePut.class),
                annotated.getAnnotation(CacheRemove.class),
                annotated.getAnnotation(CacheRemoveAll.class));
        return annotations;
    }

    private static void add(
            List<AnnotationModel> annotations,
            @Nullable CacheResult result,
            @Nullable CachePut put,
            @Nullable CacheRemove remove,
            @Nullable CacheRemoveAll removeAll) {
        if (result != null) {
            annotations.add(new AnnotationModel(
                    Kind.RESULT,
                    true,
                    result.skipGet(),
                    !result.exceptionCacheName().isEmpty(),
                    result.cachedExceptions().length + result.nonCachedExceptions().length > 0,
                    result.cacheKeyGenerator() != CacheKeyGenerator.class));
        }
        if (put != null) {
            annotations.add(new AnnotationModel(
                    Kind.PUT,
                    put.afterInvocation(),
                    false,
                    false,
                    put.cacheFor().length + put.noCacheFor().length > 0,
                    put.cacheKeyGenerator() != CacheKeyGenerator.class));
        }
        if (remove != null) {
            annotations.add(new AnnotationModel(
                    Kind.REMOVE,
                    remove.afterInvocation(),
                    false,
                    false,
                    remove.evictFor().length + remove.noEvictFor().length > 0,
                    remove.cacheKeyGenerator() != CacheKeyGenerator.class));
        }
        if (removeAll != null) {
            annotations.add(new AnnotationModel(
                    Kind.REMOVE_ALL,
                    removeAll.afterInvocation(),
                    false,
                    false,
                    removeAll.evictFor().length + removeAll.noEvictFor().length > 0,
                    false));
        }
    }
}
