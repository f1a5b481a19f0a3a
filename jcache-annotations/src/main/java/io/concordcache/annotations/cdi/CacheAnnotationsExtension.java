package io.concordcache.annotations.cdi;

import io.concordcache.annotations.ClassModel;
import io.concordcache.annotations.MethodRules;
import io.concordcache.annotations.reflect.MethodNames;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.spi.AfterDeploymentValidation;
import jakarta.enterprise.inject.spi.BeanManager;
import jakarta.enterprise.inject.spi.BeforeBeanDiscovery;
import jakarta.enterprise.inject.spi.DeploymentException;
import jakarta.enterprise.inject.spi.Extension;
import jakarta.enterprise.inject.spi.ProcessAnnotatedType;
import jakarta.enterprise.inject.spi.ProcessManagedBean;
import jakarta.enterprise.inject.spi.WithAnnotations;
import java.util.LinkedHashSet;
import java.util.Set;
import javax.cache.annotation.CachePut;
import javax.cache.annotation.CacheRemove;
import javax.cache.annotation.CacheRemoveAll;
import javax.cache.annotation.CacheResult;

/** The portable extension that enables the cache annotations in CDI Full containers. */
public class CacheAnnotationsExtension implements Extension {
    private static final System.Logger LOG = System.getLogger(CacheAnnotationsExtension.class.getName());

    private final Set<String> problems = new LinkedHashSet<>();

    /** Called by the container. */
    public CacheAnnotationsExtension() {}

    /**
     * Registers the bean classes. This JAR has an extension and no beans.xml, so it is not a bean archive and is not
     * scanned.
     */
    void addTypes(@Observes BeforeBeanDiscovery event, BeanManager beans) {
        for (Class<?> type : BeanClasses.all()) {
            event.addAnnotatedType(beans.createAnnotatedType(type), type.getName());
        }
    }

    void bind(
            @Observes @WithAnnotations({CacheResult.class, CachePut.class, CacheRemove.class, CacheRemoveAll.class})
                    ProcessAnnotatedType<?> event) {
        Set<String> affected = MethodRules.affected(AnnotatedTypeReader.of(event.getAnnotatedType()));
        if (!affected.isEmpty()) {
            event.configureAnnotatedType()
                    .filterMethods(method -> AnnotatedTypeReader.isDeclaredByClass(method.getJavaMember())
                            && affected.contains(MethodNames.of(method.getJavaMember())))
                    .forEach(method -> method.add(CacheIntercepted.Literal.INSTANCE));
        }
    }

    /** Validates managed beans only, since the container never intercepts other classes. */
    void check(@Observes ProcessManagedBean<?> event) {
        ClassModel type = AnnotatedTypeReader.of(event.getAnnotatedBeanClass());
        problems.addAll(MethodRules.check(type));
        for (String ignored : AnnotatedTypeReader.ignoredAnnotationWarnings(
                event.getAnnotatedBeanClass().getJavaClass())) {
            LOG.log(System.Logger.Level.WARNING, ignored);
        }
    }

    /**
     * Throws instead of adding the problems to the event, because not every container prints the messages of added
     * problems.
     */
    void report(@Observes AfterDeploymentValidation event) {
        if (!problems.isEmpty()) {
            throw new DeploymentException(String.join(System.lineSeparator(), problems));
        }
    }

    void findTransactions(@Observes AfterDeploymentValidation event) {
        if (BeanClasses.hasJta()) {
            JtaTransactions.lookUpAtDeployment();
        }
    }
}
