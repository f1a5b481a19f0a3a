package io.concordcache.annotations.cdi;

import io.concordcache.annotations.ClassModel;
import io.concordcache.annotations.ClassModel.AnnotationModel;
import io.concordcache.annotations.ClassModel.MethodModel;
import io.concordcache.annotations.ClassModel.OnceModel;
import io.concordcache.annotations.Kind;
import io.concordcache.annotations.MethodRules;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Collects the annotations of a deployment that have no effect, but do not fail it. Thread-safe. */
final class IneffectiveAnnotations {
    /** The owner is the class that declares the method, or has the annotation that applies to it. */
    private record Use(String owner, String warning) {}

    private final List<Use> uses = new ArrayList<>();
    private final Set<String> managedClasses = new HashSet<>();
    private final Set<String> warnings = new TreeSet<>();

    /** Adds a class that may or may not be a bean. */
    synchronized void addClass(ClassModel type) {
        String noBean =
                " has no effect, because the class is not that of an enabled bean; give it a scope annotation, and let the container instantiate it";
        type.annotations().forEach(each -> uses.add(new Use(type.name(), type.name() + ": " + each.kind() + noBean)));
        for (MethodModel method : type.methods()) {
            for (AnnotationModel annotation : method.annotations()) {
                String subject = method.id() + ": " + annotation.kind();
                if (method.isStatic() || method.isPrivate()) {
                    warnings.add(subject
                            + " has no effect on a static or private method; move it to a business method of a bean");
                } else {
                    uses.add(new Use(method.owner(), subject + noBean));
                }
            }
        }
    }

    /** Adds a class, or a superclass of one, whose instances the container intercepts. */
    synchronized void addManagedClass(String name) {
        managedClasses.add(name);
    }

    /** Adds an enabled interceptor, which another library may have bound to a cache annotation. */
    synchronized void addInterceptor(ClassModel type) {
        type.annotations()
                .forEach(
                        each -> warnings.add(
                                type.name() + " also intercepts methods with " + each.kind()
                                        + ". If it caches, it can return values that Concord has removed or rolled back; remove its library, or disable it"));
    }

    synchronized void addBean(ClassModel type) {
        Set<String> affected = MethodRules.affected(type);
        for (MethodModel method : type.methods()) {
            if (affected.contains(method.id())) {
                (method.annotations().isEmpty() ? type.annotations() : method.annotations())
                        .forEach(each -> checkResult(method, each));
            }
        }
    }

    private void checkResult(MethodModel method, AnnotationModel annotation) {
        String returned = method.returnType().name();
        OnceModel once = method.once();
        if (returned.equals("io.smallrye.mutiny.Multi") && annotation.kind() == Kind.RESULT) {
            warnings.add(method.id()
                    + ": @CacheResult has no effect on a Multi, which may never end; return a Uni of a list");
        } else if (returned.equals("io.smallrye.mutiny.Uni")) {
            if (annotation.exceptionCache()) {
                warnings.add(method.id()
                        + ": exceptionCacheName has no effect, because the failures of a Uni are not cached");
            }
            if (once != null && once.cluster()) {
                warnings.add(method.id()
                        + ": the scope CLUSTER of @ComputeOnce has no effect on a Uni, which is computed once per JVM");
            }
        }
    }

    synchronized void addWarnings(List<String> more) {
        warnings.addAll(more);
    }

    static String onInterface(String method, Kind kind, String beanClass) {
        return method + ": " + kind
                + " on an interface has no effect, since interface annotations are not inherited; put it on the method in "
                + beanClass;
    }

    /** Returns the warnings, once all classes have been added. */
    synchronized List<String> warnings() {
        uses.stream().filter(use -> !managedClasses.contains(use.owner)).forEach(use -> warnings.add(use.warning));
        return List.copyOf(warnings);
    }
}
