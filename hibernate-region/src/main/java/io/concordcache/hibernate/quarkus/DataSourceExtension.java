package io.concordcache.hibernate.quarkus;

import io.concordcache.hibernate.config.ApplicationLoader;
import jakarta.enterprise.inject.build.compatible.spi.BuildCompatibleExtension;
import jakarta.enterprise.inject.build.compatible.spi.ClassConfig;
import jakarta.enterprise.inject.build.compatible.spi.Discovery;
import jakarta.enterprise.inject.build.compatible.spi.Enhancement;
import jakarta.enterprise.inject.build.compatible.spi.ScannedClasses;
import jakarta.inject.Singleton;
import java.util.stream.Stream;

/** Binds the interceptor to Quarkus' factory of data sources. Runs at build time, and does nothing in other containers or without Hibernate. */
public class DataSourceExtension implements BuildCompatibleExtension {
    private static final String FACTORY = "io.quarkus.agroal.runtime.DataSources";
    private static final String METHOD = "createDataSource";
    private static final String HIBERNATE = "org.hibernate.SessionFactory";

    /** Called by the container. */
    public DataSourceExtension() {}

    /** Called by the container. */
    @Discovery
    public void addTypes(ScannedClasses classes) {
        if (exists(FACTORY) && exists(HIBERNATE)) {
            Stream.of(CreatesDataSource.class, DataSourceInterceptor.class, QuarkusApplication.class)
                    .forEach(type -> classes.add(type.getName()));
        }
    }

    private static boolean exists(String className) {
        return ApplicationLoader.current().getResource(className.replace('.', '/') + ".class") != null;
    }

    /** Called by the container. */
    @Enhancement(types = Object.class, withSubtypes = true, withAnnotations = Singleton.class)
    public void bind(ClassConfig type) {
        if (type.info().name().equals(FACTORY)) {
            type.methods().stream()
                    .filter(method -> method.info().name().equals(METHOD))
                    .forEach(method -> method.addAnnotation(CreatesDataSource.class));
        }
    }
}
