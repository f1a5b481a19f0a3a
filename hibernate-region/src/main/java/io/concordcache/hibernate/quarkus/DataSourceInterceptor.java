package io.concordcache.hibernate.quarkus;

import io.concordcache.hibernate.compat.jdbc.DataSourceProxy;
import io.concordcache.hibernate.jdbc.ApplicationObserver;
import jakarta.annotation.Priority;
import jakarta.interceptor.AroundInvoke;
import jakarta.interceptor.Interceptor;
import jakarta.interceptor.InvocationContext;
import javax.sql.DataSource;

/** Replaces each new data source by an observed proxy. */
@Interceptor
@CreatesDataSource
@Priority(Interceptor.Priority.LIBRARY_BEFORE)
public class DataSourceInterceptor {
    /** Called by the container. */
    public DataSourceInterceptor() {}

    /** Called by the container. */
    @AroundInvoke
    public Object observe(InvocationContext creation) throws Exception {
        DataSource created = (DataSource) creation.proceed();
        ApplicationObserver observer = QuarkusApplication.observer();
        observer.addDataSource();
        return DataSourceProxy.of(created, observer.connections()::observe);
    }
}
