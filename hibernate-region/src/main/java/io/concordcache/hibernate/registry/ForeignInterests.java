package io.concordcache.hibernate.registry;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/** What this instance must lock for others, and which of its commits still rely on an earlier state of that. One thread updates it, and any may commit. */
final class ForeignInterests {
    /** One state, with the number of commits that rely on it. */
    final class Snapshot {
        private final Profile profile;
        private final Map<String, Profile> byTable;
        private final AtomicInteger commits = new AtomicInteger();

        private Snapshot(Profile profile) {
            this.profile = profile;
            byTable = profile.byTable();
        }

        Profile all() {
            return profile;
        }

        Profile on(String table) {
            return byTable.getOrDefault(table, Profile.EMPTY);
        }

        /** Must be called once for each {@link #beginCommit}. */
        void endCommit() {
            if (commits.decrementAndGet() == 0 && !equals(current)) {
                onOutdatedEnd.run();
            }
        }
    }

    private final Runnable onOutdatedEnd;
    private final List<Snapshot> outdated = new CopyOnWriteArrayList<>();
    private volatile Snapshot current = new Snapshot(Profile.EMPTY);
    private volatile boolean hasCommitted;

    /** @param onOutdatedEnd follows the last commit that has relied on an earlier state, and must not block */
    ForeignInterests(Runnable onOutdatedEnd) {
        this.onOutdatedEnd = onOutdatedEnd;
    }

    /** Counts the commit before it checks that the state is current, so that an update sees either the commit, or the commit sees the update. */
    Snapshot beginCommit() {
        if (!hasCommitted) {
            hasCommitted = true;
        }
        while (true) {
            Snapshot seen = current;
            seen.commits.incrementAndGet();
            if (seen.equals(current)) {
                return seen;
            }
            seen.endCommit();
        }
    }

    Profile profile() {
        return current.profile;
    }

    void update(Profile profile) {
        Snapshot before = current;
        if (!profile.equals(before.profile)) {
            outdated.add(before);
            current = new Snapshot(profile);
        }
    }

    boolean hasCommitted() {
        return hasCommitted;
    }

    boolean hasOutdatedCommits() {
        outdated.removeIf(each -> each.commits.get() == 0);
        return !outdated.isEmpty();
    }

    boolean hasCommits() {
        return current.commits.get() > 0 || hasOutdatedCommits();
    }
}
