package io.concordcache.raft.core;

import io.concordcache.raft.core.value.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The chunks received so far of a command that is too large for one log entry. Single writer; any thread may read. */
final class ChunkedTransfer {
    private final int count;
    private final long deadlineMillis;
    private volatile List<Bytes> parts;
    /** The last decoded command; null until the first decoding. */
    private volatile @Nullable Decoded whole;

    /** A decoded command, and the chunk that completed it. */
    private record Decoded(Bytes last, Command command) {}

    ChunkedTransfer(int count, long deadlineMillis) {
        this(count, deadlineMillis, List.of());
    }

    private ChunkedTransfer(int count, long deadlineMillis, List<Bytes> parts) {
        this.count = count;
        this.deadlineMillis = deadlineMillis;
        this.parts = parts;
    }

    int count() {
        return count;
    }

    List<Bytes> parts() {
        return parts;
    }

    long deadlineMillis() {
        return deadlineMillis;
    }

    boolean isNext(int index, int ofCount) {
        return index == parts.size() && ofCount == count;
    }

    void add(Bytes part) {
        List<Bytes> more = new ArrayList<>(parts);
        more.add(part);
        parts = List.copyOf(more);
    }

    /** Returns an upper bound on the command's size: no chunk is larger than the first. */
    long expectedBytes() {
        List<Bytes> received = parts;
        return received.isEmpty() ? 0 : (long) count * received.get(0).length();
    }

    /** Returns the total size of the chunks. */
    long bytes() {
        return parts.stream().mapToLong(Bytes::length).sum();
    }

    /**
     * Decodes the command from these chunks and the last one, without adding that. The result is cached, because a
     * leader needs it once to validate and once to apply the command.
     *
     * @throws RuntimeException from the reader if the chunks are not a valid command
     */
    Command completedWith(Bytes last, CommandReader reader) {
        Decoded known = whole;
        if (known != null && known.last().equals(last)) {
            return known.command();
        }
        List<Bytes> all = new ArrayList<>(parts);
        all.add(last);
        Command command = reader.read(assembled(all));
        whole = new Decoded(last, command);
        return command;
    }

    private static Bytes assembled(List<Bytes> parts) {
        byte[] all = new byte[parts.stream().mapToInt(Bytes::length).sum()];
        int position = 0;
        for (Bytes part : parts) {
            System.arraycopy(part.unwrap(), 0, all, position, part.length());
            position += part.length();
        }
        return Bytes.wrap(all);
    }

    ChunkedTransfer copy() {
        return new ChunkedTransfer(count, deadlineMillis, parts);
    }
}
