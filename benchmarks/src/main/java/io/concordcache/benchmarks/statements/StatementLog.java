package io.concordcache.benchmarks.statements;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;

/** Records what is executed through a data source. Unlike Hibernate's statistics, it sees a cache's own statements. Thread-safe. */
public final class StatementLog {
    private final List<String> executed = new ArrayList<>();

    public DataSource observe(DataSource source) {
        return (DataSource) proxy(DataSource.class, source, "");
    }

    /** Returns the SQL that was executed since the last call. */
    public synchronized List<String> drain() {
        List<String> drained = List.copyOf(executed);
        executed.clear();
        return drained;
    }

    private synchronized void add(String sql) {
        executed.add(sql);
    }

    private Object proxy(Class<?> type, Object target, String preparedSql) {
        return Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    String sql = arguments != null && arguments[0] instanceof String text ? text : preparedSql;
                    if (method.getName().startsWith("execute")) {
                        add(sql);
                    }
                    try {
                        Object result = method.invoke(target, arguments);
                        Class<?> returned = method.getReturnType();
                        return returned == Connection.class || Statement.class.isAssignableFrom(returned)
                                ? proxy(returned, result, sql)
                                : result;
                    } catch (InvocationTargetException e) {
                        throw e.getTargetException();
                    }
                });
    }
}
