package io.concordcache.hibernate.compat.jdbc;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.function.BooleanSupplier;
import javax.sql.DataSource;

/** Stands in for Spring's lazy proxy with a read-only data source. Its package makes it count as a listed wrapper. */
public final class ReplicaSplitter implements InvocationHandler {
    private final DataSource primary;
    private final DataSource replica;
    private final BooleanSupplier isReadOnly;

    private ReplicaSplitter(DataSource primary, DataSource replica, BooleanSupplier isReadOnly) {
        this.primary = primary;
        this.replica = replica;
        this.isReadOnly = isReadOnly;
    }

    public static DataSource of(DataSource primary, DataSource replica, BooleanSupplier isReadOnly) {
        return (DataSource) Proxy.newProxyInstance(
                ReplicaSplitter.class.getClassLoader(),
                new Class<?>[] {DataSource.class},
                new ReplicaSplitter(primary, replica, isReadOnly));
    }

    @Override
    public Object invoke(Object proxy, Method method, Object[] arguments) throws ReflectiveOperationException {
        return method.invoke(isReadOnly.getAsBoolean() ? replica : primary, arguments);
    }
}
