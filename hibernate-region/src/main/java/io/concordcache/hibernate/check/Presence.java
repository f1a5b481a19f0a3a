package io.concordcache.hibernate.check;

import io.concordcache.raft.core.value.Bytes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What a running instance publishes about itself.
 *
 * @param handled for each {@link Signal}, the latest version that it has acted on
 * @param digest that of the fingerprint to which its regions correspond
 * @param hasSwitched whether one of its own connections has switched to a tenant
 * @param regions the names of the caches that it clears if the database changes
 * @param rewritten the tables on which a statement inspector has rewritten its own statements
 * @param primaries those that it has seen; empty unless it makes or holds a {@link CacheClaim}
 */
record Presence(
        Map<Signal, Long> handled,
        String digest,
        boolean hasSwitched,
        Set<String> regions,
        Set<String> rewritten,
        Set<String> primaries) {
    private static final int FORMAT = 1;

    Presence withHandled(Map<Signal, Long> versions) {
        return new Presence(Map.copyOf(versions), digest, hasSwitched, regions, rewritten, primaries);
    }

    boolean hasHandled(Signal signal, long version) {
        return handled.getOrDefault(signal, 0L) >= version;
    }

    /** Returns whether it has watched a region, and has seen the database as the caller does. */
    boolean vouchesFor(String region, String ownDigest) {
        return digest.equals(ownDigest) && regions.contains(region);
    }

    Bytes encode() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeByte(FORMAT);
            for (Signal signal : Signal.values()) {
                out.writeLong(handled.getOrDefault(signal, 0L));
            }
            out.writeUTF(digest);
            out.writeBoolean(hasSwitched);
            writeNames(out, regions);
            writeNames(out, rewritten);
            writeNames(out, primaries);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Bytes.wrap(bytes.toByteArray());
    }

    private static void writeNames(DataOutputStream out, Set<String> names) throws IOException {
        out.writeInt(names.size());
        for (String name : new TreeSet<>(names)) {
            out.writeUTF(name);
        }
    }

    private static Set<String> readNames(DataInputStream in) throws IOException {
        Set<String> names = new HashSet<>();
        for (int left = in.readInt(); left > 0; left--) {
            names.add(in.readUTF());
        }
        return names;
    }

    /** Returns null for another format. A later release may append fields. */
    static @Nullable Presence decode(Bytes value) {
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(value.unwrap()))) {
            if (in.readByte() != FORMAT) {
                return null;
            }
            Map<Signal, Long> handled = new EnumMap<>(Signal.class);
            for (Signal signal : Signal.values()) {
                handled.put(signal, in.readLong());
            }
            String digest = in.readUTF();
            boolean hasSwitched = in.readBoolean();
            return new Presence(handled, digest, hasSwitched, readNames(in), readNames(in), readNames(in));
        } catch (IOException _) {
            return null;
        }
    }
}
