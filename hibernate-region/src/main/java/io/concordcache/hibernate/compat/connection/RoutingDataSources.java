package io.concordcache.hibernate.compat.connection;

import io.concordcache.hibernate.compat.reflect.SpringCoupling;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.hibernate.boot.registry.classloading.spi.ClassLoaderService;
import org.hibernate.engine.jdbc.connections.spi.ConnectionProvider;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.service.ServiceRegistry;

/** Detects Spring's routing data source, which selects a database without Hibernate's knowledge. */
public final class RoutingDataSources {
    private RoutingDataSources() {}

    public static boolean isUsedBy(SessionFactoryImplementor factory) {
        ServiceRegistry services = factory.getServiceRegistry();
        ConnectionProvider provider = factory.getSessionFactoryOptions().isMultiTenancyEnabled()
                ? null
                : services.getService(ConnectionProvider.class);
        if (provider == null || !provider.isUnwrappableAs(DataSource.class)) {
            return false;
        }
        try {
            Class<?> routing = SpringCoupling.ROUTING_KEY.owner(services.requireService(ClassLoaderService.class));
            return routing != null && provider.unwrap(DataSource.class).isWrapperFor(routing);
        } catch (SQLException | UnsupportedOperationException e) {
            return false; // a data source that wraps nothing
        }
    }
}
