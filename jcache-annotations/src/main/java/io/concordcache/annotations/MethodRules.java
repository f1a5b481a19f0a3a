package io.concordcache.annotations;

import io.concordcache.annotations.ClassModel.AnnotationModel;
import io.concordcache.annotations.ClassModel.MethodModel;
import io.concordcache.annotations.ClassModel.OnceModel;
import io.concordcache.annotations.ClassModel.ParameterModel;
import io.concordcache.annotations.ClassModel.Shape;
import io.concordcache.annotations.ClassModel.TypeModel;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Determines which methods of a class are intercepted, and validates their annotations. An annotation that is contradictory
 * or cannot be intercepted is a problem, which the container reports at startup. A superfluous attribute or parameter annotation is only a warning. Thread-safe.
 */
public final class MethodRules {
    static final String KEY_ADVICE =
            "Mark the parameters that determine the result with @CacheKey, implement an equals method that compares fields,"
                    + " or specify a cacheKeyGenerator";

    private static final Logger LOG = LoggerFactory.getLogger(MethodRules.class);

    private static final String FUTURE = "java.util.concurrent.Future";
    private static final String STAGE = "java.util.concurrent.CompletionStage";
    private static final String COMPLETABLE = "java.util.concurrent.CompletableFuture";

    private MethodRules() {}

    /** Returns the ids of the methods to intercept. */
    public static Set<String> affected(ClassModel type) {
        Set<String> ids = new LinkedHashSet<>();
        for (MethodModel method : type.methods()) {
            boolean own = !method.annotations().isEmpty();
            if ((own && !method.isPrivate() && !method.isStatic())
                    || (!own && type.annotations().stream().anyMatch(each -> appliesTo(each, method)))) {
                ids.add(method.id());
            }
        }
        return ids;
    }

    /** Returns whether a class-level annotation applies to a method. A method's own annotation takes precedence. */
    static boolean appliesTo(AnnotationModel ofClass, MethodModel method) {
        if (!method.isPublic() || method.isStatic() || !method.annotations().isEmpty()) {
            return false;
        }
        return switch (ofClass.kind()) {
            case RESULT -> method.returnType().shape() != Shape.VOID;
            case PUT -> method.parameters().stream().anyMatch(ParameterModel::value);
            case REMOVE, REMOVE_ALL -> true;
        };
    }

    /** Returns the problems found, each naming the class, method and rule; empty if there are none. Logs the warnings. */
    public static List<String> check(ClassModel type) {
        List<String> problems = new ArrayList<>();
        List<AnnotationModel> ofClass = type.annotations();
        if (ofClass.size() > 1) {
            problems.add(
                    type.name() + ": the class has " + names(ofClass) + "; a class may have only one cache annotation");
        }
        for (AnnotationModel annotation : ofClass) {
            if (type.methods().stream().noneMatch(method -> appliesTo(annotation, method))) {
                problems.add(type.name() + ": " + annotation.kind()
                        + " on the class applies to no method: there is no public method without its own cache annotation"
                        + (annotation.kind() == Kind.PUT ? " that has a parameter marked @CacheValue" : "")
                        + (annotation.kind() == Kind.RESULT ? " that returns a value" : ""));
            }
        }
        for (MethodModel method : type.methods()) {
            MethodValidator checked = new MethodValidator(method, problems);
            checked.checkModifiers();
            if (method.annotations().size() > 1) {
                checked.add("has " + names(method.annotations()) + "; a method may have only one cache annotation");
            } else if (method.annotations().size() == 1) {
                checked.check(method.annotations().get(0));
            } else if (ofClass.size() == 1 && appliesTo(ofClass.get(0), method)) {
                checked.check(ofClass.get(0));
            } else {
                checked.checkUnannotated();
            }
        }
        return problems;
    }

    private static String names(List<AnnotationModel> annotations) {
        return annotations.stream().map(each -> each.kind().toString()).collect(Collectors.joining(" and "));
    }

    /** Validates one method and collects its problems. */
    private record MethodValidator(MethodModel method, List<String> problems) {
        void add(String problem) {
            problems.add(method.id() + ": " + problem);
        }

        void warn(String warning) {
            LOG.warn(method.id() + ": " + warning);
        }

        void checkModifiers() {
            if (method.annotations().isEmpty()) {
                return;
            }
            String names = names(method.annotations());
            if (method.isPrivate()) {
                add("is private: containers cannot intercept it, so " + names
                        + " would have no effect; make it at least package-private, and call it through the bean");
            }
            if (method.isStatic()) {
                add("is static: containers cannot intercept it, so " + names
                        + " would have no effect; make it an instance method");
            }
            if (method.isFinal() && !method.isPrivate() && !method.isStatic()) {
                add("is final: containers cannot intercept it, so " + names
                        + " would have no effect; remove the final modifier");
            }
        }

        void checkUnannotated() {
            for (ParameterModel parameter : method.parameters()) {
                if (parameter.key() || parameter.value()) {
                    warn("has " + (parameter.key() ? "@CacheKey" : "@CacheValue")
                            + " on a parameter, but no cache annotation");
                    return;
                }
            }
            if (method.once() != null) {
                add("has @ComputeOnce, but no @CacheResult");
            }
        }

        void check(AnnotationModel annotation) {
            switch (annotation.kind()) {
                case RESULT -> checkResult(annotation);
                case PUT -> checkPut();
                case REMOVE, REMOVE_ALL -> {}
            }
            checkAsynchronous(annotation);
            checkOnce(annotation);
            checkParameters(annotation.kind());
            if (annotation.kind() != Kind.RESULT && !annotation.afterInvocation() && annotation.exceptionLists()) {
                warn(
                        annotation.kind()
                                + " with afterInvocation=false acts before the method can throw; remove its exception lists or afterInvocation=false");
            }
        }

        private void checkResult(AnnotationModel annotation) {
            if (method.returnType().shape() == Shape.VOID) {
                warn("returns void, so @CacheResult has nothing to cache");
            }
            if (annotation.exceptionLists() && !annotation.exceptionCache()) {
                warn(
                        "has cachedExceptions or nonCachedExceptions without an exceptionCacheName, so no exception would be"
                                + " cached; set exceptionCacheName");
            }
        }

        private void checkPut() {
            long values =
                    method.parameters().stream().filter(ParameterModel::value).count();
            if (values != 1) {
                add("@CachePut needs one parameter marked @CacheValue, the value to put; found "
                        + (values == 0 ? "none" : String.valueOf(values)));
            }
        }

        private void checkAsynchronous(AnnotationModel annotation) {
            TypeModel type = method.returnType();
            if (!type.supertypes().contains(FUTURE) && !type.supertypes().contains(STAGE)) {
                return;
            }
            if (!Set.of(FUTURE, STAGE, COMPLETABLE).contains(type.name())) {
                add("returns " + type.name()
                        + ", which cannot be created from a cached value; declare CompletionStage, CompletableFuture or"
                        + " Future");
            }
            if (annotation.exceptionCache()) {
                add("returns " + type.name()
                        + ": failures of asynchronous results are never cached; remove exceptionCacheName");
            }
        }

        private void checkOnce(AnnotationModel annotation) {
            OnceModel once = method.once();
            if (once == null) {
                return;
            }
            if (annotation.kind() != Kind.RESULT) {
                add("has @ComputeOnce with " + annotation.kind() + "; it requires @CacheResult");
            }
            if (annotation.skipGet()) {
                add("has @ComputeOnce with skipGet, which runs the method on every call");
            }
            if (once.deadlineMillis() <= 0) {
                add("@ComputeOnce has a deadline of " + once.deadlineMillis() + " ms; it must be positive");
            }
            if (method.returnType().name().equals(FUTURE)) {
                add("@ComputeOnce cannot wait for a Future without blocking; declare CompletionStage or"
                        + " CompletableFuture");
            } else if (once.cluster() && method.returnType().supertypes().contains(STAGE)) {
                add("@ComputeOnce with scope CLUSTER would block the caller of an asynchronous method; use scope JVM");
            }
        }

        private void checkParameters(Kind kind) {
            for (int i = 0; i < method.parameters().size(); i++) {
                ParameterModel parameter = method.parameters().get(i);
                if (parameter.key() && parameter.value()) {
                    add("parameter " + (i + 1) + " is marked @CacheKey and @CacheValue; use only one of them");
                }
                if (parameter.value() && kind != Kind.PUT) {
                    add("parameter " + (i + 1) + " is marked @CacheValue, which requires @CachePut; the method has "
                            + kind);
                }
                if (parameter.key() && kind == Kind.REMOVE_ALL) {
                    warn("parameter " + (i + 1) + " is marked @CacheKey, but @CacheRemoveAll has no key");
                }
            }
        }
    }
}
