package io.concordcache.annotations.cdi;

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
import java.util.HashSet;
import java.util.Set;
import javax.cache.annotation.CachePut;
import javax.cache.annotation.CacheRemove;
import javax.cache.annotation.CacheRemoveAll;
import javax.cache.annotation.CacheResult;

/** The build compatible extension that enables the cache annotations in CDI Lite containers. Runs at build time. */
@SkipIfPortableExtensionPresent(CacheAnnotationsExtension.class)
public class CacheAnnotationsLiteExtension implements BuildCompatibleExtension {
    private final Set<String> reported = new HashSet<>();

    /** Called by the container. */
    public CacheAnnotationsLiteExtension() {}

    /** Registers the interceptor and its supporting classes. Called by the container. */
    @Discovery
    public void addTypes(ScannedClasses classes) {
        classes.add(CacheIntercepted.class.getName());
        if (BeanClasses.hasJta()) {
            classes.add("jakarta.transaction.Transactional"); // a binding must be indexed, also without a transaction
            // manager
        }
        BeanClasses.all().forEach(type -> classes.add(type.getName()));
    }

    /** Binds the interceptor to the annotated methods of a class. Called by the container. */
    @Enhancement(
            types = Object.class,
            withSubtypes = true,
            withAnnotations = {CacheResult.class, CachePut.class, CacheRemove.class, CacheRemoveAll.class})
    public void bind(ClassConfig type) {
        Set<String> affected = MethodRules.affected(LangModelClassReader.of(type.info()));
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
        if (bean.isClassBean()) {
            for (String problem : MethodRules.check(LangModelClassReader.of(bean.declaringClass()))) {
                if (reported.add(problem)) {
                    messages.error(problem, bean);
                }
            }
        }
    }
}
