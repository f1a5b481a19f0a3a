package io.concordcache.hibernate.compat.conversion;

import io.concordcache.hibernate.compat.reflect.Members;
import io.concordcache.hibernate.compat.reflect.Proxies;
import io.concordcache.raft.marshal.ImmutableTypes;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.CallableStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Calendar;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.metamodel.mapping.JdbcMapping;
import org.hibernate.type.descriptor.ValueExtractor;
import org.hibernate.type.descriptor.WrapperOptions;
import org.jspecify.annotations.Nullable;

/**
 * Records what an application's type reads from its column, and replays that for a hit. A recording is an array: the names of the calls in one string,
 * and then their results.
 */
public final class RecordedReads {
    /** What PostgreSQL's driver returns for JSON and other types that JDBC lacks. */
    public static final String DRIVER_OBJECT = "org.postgresql.util.PGobject";

    private static final String SEPARATOR = ",";
    private static final String WAS_NULL = "wasNull";
    private static final int REPLAYED_COLUMN = 1;

    private RecordedReads() {}

    /** Makes a type report its reads to the session's {@link RowRecord}, unless it already does. */
    static synchronized void install(JdbcMapping type, RowRecord.Finder records) {
        Members.fields(type.getClass())
                .filter(field -> field.getType() == ValueExtractor.class && field.trySetAccessible())
                .forEach(field -> {
                    if (Members.get(field, type) instanceof ValueExtractor<?> own && !(own instanceof Extractor)) {
                        Members.set(field, type, new Extractor(own, records));
                    }
                });
    }

    /** Returns whether these are recordings of different calls, whose results cannot be compared. */
    public static boolean differInCalls(@Nullable Object one, @Nullable Object other) {
        return one instanceof Object[] some && other instanceof Object[] others && !Objects.equals(some[0], others[0]);
    }

    /** Returns whether this is a recording that shows a null in the column. */
    static boolean isOfNull(@Nullable Object recording) {
        if (!(recording instanceof Object[] results)) {
            return false;
        }
        int wasNull = new Player(results).calls.indexOf(WAS_NULL);
        return wasNull < 0 ? Arrays.asList(results).contains(null) : Boolean.TRUE.equals(results[wasNull + 1]);
    }

    /** Runs the type's code. Throws {@link IllegalStateException} if that fails, or makes a call that was not recorded. */
    static @Nullable Object replay(JdbcMapping type, Object[] recording, SharedSessionContractImplementor session) {
        ValueExtractor<?> extractor = type.getJdbcValueExtractor();
        Player player = new Player(recording);
        try {
            Object value = (extractor instanceof Extractor recorder ? recorder.target : extractor)
                    .extract(resultSet(player), REPLAYED_COLUMN, session);
            if (player.hasFailed) {
                throw new SQLException("the type has ignored a failed call");
            }
            return value;
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private static ResultSet resultSet(InvocationHandler handler) {
        return (ResultSet)
                Proxy.newProxyInstance(ResultSet.class.getClassLoader(), new Class<?>[] {ResultSet.class}, handler);
    }

    /** Returns null unless the call reads the given column. */
    private static @Nullable String nameOf(Method method, Object @Nullable [] arguments, int column) {
        String name = method.getName();
        if (arguments == null) {
            return name.equals(WAS_NULL) ? name : null;
        }
        if (!name.startsWith("get") || !Integer.valueOf(column).equals(arguments[0])) {
            return null;
        }
        return switch (arguments[arguments.length - 1]) {
            case Class<?> type -> name + " " + type.getName();
            case Calendar calendar -> name + " " + calendar.getTimeZone().getID();
            case null, default -> arguments.length == 1 ? name : null;
        };
    }

    /** Returns {@link RowRecord#UNRECORDABLE} for a stream, a locator or an unknown object of the driver. */
    @SuppressWarnings("JavaUtilDate") // JDBC returns it
    private static @Nullable Object copyOf(@Nullable Object result) {
        return switch (result) {
            case null -> null;
            case byte[] bytes -> bytes.clone();
            case Date date -> date.clone();
            case Object any when ImmutableTypes.isLeaf(any) -> any;
            case Object any
            when any.getClass().getName().equals(DRIVER_OBJECT) ->
                Members.get(Members.require(any.getClass(), "clone/0"), any);
            default -> RowRecord.UNRECORDABLE;
        };
    }

    private static final class Recorder implements InvocationHandler {
        private final ResultSet rows;
        private final int column;
        private final Map<String, @Nullable Object> results = new LinkedHashMap<>();
        private boolean isComplete = true;

        Recorder(ResultSet rows, int column) {
            this.rows = rows;
            this.column = column;
        }

        @Override
        public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments) throws Throwable {
            Object result = new Proxies.Invocation(rows, method, arguments).proceed();
            String name = nameOf(method, arguments, column);
            if (name == null) {
                isComplete &= method.getDeclaringClass() == Object.class;
            } else {
                results.put(name, copyOf(result));
            }
            return result;
        }

        Object recording() {
            return isComplete && !results.containsValue(RowRecord.UNRECORDABLE)
                    ? Stream.concat(Stream.of(String.join(SEPARATOR, results.keySet())), results.values().stream())
                            .toArray()
                    : RowRecord.UNRECORDABLE;
        }
    }

    private static final class Player implements InvocationHandler {
        private final Object[] recording;
        private final List<String> calls;
        private boolean hasFailed;

        Player(Object[] recording) {
            this.recording = recording;
            calls = List.of(((String) recording[0]).split(SEPARATOR, -1));
        }

        @Override
        public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments) throws SQLException {
            String name = nameOf(method, arguments, REPLAYED_COLUMN);
            int position = name == null ? -1 : calls.indexOf(name);
            if (position < 0) {
                hasFailed = true;
                throw new SQLException("the cache has no result for " + method.getName());
            }
            return copyOf(recording[position + 1]);
        }
    }

    private record Extractor(ValueExtractor<?> target, RowRecord.Finder records) implements ValueExtractor<Object> {
        @Override
        public @Nullable Object extract(ResultSet rows, int column, WrapperOptions options) throws SQLException {
            RowRecord row = records.of(options.getSession());
            if (row == null) {
                return target.extract(rows, column, options);
            }
            Recorder recorder = new Recorder(rows, column);
            Object value = target.extract(resultSet(recorder), column, options);
            row.addReads(column, value, recorder.recording());
            return value;
        }

        @Override
        public @Nullable Object extract(CallableStatement call, int index, WrapperOptions options) throws SQLException {
            return target.extract(call, index, options);
        }

        @Override
        public @Nullable Object extract(CallableStatement call, String name, WrapperOptions options)
                throws SQLException {
            return target.extract(call, name, options);
        }
    }
}
