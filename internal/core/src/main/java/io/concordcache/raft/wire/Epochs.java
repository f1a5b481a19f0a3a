package io.concordcache.raft.wire;

import io.concordcache.raft.core.value.Stamp;
import java.util.ArrayList;
import java.util.List;

/**
 * The newest epochs of a log, oldest first. An epoch is a run of committed entries from one leader, and its id depends on all earlier
 * epochs. So two logs that have the same epoch at an index are equal up to that index, even if terms and indexes were reused.
 */
public record Epochs(List<Epoch> all) {
    /** The feature level from which a log has epochs, and its snapshots record them. */
    public static final int LEVEL = 4;

    /** The epochs of a log below that level. */
    public static final Epochs NONE = new Epochs(List.of());

    /** The number of epochs that are retained. */
    static final int LIMIT = 512;

    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    /**
     * One epoch.
     *
     * @param id never 0
     * @param stampBefore the timestamp of the last operation before it
     */
    public record Epoch(long firstIndex, long id, long stampBefore) {}

    public Epochs {
        all = List.copyOf(all);
    }

    /** Returns these epochs and one that begins with the entry that has this index and hash. */
    public Epochs begin(long index, long entryHash, long stampBefore) {
        long id = Long.rotateLeft((lastId() + index) * MULTIPLIER, Integer.SIZE) + entryHash;
        List<Epoch> next = new ArrayList<>(all.subList(all.size() < LIMIT ? 0 : 1, all.size()));
        next.add(new Epoch(index, id == 0 ? 1 : id, stampBefore));
        return new Epochs(next);
    }

    /** Returns the id of the newest epoch, or 0 if there is none. */
    public long lastId() {
        return idAt(Long.MAX_VALUE);
    }

    /** Returns the index at which the newest epoch begins, or 0 if there is none. */
    public long lastFirstIndex() {
        return all.isEmpty() ? 0 : all.get(all.size() - 1).firstIndex();
    }

    /** Returns the id of the epoch of an applied entry, or 0 if it precedes these epochs. */
    public long idAt(long index) {
        for (int i = all.size() - 1; i >= 0; i--) {
            if (all.get(i).firstIndex() <= index) {
                return all.get(i).id();
            }
        }
        return 0;
    }

    /** Returns whether two logs are known to differ at an index that both have reached. */
    public boolean differsAt(long index, Epochs other) {
        return covers(index) && other.covers(index) && idAt(index) != other.idAt(index);
    }

    private boolean covers(long index) {
        return all.size() < LIMIT || all.get(0).firstIndex() <= index;
    }

    /** Returns the timestamp of the last operation that two different logs are known to share. */
    public long lastSharedStamp(Epochs other) {
        for (int i = all.size() - 1; i >= 0; i--) {
            int shared = other.all.indexOf(all.get(i));
            if (shared >= 0) {
                return Math.min(endStamp(i), other.endStamp(shared));
            }
        }
        return Stamp.ZERO;
    }

    private long endStamp(int position) {
        return position + 1 < all.size() ? all.get(position + 1).stampBefore() : Long.MAX_VALUE;
    }

    void writeTo(ByteWriter out) {
        out.writeVarLong(all.size());
        for (Epoch epoch : all) {
            out.writeVarLong(epoch.firstIndex());
            out.writeLong(epoch.id());
            out.writeLong(epoch.stampBefore());
        }
    }

    static Epochs readFrom(ByteReader in) {
        List<Epoch> all = new ArrayList<>();
        for (int left = in.readCount(); left > 0; left--) {
            all.add(new Epoch(in.readVarLong(), in.readLong(), in.readLong()));
        }
        return new Epochs(all);
    }
}
