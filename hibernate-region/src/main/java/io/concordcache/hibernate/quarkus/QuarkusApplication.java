package io.concordcache.hibernate.quarkus;

import io.concordcache.hibernate.config.MicroProfileSettings;
import io.concordcache.hibernate.jdbc.ApplicationObserver;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Shutdown;
import jakarta.enterprise.event.Startup;
import jakarta.inject.Singleton;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Holds the observer of the running application. It is static, because Hibernate's services are no beans. Thread-safe. */
@Singleton
public class QuarkusApplication {
    private static @Nullable ApplicationObserver observer;

    /** Called by the container. */
    public QuarkusApplication() {}

    public static synchronized ApplicationObserver observer() {
        if (observer == null) {
            observer = new ApplicationObserver(
                    () -> Map.copyOf(MicroProfileSettings.of(Map.of()).defaults()));
        }
        return observer;
    }

    /** Quarkus starts all session factories before this event. */
    public void onStartup(@Observes Startup event) {
        observer().afterFactory();
        observer().afterStartup();
    }

    /** A live reload starts another application with these classes. */
    public void onShutdown(@Observes Shutdown event) {
        release();
    }

    private static synchronized void release() {
        if (observer != null) {
            observer.close();
            observer = null;
        }
    }
}
