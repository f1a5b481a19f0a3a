package io.concordcache.faults;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.store.ChangeListener;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A listener that checks that each change of a key arrives exactly once and in order, unless a gap is reported. A key
 * is checked from the first change received.
 */
final class ListenerChecker implements ChangeListener {
    /** The maximum number of findings kept. */
    private static final int MOST = 20;

    private static final long NOTHING = 0;

    private final String cache;
    private final boolean hasOneClock;
    /** The last version received for each key. */
    private final Map<Bytes, Long> versions = new HashMap<>();

    private final List<String> wrong = new ArrayList<>();
    private long lastStamp;
    private long events;
    private long gaps;

    ListenerChecker(String cache) {
        this(cache, true);
    }

    /** @param hasOneClock false for a partitioned cache, whose timestamps are ordered only per key */
    ListenerChecker(String cache, boolean hasOneClock) {
        this.cache = cache;
        this.hasOneClock = hasOneClock;
    }

    private static long version(@Nullable Entry entry) {
        return entry == null ? NOTHING : entry.version();
    }

    @Override
    public synchronized void changed(Change change) {
        events++;
        if (hasOneClock && change.stamp() < lastStamp) {
            wrong(change + " came after a change with timestamp " + lastStamp);
        }
        lastStamp = change.stamp();
        switch (change.kind()) {
            case CLEARED, DESTROYED -> versions.replaceAll((key, version) -> NOTHING);
            case CREATED, UPDATED, REMOVED, EXPIRED, EVICTED, TOUCHED -> {
                long before = version(change.before());
                Long known = versions.put(change.key(), version(change.after()));
                if (known != null && known != before) {
                    wrong(change + " changed version " + before + ", but version " + known + " was received last");
                }
            }
        }
    }

    @Override
    public synchronized void missed() {
        gaps++;
        versions.clear();
        lastStamp = 0;
    }

    private void wrong(String what) {
        if (wrong.size() < MOST) {
            wrong.add("listener of " + cache + ": " + what);
        }
    }

    /** Returns and clears the findings. */
    synchronized List<String> takeFindings() {
        List<String> all = List.copyOf(wrong);
        wrong.clear();
        return all;
    }

    synchronized long events() {
        return events;
    }

    synchronized long gaps() {
        return gaps;
    }

    /** Returns the last version received for each key. */
    synchronized Map<Bytes, Long> versions() {
        return new HashMap<>(versions);
    }
}
