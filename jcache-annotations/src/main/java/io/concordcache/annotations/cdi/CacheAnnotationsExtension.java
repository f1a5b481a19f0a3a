package io.concordcache.annotations.cdi;

import io.concordcache.annotations.ClassModel;
import io.concordcache.annotations.MethodRules;
import io.concordcache.annotations.reflect.MethodNames;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.spi.AfterBeanDiscovery;
import jakarta.enterprise.inject.spi.AfterDeploymentValidation;
import jakarta.enterprise.inject.spi.BeanManager;
import jakarta.enterprise.inject.spi.BeforeBeanDiscovery;
import jakarta.enterprise.inject.spi.DeploymentException;
import jakarta.enterprise.inject.spi.Extension;
import jakarta.enterprise.inject.spi.ProcessAnnotatedType;
import jakarta.enterprise.inject.spi.ProcessBean;
import jakarta.enterprise.inject.spi.ProcessInjectionTarget;
import jakarta.enterprise.inject.spi.ProcessManagedBean;
import jakarta.enterprise.inject.spi.ProcessProducer;
import jakarta.enterprise.inject.spi.ProcessSyntheticAnnotatedType;
import jakarta.enterprise.inject.spi.WithAnnotations;
import jakarta.interceptor.Interceptor;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import javax.cache.annotation.CachePut;
import javax.cache.annotation.CacheRemove;
import javax.cache.annotation.CacheRemoveAll;
import javax.cache.annotation.CacheResult;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The portable extension that enables the cache annotations in CDI Full containers. */
public class CacheAnnotationsExtension implements Extension {
    private static final Logger LOG = LoggerFactory.getLogger(CacheAnnotationsExtension.class);

    private final List<Class<?>> ownClasses = BeanClasses.all();
    private final Set<String> problems = new LinkedHashSet<>();
    private final IneffectiveAnnotations ineffective = new IneffectiveAnnotations();
    private final HiddenBeans hidden = new HiddenBeans();

    /** Called by the container. */
    public CacheAnnotationsExtension() {}

    /**
     * Registers the bean classes. This JAR has an extension and no beans.xml, so it is not a bean archive and is not
     * scanned.
     */
    void addTypes(@Observes BeforeBeanDiscovery event, BeanManager beans) {
        for (Class<?> type : ownClasses) {
            event.addAnnotatedType(beans.createAnnotatedType(type), type.getName());
        }
    }

    /** OpenWebBeans SE scans this JAR nevertheless. */
    void vetoScannedCopies(@Observes ProcessAnnotatedType<?> event) {
        if (!(event instanceof ProcessSyntheticAnnotatedType)
                && ownClasses.contains(event.getAnnotatedType().getJavaClass())) {
            event.veto();
        }
    }

    void replacePayarasInterceptors(@Observes @WithAnnotations(Interceptor.class) ProcessAnnotatedType<?> event) {
        if (ProviderSelector.isReplacedInterceptor(event.getAnnotatedType().getJavaClass())) {
            event.veto();
        }
    }

    void bind(
            @Observes @WithAnnotations({CacheResult.class, CachePut.class, CacheRemove.class, CacheRemoveAll.class})
                    ProcessAnnotatedType<?> event) {
        if (event.getAnnotatedType().isAnnotationPresent(Interceptor.class)) {
            return; // its annotation is a binding
        }
        ClassModel type = AnnotatedTypeReader.of(event.getAnnotatedType());
        ineffective.addClass(type);
        Set<String> affected = MethodRules.affected(type);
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
        if (event.getAnnotatedBeanClass().isAnnotationPresent(Interceptor.class)) {
            ineffective.addInterceptor(type);
            return;
        }
        problems.addAll(MethodRules.check(type));
        Class<?> beanClass = event.getAnnotatedBeanClass().getJavaClass();
        addManagedClass(beanClass);
        ineffective.addBean(type);
        ineffective.addWarnings(AnnotatedTypeReader.ignoredAnnotationWarnings(beanClass));
    }

    void addHiddenBean(@Observes ProcessBean<?> event) {
        hidden.add(event.getBean());
    }

    void publishHiddenBeans(@Observes AfterBeanDiscovery event) {
        event.addBean()
                .beanClass(CacheMethodsBean.class)
                .types(HiddenBeans.class, Object.class)
                .createWith(context -> hidden)
                .destroyWith((instance, context) -> hidden.release());
    }

    /** Components such as servlets and message-driven beans are intercepted although they are not beans. */
    void addComponent(@Observes ProcessInjectionTarget<?> event) {
        addManagedClass(event.getAnnotatedType().getJavaClass());
    }

    private void addManagedClass(Class<?> type) {
        hidden.addManagedClass(type);
        for (Class<?> each = type; each != null; each = each.getSuperclass()) {
            ineffective.addManagedClass(each.getName());
        }
    }

    /** The class of a produced object is usually not discovered. */
    void addProduct(@Observes ProcessProducer<?, ?> event, BeanManager beans) {
        if (event.getAnnotatedMember().getBaseType() instanceof Class<?> type
                && !type.isInterface()
                && !type.isArray()
                && !type.isPrimitive()) {
            try {
                ineffective.addClass(AnnotatedTypeReader.of(beans.createAnnotatedType(type)));
            } catch (RuntimeException | LinkageError e) {
                LOG.debug("The annotations of " + type.getName() + " cannot be checked", e);
            }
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
        ineffective.warnings().forEach(LOG::warn);
    }

    void findTransactions(@Observes AfterDeploymentValidation event) {
        if (JtaPresence.hasJta()) {
            JtaTransactions.lookUpAtDeployment();
        }
    }
}
