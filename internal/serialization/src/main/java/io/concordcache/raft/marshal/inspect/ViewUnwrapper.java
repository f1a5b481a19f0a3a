package io.concordcache.raft.marshal.inspect;

import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds what the JDK's collection views wrap, which only serialization reveals: it is the second object written. Not thread-safe. */
public final class ViewUnwrapper {
    private final List<Object> written = new ArrayList<>();
    private @Nullable ObjectOutputStream out;

    /** Returns the backing collection or array; a copy if that is an immutable collection. */
    public Object backingOf(Object view) {
        try {
            ObjectOutputStream stream = out == null ? open() : out;
            out = stream;
            written.clear();
            stream.writeObject(view);
            if (written.size() < 2) { // an earlier view has the same backing collection
                written.clear();
                stream.reset();
                stream.writeObject(view);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Object backing = written.get(1);
        if (!backing.getClass().getName().equals("java.util.CollSer")) {
            return backing;
        }
        // The serialization proxy of an immutable collection, for which any copy will do.
        if (view instanceof Map<?, ?> map) {
            return new LinkedHashMap<>(map);
        }
        return view instanceof Set<?> set ? new LinkedHashSet<>(set) : new ArrayList<>((Collection<?>) view);
    }

    private ObjectOutputStream open() throws IOException {
        return new ObjectOutputStream(OutputStream.nullOutputStream()) {
            {
                enableReplaceObject(true);
            }

            @Override
            protected @Nullable Object replaceObject(Object object) {
                written.add(object);
                return written.size() == 1 ? object : null;
            }
        };
    }
}
