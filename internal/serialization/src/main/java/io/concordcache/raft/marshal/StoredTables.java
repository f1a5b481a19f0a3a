package io.concordcache.raft.marshal;

import static io.concordcache.raft.marshal.inspect.SerialAccess.widthOf;
import static java.io.ObjectStreamConstants.SC_EXTERNALIZABLE;
import static java.io.ObjectStreamConstants.SC_WRITE_METHOD;
import static java.io.ObjectStreamConstants.TC_ARRAY;
import static java.io.ObjectStreamConstants.TC_BLOCKDATA;
import static java.io.ObjectStreamConstants.TC_BLOCKDATALONG;
import static java.io.ObjectStreamConstants.TC_CLASS;
import static java.io.ObjectStreamConstants.TC_CLASSDESC;
import static java.io.ObjectStreamConstants.TC_ENDBLOCKDATA;
import static java.io.ObjectStreamConstants.TC_ENUM;
import static java.io.ObjectStreamConstants.TC_LONGSTRING;
import static java.io.ObjectStreamConstants.TC_NULL;
import static java.io.ObjectStreamConstants.TC_OBJECT;
import static java.io.ObjectStreamConstants.TC_REFERENCE;
import static java.io.ObjectStreamConstants.TC_RESET;
import static java.io.ObjectStreamConstants.TC_STRING;
import static java.io.ObjectStreamConstants.baseWireHandle;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Lists the members that were written for each hash table of a serialization stream, without creating any object. The grammar is that of chapter 6 of the
 * Java Object Serialization Specification, in which each object has a number, its handle.
 */
final class StoredTables {
    /** Stands for a null member. */
    static final int NULL = -1;

    private static final String CONCURRENT = "java.util.concurrent.ConcurrentHashMap";
    private static final Set<String> TABLES =
            Set.of("java.util.HashSet", "java.util.HashMap", "java.util.Hashtable", CONCURRENT);

    /** @param members the handles of a set's elements, or of a map's alternating keys and values */
    record Table(int handle, List<Integer> members) {}

    /**
     * @param mayBeCyclic false if no object refers back to one that contains it
     * @param tables in the order in which they end; none if the stream violates the grammar
     */
    record Scan(boolean mayBeCyclic, List<Table> tables) {}

    private record Type(
            String name,
            int flags,
            int primitiveBytes,
            int references,
            @Nullable Type parent) {}

    private final ByteBuffer in;
    private final Map<Integer, Type> types = new HashMap<>();

    /** By handle, each of which takes at least a byte of the stream. Clearing a BitSet's highest bit would take linear time. */
    private final boolean[] incomplete;

    private final List<Table> tables = new ArrayList<>();
    private int handles;
    private boolean isCyclic;

    private StoredTables(ByteBuffer in) {
        this.in = in;
        this.incomplete = new boolean[in.remaining()];
    }

    static Scan scan(ByteBuffer stream) {
        try {
            return new StoredTables(stream).readStream();
        } catch (RuntimeException _) { // a class has omitted its fields, which the specification forbids
            return new Scan(true, List.of());
        }
    }

    private Scan readStream() {
        skip(Integer.BYTES);
        while (in.get(in.position()) == TC_RESET) { // the mark of inherited fields
            skip(1);
        }
        while (in.hasRemaining()) {
            var _ = readValue();
        }
        return new Scan(isCyclic, tables);
    }

    private int readValue() {
        return switch (in.get()) {
            case TC_NULL -> NULL;
            case TC_REFERENCE -> {
                int handle = in.getInt() - baseWireHandle;
                isCyclic |= incomplete[Objects.checkIndex(handle, handles)];
                yield handle;
            }
            case TC_STRING -> skipText(in.getChar());
            case TC_LONGSTRING -> skipText(in.getLong());
            case TC_CLASSDESC -> readDescriptor();
            case TC_CLASS -> {
                var _ = readValue();
                yield handles++;
            }
            case TC_ENUM -> readComposite((_, _) -> readValues(1));
            case TC_ARRAY -> readComposite((type, _) -> readElements(type.name.charAt(1), in.getInt()));
            case TC_OBJECT -> readComposite(this::readData);
            default -> throw new IllegalArgumentException("no value at " + in.position());
        };
    }

    private interface Content {
        void read(Type type, int handle);
    }

    private int readComposite(Content content) {
        Type type = Objects.requireNonNull(types.get(readValue()));
        int handle = handles++;
        incomplete[handle] = true;
        content.read(type, handle);
        incomplete[handle] = false;
        return handle;
    }

    private int readDescriptor() {
        byte[] name = new byte[in.getChar()];
        in.get(name);
        skip(Long.BYTES);
        int handle = handles++;
        int flags = in.get();
        int primitiveBytes = 0;
        int references = 0;
        for (int fields = in.getChar(); fields > 0; fields--) {
            int width = widthOf(in.get());
            skip(in.getChar());
            primitiveBytes += width;
            if (width == 0) {
                references++;
                readValues(1); // the field's type
            }
        }
        var _ = readCustomData();
        Type parent = types.get(readValue());
        types.put(
                handle, new Type(new String(name, StandardCharsets.UTF_8), flags, primitiveBytes, references, parent));
        return handle;
    }

    private void readElements(char code, int length) {
        skip((long) length * widthOf(code));
        readValues(widthOf(code) == 0 ? length : 0);
    }

    private void readData(Type type, int handle) {
        if ((type.flags & SC_EXTERNALIZABLE) != 0) {
            var _ = readCustomData();
            return;
        }
        if (type.parent != null) {
            readData(type.parent, handle);
        }
        skip(type.primitiveBytes);
        readValues(type.references);
        if ((type.flags & SC_WRITE_METHOD) != 0) {
            List<Integer> members = readCustomData();
            if (TABLES.contains(type.name)) {
                int terminators = type.name.equals(CONCURRENT) ? 2 : 0;
                tables.add(new Table(handle, members.subList(0, members.size() - terminators)));
            }
        }
    }

    /** Returns the objects among what a class has written itself. */
    private List<Integer> readCustomData() {
        List<Integer> objects = new ArrayList<>();
        for (byte code = in.get(); code != TC_ENDBLOCKDATA; code = in.get()) {
            switch (code) {
                case TC_BLOCKDATA -> skip(Byte.toUnsignedInt(in.get()));
                case TC_BLOCKDATALONG -> skip(in.getInt());
                default -> {
                    in.position(in.position() - 1);
                    objects.add(readValue());
                }
            }
        }
        return objects;
    }

    private void readValues(int count) {
        for (int i = 0; i < count; i++) {
            var _ = readValue();
        }
    }

    private int skipText(long length) {
        skip(length);
        return handles++;
    }

    private void skip(long bytes) {
        in.position(in.position() + (int) Objects.checkIndex(bytes, in.remaining() + 1L));
    }
}
