package io.concordcache.annotations;

import io.concordcache.annotations.reflect.MethodNames;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The description of a class that {@link MethodRules} validates. A container builds it either by reflection at run time
 * or from its own language model at build time. Immutable.
 *
 * @param name as in {@code Class.getTypeName}
 * @param annotations the class-level cache annotations
 * @param ownKeyGenerator whether {@code @CacheDefaults} specifies a key generator
 * @param methods the declared and inherited methods, except synthetic ones and those of {@code Object}
 */
public record ClassModel(
        String name, List<AnnotationModel> annotations, boolean ownKeyGenerator, List<MethodModel> methods) {
    /** Copies the lists. */
    public ClassModel {
        annotations = List.copyOf(annotations);
        methods = List.copyOf(methods);
    }

    /**
     * Describes a method.
     *
     * @param owner the name of the declaring class
     * @param isPublic, isPrivate, isStatic, isFinal its modifiers
     * @param annotations its cache annotations
     * @param once its {@code @ComputeOnce}, or null if it has none
     */
    public record MethodModel(
            String owner,
            String name,
            boolean isPublic,
            boolean isPrivate,
            boolean isStatic,
            boolean isFinal,
            TypeModel returnType,
            List<ParameterModel> parameters,
            List<AnnotationModel> annotations,
            @Nullable OnceModel once) {
        /** Copies the lists. */
        public MethodModel {
            parameters = List.copyOf(parameters);
            annotations = List.copyOf(annotations);
        }

        /** Returns {@code package.Class.method(package.Type)}, which is unique among the methods of a class. */
        public String id() {
            return MethodNames.of(
                    owner,
                    name,
                    String.join(
                            ",",
                            parameters.stream().map(each -> each.type().name()).toList()));
        }
    }

    /**
     * Describes a parameter.
     *
     * @param key whether it is annotated with {@code @CacheKey}
     * @param value whether it is annotated with {@code @CacheValue}
     */
    public record ParameterModel(TypeModel type, boolean key, boolean value) {}

    /**
     * Describes a raw type.
     *
     * @param name as in {@code Class.getTypeName}
     * @param supertypes the names of all its superclasses and interfaces, including its own
     */
    public record TypeModel(String name, Shape shape, Set<String> supertypes) {
        /** Copies the set. */
        public TypeModel {
            supertypes = Set.copyOf(supertypes);
        }
    }

    /** The category of a type. */
    public enum Shape {
        /** {@code void}. */
        VOID,
        /** A primitive type. */
        PRIMITIVE,
        /** An array of any component type. */
        ARRAY,
        /** An interface or a type variable, whose actual class is known only at run time. */
        INTERFACE,
        /** A record or an enum. */
        DATA,
        /** Any other class. */
        CLASS
    }

    /**
     * Describes a cache annotation.
     *
     * @param exceptionCache whether it specifies an exception cache
     * @param exceptionLists whether either of its exception lists is non-empty
     * @param ownKeyGenerator whether it specifies a key generator
     */
    public record AnnotationModel(
            Kind kind,
            boolean afterInvocation,
            boolean skipGet,
            boolean exceptionCache,
            boolean exceptionLists,
            boolean ownKeyGenerator) {}

    /** Describes a {@code @ComputeOnce} annotation. */
    public record OnceModel(boolean cluster, long deadlineMillis) {}
}
