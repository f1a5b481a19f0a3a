package io.concordcache.hibernate.cdi;

import io.concordcache.hibernate.compat.jdbc.DataSourceFields;
import io.concordcache.hibernate.compat.jdbc.DataSourceProxy;
import io.concordcache.hibernate.jdbc.JdbcObserver;
import jakarta.enterprise.context.spi.CreationalContext;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.spi.Extension;
import jakarta.enterprise.inject.spi.InjectionPoint;
import jakarta.enterprise.inject.spi.InjectionTarget;
import jakarta.enterprise.inject.spi.ProcessInjectionTarget;
import jakarta.enterprise.inject.spi.ProcessProducer;
import jakarta.enterprise.inject.spi.Producer;
import java.sql.Connection;
import java.util.Set;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;

/** Replaces the injected and the produced data sources by observed proxies. */
public class DataSourceInjectionExtension implements Extension {
    /** Called by the container. */
    public DataSourceInjectionExtension() {}

    /** The event is also fired for components that are no beans, such as servlets. */
    <T> void observeFields(@Observes ProcessInjectionTarget<T> event) {
        DataSourceFields fields = DataSourceFields.of(event.getAnnotatedType().getJavaClass());
        if (!fields.isEmpty()) {
            event.setInjectionTarget(new ObservedTarget<>(event.getInjectionTarget(), fields));
        }
    }

    /** A proxy cannot stand in for a bean whose type is a class. */
    <B, T> void observeProduct(@Observes ProcessProducer<B, T> event) {
        if (event.getAnnotatedMember().getBaseType() instanceof Class<?> type
                && type.isInterface()
                && DataSource.class.isAssignableFrom(type)) {
            event.setProducer(new ObservedProducer<>(event.getProducer()));
        }
    }

    private static DataSource observe(DataSource source) {
        return DataSourceProxy.targetOf(source) == null ? DataSourceProxy.of(source, Observer.INSTANCE) : source;
    }

    /** Decides for each connection, because a persistence unit may start after the injection. An enum, so that a bean can be passivated. */
    private enum Observer implements UnaryOperator<Connection> {
        INSTANCE;

        @Override
        public Connection apply(Connection connection) {
            return JdbcObserver.SHARED.hasSubscribers() ? JdbcObserver.SHARED.observe(connection) : connection;
        }
    }

    private record ObservedTarget<T>(InjectionTarget<T> standard, DataSourceFields fields)
            implements InjectionTarget<T> {
        @Override
        public T produce(CreationalContext<T> context) {
            return standard.produce(context);
        }

        @Override
        public void inject(T instance, CreationalContext<T> context) {
            standard.inject(instance, context);
            fields.replace(instance, DataSourceInjectionExtension::observe);
        }

        /** A server may inject its resources after the beans. */
        @Override
        public void postConstruct(T instance) {
            fields.replace(instance, DataSourceInjectionExtension::observe);
            standard.postConstruct(instance);
        }

        @Override
        public void preDestroy(T instance) {
            standard.preDestroy(instance);
        }

        @Override
        public void dispose(T instance) {
            standard.dispose(instance);
        }

        @Override
        public Set<InjectionPoint> getInjectionPoints() {
            return standard.getInjectionPoints();
        }
    }

    @SuppressWarnings("unchecked") // the proxy has the interfaces of its target
    private record ObservedProducer<T>(Producer<T> standard) implements Producer<T> {
        @Override
        public T produce(CreationalContext<T> context) {
            T product = standard.produce(context);
            return product instanceof DataSource source ? (T) observe(source) : product;
        }

        /** A disposer often casts the pool to its class, in order to close it. */
        @Override
        public void dispose(T instance) {
            standard.dispose(
                    instance instanceof DataSource source
                                    && DataSourceProxy.targetOf(source) instanceof DataSource target
                            ? (T) target
                            : instance);
        }

        @Override
        public Set<InjectionPoint> getInjectionPoints() {
            return standard.getInjectionPoints();
        }
    }
}
