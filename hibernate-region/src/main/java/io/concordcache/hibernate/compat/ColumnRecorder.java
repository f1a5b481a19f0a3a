package io.concordcache.hibernate.compat;

import io.concordcache.hibernate.compat.connection.ConnectionObserver;
import io.concordcache.hibernate.compat.reflect.Proxies;
import io.concordcache.raft.marshal.copy.OmittedFields;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.io.StringWriter;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.sql.Array;
import java.sql.Blob;
import java.sql.Clob;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.SQLXML;
import java.sql.Struct;
import java.util.ArrayList;
import java.util.List;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.metamodel.mapping.JdbcMapping;
import org.hibernate.type.descriptor.ValueBinder;
import org.hibernate.type.descriptor.WrapperOptions;
import org.jspecify.annotations.Nullable;

/** Finds out what Hibernate would write to a column, by binding the value to a statement that only records its parameters. */
public final class ColumnRecorder implements InvocationHandler {
    private final List<@Nullable Object> parameters = new ArrayList<>();
    private final @Nullable SharedSessionContractImplementor session;

    private ColumnRecorder(@Nullable SharedSessionContractImplementor session) {
        this.session = session;
    }

    /**
     * Returns a list that is equal for two values only if their columns are, or null if the type cannot bind the value here.
     *
     * @param value as it goes to JDBC, after any converter
     */
    @SuppressWarnings("unchecked") // the value is of the binder's type
    public static @Nullable List<@Nullable Object> record(
            JdbcMapping type,
            Object value,
            SessionFactoryImplementor factory,
            @Nullable SharedSessionContractImplementor session) {
        ColumnRecorder recorder = new ColumnRecorder(session);
        PreparedStatement statement = (PreparedStatement) Proxy.newProxyInstance(
                PreparedStatement.class.getClassLoader(), new Class<?>[] {PreparedStatement.class}, recorder);
        try {
            ((ValueBinder<Object>) type.getJdbcValueBinder())
                    .bind(statement, value, 1, session == null ? withoutSession(factory) : session);
            return recorder.parameters;
        } catch (SQLException | RuntimeException e) {
            return null;
        }
    }

    /** Hibernate passes each user type the session, which few of them use. */
    private static WrapperOptions withoutSession(SessionFactoryImplementor factory) {
        return Proxies.of(
                WrapperOptions.class,
                factory.getWrapperOptions(),
                (method, arguments, invocation) -> method.equals("getSession") ? null : invocation.proceed());
    }

    @Override
    public @Nullable Object invoke(Object statement, Method method, Object @Nullable [] arguments) throws SQLException {
        if (method.getReturnType() == Connection.class && session != null) {
            return ConnectionObserver.connectionOf(session); // to create an array, or to tell the database's kind
        }
        if (arguments == null || !method.getName().startsWith("set")) {
            throw new SQLException("the statement only records parameters");
        }
        try {
            parameters.add(content(arguments));
        } catch (IOException e) {
            throw new SQLException(e);
        }
        return null;
    }

    private static @Nullable Object content(@Nullable Object parameter) throws SQLException, IOException {
        if (parameter instanceof Object[] elements) {
            List<@Nullable Object> contents = new ArrayList<>(elements.length);
            for (Object element : elements) {
                contents.add(content(element));
            }
            return contents;
        } else if (parameter instanceof byte[] bytes) {
            return ByteBuffer.wrap(bytes.clone());
        } else if (parameter instanceof InputStream stream) {
            return ByteBuffer.wrap(stream.readAllBytes());
        } else if (parameter instanceof Reader reader) {
            StringWriter text = new StringWriter();
            reader.transferTo(text);
            return text.toString();
        } else if (parameter instanceof Blob blob) {
            return content(blob.getBinaryStream());
        } else if (parameter instanceof Clob clob) {
            return content(clob.getCharacterStream());
        } else if (parameter instanceof SQLXML xml) {
            return xml.getString();
        } else if (parameter instanceof Array array) {
            return content(array.getArray());
        } else if (parameter instanceof Struct struct) {
            return content(struct.getAttributes());
        }
        // The equals of any other object may ignore a field that the driver sends. Drivers' own wrappers, such as
        // PGobject, have no omitted fields.
        if (OmittedFields.existIn(parameter)) {
            throw new SQLException("only the driver knows what it sends for this object");
        }
        return parameter;
    }
}
