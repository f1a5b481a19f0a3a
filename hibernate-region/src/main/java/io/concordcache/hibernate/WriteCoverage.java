package io.concordcache.hibernate;

import io.concordcache.hibernate.jdbc.ApplicationObserver;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.hibernate.engine.transaction.jta.platform.spi.JtaPlatform;
import org.hibernate.resource.transaction.spi.TransactionCoordinatorBuilder;
import org.hibernate.service.ServiceRegistry;
import org.jspecify.annotations.Nullable;

/** Tells whether a session factory can follow the writes and transactions of its own application. Thread-safe. */
final class WriteCoverage implements BooleanSupplier {
    private static final String NO_MANAGER =
            "The second-level cache serves no reads, because it cannot tell which sessions and connections share a JTA transaction."
                    + " Set hibernate.transaction.jta.platform to a platform that provides the TransactionManager";

    private final List<ApplicationObserver> applications;
    private final Consumer<String> warnOnce;

    /** Null without JTA, and once the platform has provided its manager. An application may set that after the factory has started. */
    private volatile @Nullable JtaPlatform withoutManager;

    WriteCoverage(List<ApplicationObserver> applications, ServiceRegistry services, Consumer<String> warnOnce) {
        this.applications = applications;
        this.warnOnce = warnOnce;
        withoutManager =
                services.requireService(TransactionCoordinatorBuilder.class).isJta()
                        ? services.getService(JtaPlatform.class)
                        : null;
    }

    @Override
    public boolean getAsBoolean() {
        for (int i = 0; i < applications.size(); i++) {
            if (applications.get(i).hasUnobservedSource()) {
                return false;
            }
        }
        JtaPlatform platform = withoutManager;
        if (platform != null) {
            if (!hasManager(platform)) {
                warnOnce.accept(NO_MANAGER);
                return false;
            }
            withoutManager = null;
        }
        return true;
    }

    private static boolean hasManager(JtaPlatform platform) {
        try {
            return platform.retrieveTransactionManager() != null;
        } catch (RuntimeException _) {
            return false;
        }
    }
}
