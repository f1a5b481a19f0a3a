package io.concordcache.raft.wire;

import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.ExpiryRule;
import io.concordcache.raft.core.value.LockId;
import io.concordcache.raft.core.value.Slot;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Encodes and decodes the values of the core that commands, responses and snapshots share. */
final class CoreValueCodec {

    private CoreValueCodec() {}

    static void writeLockId(ByteWriter out, LockId id) {
        out.writeLong(id.owner());
        out.writeVarLong(id.number());
    }

    static LockId readLockId(ByteReader in) {
        return new LockId(in.readLong(), in.readVarLong());
    }

    static void writeSlot(ByteWriter out, Slot slot) {
        out.writeLong(slot.cacheId());
        out.writeBytes(slot.key());
    }

    static Slot readSlot(ByteReader in) {
        return new Slot(in.readLong(), in.readBytes());
    }

    static void writeSlots(ByteWriter out, List<Slot> slots) {
        out.writeVarLong(slots.size());
        slots.forEach(slot -> writeSlot(out, slot));
    }

    static List<Slot> readSlots(ByteReader in) {
        int count = in.readCount();
        List<Slot> slots = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            slots.add(readSlot(in));
        }
        return slots;
    }

    static void writeIds(ByteWriter out, List<Long> ids) {
        out.writeVarLong(ids.size());
        ids.forEach(out::writeLong);
    }

    static List<Long> readIds(ByteReader in) {
        int count = in.readCount();
        List<Long> ids = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            ids.add(in.readLong());
        }
        return ids;
    }

    /**
     * Writes 0 for by rule, 1 for unchanged, 2 for eternal, or else milliseconds + 3, so that the common cases take one
     * byte.
     */
    static void writeExpiry(ByteWriter out, Expiry expiry) {
        out.writeVarLong(
                expiry.millis() == Expiry.NEVER ? 2 : expiry.millis() < 0 ? expiry.millis() + 2 : expiry.millis() + 3);
    }

    static Expiry readExpiry(ByteReader in) {
        long code = in.readVarLong();
        if (code == 0 || code == 1) {
            return new Expiry(code - 2);
        }
        long millis = code == 2 ? Expiry.NEVER : code - 3;
        if (millis < 0) {
            throw new CorruptDataException("not an expiry: " + Long.toUnsignedString(code));
        }
        return new Expiry(millis);
    }

    static void writeDefinition(ByteWriter out, CacheDefinition definition) {
        out.writeString(definition.name());
        writeExpiry(out, definition.expiry().onCreation());
        writeExpiry(out, definition.expiry().onAccess());
        writeExpiry(out, definition.expiry().onUpdate());
        out.writeVarLong(definition.maxEntries());
        out.writeVarLong(definition.maxBytes());
        out.writeVarLong(definition.attributes().size());
        for (Map.Entry<String, String> attribute : definition.attributes().entrySet()) {
            out.writeString(attribute.getKey());
            out.writeString(attribute.getValue());
        }
    }

    static CacheDefinition readDefinition(ByteReader in) {
        String name = in.readString();
        try {
            ExpiryRule rule = new ExpiryRule(readExpiry(in), readExpiry(in), readExpiry(in));
            long maxEntries = in.readVarLong();
            long maxBytes = in.readVarLong();
            int count = in.readCount();
            TreeMap<String, String> attributes = new TreeMap<>();
            for (int i = 0; i < count; i++) {
                attributes.put(in.readString(), in.readString());
            }
            return new CacheDefinition(name, rule, maxEntries, maxBytes, attributes);
        } catch (IllegalArgumentException e) {
            throw new CorruptDataException("not a cache definition: " + e.getMessage(), e);
        }
    }
}
