package io.concordcache.annotations.cdi;

import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.context.spi.CreationalContext;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Any;
import jakarta.enterprise.inject.Default;
import jakarta.enterprise.inject.spi.AfterBeanDiscovery;
import jakarta.enterprise.inject.spi.AnnotatedMethod;
import jakarta.enterprise.inject.spi.Bean;
import jakarta.enterprise.inject.spi.BeforeShutdown;
import jakarta.enterprise.inject.spi.Extension;
import jakarta.enterprise.inject.spi.InjectionPoint;
import jakarta.enterprise.inject.spi.PassivationCapable;
import jakarta.enterprise.inject.spi.ProcessBean;
import jakarta.enterprise.inject.spi.ProcessBeanAttributes;
import java.lang.annotation.Annotation;
import java.lang.reflect.Type;
import java.util.Set;
import java.util.function.Supplier;
import javax.cache.CacheManager;
import org.jspecify.annotations.Nullable;

/** Adds a {@link CacheManager} bean to an application in a CDI Full container, unless it has one with the default qualifier. */
public class DefaultManagerExtension implements Extension {
    private static final String ID_PREFIX = DefaultManagerExtension.class.getName() + ":";

    private final DefaultManagerHolder holder = new DefaultManagerHolder();
    private volatile boolean hasOwn;

    /** Called by the container. */
    public DefaultManagerExtension() {}

    /** Payara's other products remain, such as the caches of its {@code @NamedCache}. */
    void replacePayarasManager(@Observes ProcessBeanAttributes<?> event) {
        if (event.getAnnotated() instanceof AnnotatedMethod<?> producer
                && producer.getJavaMember().getReturnType() == CacheManager.class
                && ProviderSelector.isReplacedProducer(producer.getJavaMember().getDeclaringClass())) {
            event.veto();
        }
    }

    void find(@Observes ProcessBean<?> event) {
        if (!isFallback(event.getBean())
                && event.getBean().getTypes().contains(CacheManager.class)
                && event.getBean().getQualifiers().contains(Default.Literal.INSTANCE)) {
            hasOwn = true;
        }
    }

    /** The container may have wrapped the bean. */
    private static boolean isFallback(Bean<?> bean) {
        return bean instanceof PassivationCapable named
                && String.valueOf(named.getId()).startsWith(ID_PREFIX);
    }

    /** Runs after other extensions, which may add a manager too. */
    void addBeans(@Observes @Priority(Integer.MAX_VALUE) AfterBeanDiscovery event) {
        if (hasOwn) {
            return;
        }
        event.addBean(new Fallback<>(DefaultManagerHolder.class, Dependent.class, () -> holder));
        event.addBean(new Fallback<>(CacheManager.class, ApplicationScoped.class, holder::get));
    }

    /** Runs after all beans are destroyed, which may use caches until then. */
    void close(@Observes BeforeShutdown event) {
        holder.close();
    }

    /** A bean that has its type only if there is no other manager. Weld announces those of other extensions after all have added their beans. */
    private final class Fallback<T> implements Bean<T>, PassivationCapable {
        private final Class<T> type;
        private final Class<? extends Annotation> scope;
        private final Supplier<T> instance;

        Fallback(Class<T> type, Class<? extends Annotation> scope, Supplier<T> instance) {
            this.type = type;
            this.scope = scope;
            this.instance = instance;
        }

        @Override
        public Set<Type> getTypes() {
            return hasOwn ? Set.of(Object.class) : Set.of(type, Object.class);
        }

        @Override
        public T create(CreationalContext<T> context) {
            return instance.get();
        }

        @Override
        public void destroy(T destroyed, CreationalContext<T> context) {}

        @Override
        public String getId() {
            return ID_PREFIX + type.getName();
        }

        @Override
        public Class<?> getBeanClass() {
            return type; // OpenWebBeans derives the proxy from it
        }

        @Override
        public Set<Annotation> getQualifiers() {
            return Set.of(Default.Literal.INSTANCE, Any.Literal.INSTANCE);
        }

        @Override
        public Class<? extends Annotation> getScope() {
            return scope;
        }

        @Override
        public Set<InjectionPoint> getInjectionPoints() {
            return Set.of();
        }

        @Override
        public @Nullable String getName() {
            return null;
        }

        @Override
        public Set<Class<? extends Annotation>> getStereotypes() {
            return Set.of();
        }

        @Override
        public boolean isAlternative() {
            return false;
        }
    }
}
