package io.concordcache.hibernate.transaction;

import java.util.ArrayList;
import java.util.List;

/**
 * The locks that Hibernate asks for before a bulk statement, whose SQL may show that they are not needed. Confined to the session's thread.
 */
public final class BulkCleanup {
    private final List<Runnable> locks = new ArrayList<>();
    private final List<Runnable> links = new ArrayList<>();

    BulkCleanup() {}

    public void add(Runnable locking) {
        locks.add(locking);
    }

    /** Adds a lock that an update does not need: links without a foreign key may lose or find their targets. */
    public void addLinks(Runnable locking) {
        links.add(locking);
    }

    /** Returns whether Hibernate has announced a statement that has not run yet. */
    public boolean isPending() {
        return !locks.isEmpty();
    }

    public void discardLinks() {
        links.clear();
    }

    public void discard() {
        locks.clear();
        links.clear();
    }

    /** Requests the locks. */
    public void run() {
        List<Runnable> due = new ArrayList<>(locks);
        due.addAll(links);
        discard();
        due.forEach(Runnable::run);
    }
}
