package io.concordcache.raft.marshal;

import io.concordcache.raft.marshal.inspect.JdkClassAllowList;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Reads one value that {@link InheritedStateWriter} has written. */
final class InheritedStateReader {
    private final GraphStreams streams;
    private final byte[] bytes;
    private final int streamEnd;
    private final GraphInput input;
    private final ClassFilter.GraphCheck pass;

    /** The previews of the objects that have not begun, and of those that have begun and not ended. */
    private final Deque<Object[]> upcoming = new ArrayDeque<>();

    private final Deque<Object[]> begun = new ArrayDeque<>();
    private final List<Object> owners = new ArrayList<>();
    private final List<Object> tables = new ArrayList<>();

    InheritedStateReader(GraphStreams streams, byte[] bytes) {
        this.streams = streams;
        this.bytes = bytes;
        this.streamEnd = ByteBuffer.wrap(bytes).getInt(bytes.length - Integer.BYTES);
        if (streamEnd < 1 || streamEnd > bytes.length - Integer.BYTES) {
            throw new MarshalException("the bytes are corrupt: the stream ends at " + streamEnd);
        }
        this.input = new GraphInput(bytes, 1, streamEnd - 1);
        this.pass = streams.filter().newGraphCheck();
    }

    Object read() throws IOException, ClassNotFoundException {
        int previewBytes = bytes.length - Integer.BYTES - streamEnd;
        if (previewBytes > 0) {
            Collections.addAll(upcoming, (Object[][]) streams.read(new GraphInput(bytes, streamEnd, previewBytes)));
        }
        try (GraphReader in =
                new GraphReader(input, streams.resolver(), pass, streams.depthLimit(), this::afterReading)) {
            Object value = Objects.requireNonNull(in.readObject());
            while (in.readObject() instanceof Object[] row) {
                owners.add(row[0]);
                restore(row[0], row, 1);
            }
            in.complete();
            in.rehash();
            return value;
        }
    }

    private Object afterReading(Object object) {
        // A view may wrap a lazy collection, and its own table is read separately.
        if ((object instanceof Set || object instanceof Map)
                && JdkClassAllowList.isJdk(object.getClass())
                && !object.getClass().getName().startsWith("java.util.Collections$")) {
            tables.add(object);
        }
        while (!upcoming.isEmpty() && (Integer) upcoming.element()[0] < streamEnd - input.available()) {
            begun.push(upcoming.remove());
        }
        if (!begun.isEmpty() && begun.element()[1].equals(object.getClass().getName())) {
            restore(object, begun.pop(), 2);
        }
        return object;
    }

    private void restore(Object owner, Object[] row, int from) {
        if (from == row.length) {
            return;
        }
        InheritedFields fields = InheritedFields.of(owner);
        if (fields == null) {
            throw MarshalException.ofOtherVersion("the superclasses of " + owner.getClass() + " have changed", null);
        }
        pass.check(owner.getClass());
        for (int i = from; i < row.length; i += 2) {
            fields.restore(owner, (String) row[i], row[i + 1]);
        }
    }

    /** Returns the objects with inherited fields, in the order of writing. */
    List<Object> owners() {
        return owners;
    }

    /** Returns whether the sets and maps work, and have not merged any of this many {@link #hashedKeys}. */
    boolean hasIntactTables(long keys) {
        return tables.stream().allMatch(HashTableRepair::findsItsKeys)
                && tables.stream().mapToLong(InheritedStateReader::hashedKeys).sum() >= keys;
    }

    static int hashedKeys(Object part) {
        return JdkClassAllowList.isJdk(part.getClass()) && HashTableRepair.isHashTable(part)
                ? HashTableRepair.keysOf(part).size()
                : 0;
    }
}
