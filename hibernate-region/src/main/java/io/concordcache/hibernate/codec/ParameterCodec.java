package io.concordcache.hibernate.codec;

import io.concordcache.hibernate.compat.query.ParameterRecorder;
import io.concordcache.hibernate.sql.BuiltInNames;
import io.concordcache.raft.marshal.BuiltInCodec;
import io.concordcache.raft.marshal.EncodingWriter;
import io.concordcache.raft.marshal.Marshaller;
import io.concordcache.raft.marshal.copy.OmittedFields;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.ObjectOutputStream;
import java.io.Reader;
import java.io.Serializable;
import java.sql.Blob;
import java.sql.Clob;
import java.sql.Time;
import java.sql.Timestamp;
import java.util.Calendar;
import java.util.Date;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Encodes the JDBC parameters of a query for its key. The bytes are equal only if the driver receives equal values, and are never decoded. */
final class ParameterCodec {
    private static final byte NULL = 0;
    private static final byte INTEGER = 1;
    private static final byte BUILT_IN = 2;
    private static final byte ARRAY = 3;
    private static final byte TIMESTAMP = 4;
    private static final byte DATE = 5;
    private static final byte TIME = 6;
    private static final byte CALENDAR = 7;
    private static final byte SERIALIZED = 8;

    private final EncodingWriter out;
    private final Marshaller marshaller;

    ParameterCodec(EncodingWriter out, Marshaller marshaller) {
        this.out = out;
        this.marshaller = marshaller;
    }

    /** Returns false if a value has no reliable bytes, or may stand for the current time. */
    boolean write(List<ParameterRecorder.Call> calls) {
        out.writeVarLong(calls.size());
        for (ParameterRecorder.Call call : calls) {
            out.writeInt(call.setter().hashCode()); // no two of JDBC's setters share it
            @Nullable Object[] arguments = call.arguments();
            out.writeByte(arguments.length);
            for (int i = 0; i < arguments.length; i++) {
                if (!((i == 2 && arguments[i] instanceof Calendar zone)
                        ? writeCalendar(zone)
                        : writeValue(arguments[i]))) {
                    return false;
                }
            }
        }
        return true;
    }

    @SuppressWarnings("JavaUtilDate") // JDBC's types
    private boolean writeValue(@Nullable Object value) {
        if (value == null) {
            out.writeByte(NULL);
        } else if (value instanceof Integer number) {
            out.writeByte(INTEGER).writeVarLong(Integer.toUnsignedLong(number));
        } else if (value instanceof String text && BuiltInNames.isRelativeTime(text)) {
            return false;
        } else if (value instanceof String || value instanceof Boolean || BuiltInCodec.of(value.getClass()) != null) {
            out.writeByte(BUILT_IN).writeNested(marshaller.marshal(value));
        } else if (value instanceof Object[] elements) {
            out.writeByte(ARRAY).writeVarLong(elements.length);
            for (Object element : elements) {
                if (!writeValue(element)) {
                    return false;
                }
            }
        } else if (value.getClass() == Timestamp.class) {
            Timestamp time = (Timestamp) value;
            out.writeByte(TIMESTAMP).writeLong(time.getTime()).writeInt(time.getNanos());
        } else if (value.getClass() == java.sql.Date.class || value.getClass() == Time.class) {
            out.writeByte(value instanceof Time ? TIME : DATE).writeLong(((Date) value).getTime());
        } else {
            return writeSerialized(value);
        }
        return true;
    }

    /** The calendar of {@code setTimestamp} and its siblings only gives the time zone. Its own time is that of its creation. */
    private boolean writeCalendar(Calendar calendar) {
        out.writeByte(CALENDAR);
        return writeValue(calendar.getCalendarType())
                && writeValue(calendar.getTimeZone().getID());
    }

    /** Drivers' own wrappers, such as PGobject, take this path. It needs no class filter, because nobody reads the bytes. */
    private boolean writeSerialized(Object value) {
        boolean isStream = value instanceof InputStream
                || value instanceof Reader
                || value instanceof Blob
                || value instanceof Clob;
        if (isStream || !(value instanceof Serializable) || OmittedFields.existIn(value)) {
            return false;
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream stream = new ObjectOutputStream(bytes)) {
            stream.writeObject(value);
        } catch (IOException | RuntimeException e) {
            return false;
        }
        out.writeByte(SERIALIZED).writeNested(bytes.toByteArray());
        return true;
    }
}
