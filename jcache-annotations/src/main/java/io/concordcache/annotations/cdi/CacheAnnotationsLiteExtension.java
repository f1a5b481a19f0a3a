package io.concordcache.annotations.cdi;

import io.concordcache.annotations.ClassModel;
import io.concordcache.annotations.MethodRules;
import jakarta.enterprise.inject.build.compatible.spi.BeanInfo;
import jakarta.enterprise.inject.build.compatible.spi.BuildCompatibleExtension;
import jakarta.enterprise.inject.build.compatible.spi.ClassConfig;
import jakarta.enterprise.inject.build.compatible.spi.Discovery;
import jakarta.enterprise.inject.build.compatible.spi.Enhancement;
import jakarta.enterprise.inject.build.compatible.spi.Messages;
import jakarta.enterprise.inject.build.compatible.spi.MethodConfig;
import jakarta.enterprise.inject.build.compatible.spi.Registration;
import jakarta.enterprise.inject.build.compatible.spi.ScannedClasses;
import jakarta.enterprise.inject.build.compatible.spi.SkipIfPortableExtensionPresent;
import jakarta.enterprise.inject.build.compatible.spi.Validation;
import jakarta.enterprise.lang.model.declarations.ClassInfo;
import jakarta.interceptor.Interceptor;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import javax.cache.annotation.CachePut;
import javax.cache.annotation.CacheRemove;
import javax.cache.annotation.CacheRemoveAll;
import javax.cache.annotation.CacheResult;

/** The build compatible extension that enables the cache annotations in CDI Lite containers. Runs at build time. */
@SkipIfPortableExtensionPresent(CacheAnnotationsExtension.class)
public class CacheAnnotationsLiteExtension implements BuildCompatibleExtension {
    private static final List<String> PANACHE_ENTITIES = List.of(
            "io.quarkus.hibernate.orm.panache.PanacheEntity",
            "io.quarkus.hibernate.reactive.panache.PanacheEntity",
            "io.quarkus.mongodb.panache.PanacheMongoEntity",
            "io.quarkus.mongodb.panache.reactive.ReactivePanacheMongoEntity");

    private final Set<String> bound = new HashSet<>();
    private final Set<String> reported = new HashSet<>();
    private final IneffectiveAnnotations ineffective = new IneffectiveAnnotations();

    /** Called by the container. */
    public CacheAnnotationsLiteExtension() {}

    /** Registers the interceptor and its supporting classes. Called by the container. */
    @Discovery
    public void addTypes(ScannedClasses classes) {
        classes.add(CacheIntercepted.class.getName());
        if (JtaPresence.hasJta()) {
            classes.add("jakarta.transaction.Transactional"); // a binding must be indexed, also without a transaction
            // manager
        }
        BeanClasses.all().forEach(type -> classes.add(type.getName()));
        // Quarkus presents a class for enhancement only if its superclasses are in a bean archive.
        ClassLoader loader = Thread.currentThread().getContextClassLoader();
        for (String entity : PANACHE_ENTITIES) {
            for (String name : List.of(entity, entity + "Base")) {
                if (loader != null && loader.getResource(name.replace('.', '/') + ".class") != null) {
                    classes.add(name);
                }
            }
        }
    }

    /** Binds the interceptor to the annotated methods of a class. Called by the container. */
    @Enhancement(
            types = Object.class,
            withSubtypes = true,
            withAnnotations = {CacheResult.class, CachePut.class, CacheRemove.class, CacheRemoveAll.class})
    public void bind(ClassConfig type) {
        if (type.info().hasAnnotation(Interceptor.class)) {
            return; // its annotation is a binding
        }
        ClassModel model = LangModelClassReader.of(type.info());
        ineffective.addClass(model);
        Set<String> affected = MethodRules.affected(model);
        bound.addAll(affected);
        for (MethodConfig method : type.methods()) {
            if (LangModelClassReader.isDeclaredByClass(method.info())
                    && affected.contains(LangModelClassReader.id(method.info()))) {
                method.addAnnotation(CacheIntercepted.class);
            }
        }
    }

    /** Reports a bean's invalid annotations as errors. Called by the container. */
    @Registration(types = Object.class)
    public void check(BeanInfo bean, Messages messages) {
        if (bean.isInterceptor()) {
            ineffective.addInterceptor(LangModelClassReader.of(bean.declaringClass()));
        } else if (bean.isClassBean()) {
            ClassModel model = LangModelClassReader.of(bean.declaringClass());
            for (ClassInfo each = bean.declaringClass(); each != null; each = each.superClassDeclaration()) {
                ineffective.addManagedClass(each.name());
            }
            ineffective.addBean(model);
            ineffective.addWarnings(MethodRules.affected(model).stream()
                    .filter(method -> !bound.contains(method))
                    .map(method -> method
                            + ": its cache annotation has no effect, because the container does not let extensions enhance "
                            + model.name()
                            + "; annotate the method itself, in a class whose superclasses are all in bean archives")
                    .toList());
            ineffective.addWarnings(LangModelClassReader.ignoredAnnotationWarnings(bean.declaringClass(), model));
            for (String problem : MethodRules.check(model)) {
                if (reported.add(problem)) {
                    messages.error(problem, bean);
                }
            }
        }
    }

    /** Warns of the annotations that have no effect. Called by the container. */
    @Validation
    public void report(Messages messages) {
        ineffective.warnings().forEach(messages::warn);
    }
}
