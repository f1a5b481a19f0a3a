package io.concordcache.hibernate.transaction;

import io.concordcache.hibernate.store.RoleHandle;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.hibernate.SessionEventListener;
import org.hibernate.engine.spi.SharedSessionContractImplementor;

/** What a session knows of the rows that it writes, beyond Hibernate's own state. Confined to the session's thread. */
public final class SessionRows {
    private static final int MAX_NEW_ROWS = 100_000;

    private final SharedSessionContractImplementor session;

    private final Map<RoleHandle, Integer> selects = new HashMap<>();
    private final Set<RoleHandle> inserted = new HashSet<>();

    private final Set<String> updatedTables = new HashSet<>();
    private final Set<String> ignoredSpaces = new HashSet<>();
    private final Set<List<Object>> newRows = new HashSet<>();

    /** The number of the first transaction that has changed rows of each role. */
    private final Map<RoleHandle, Long> firstChanges = new HashMap<>();

    private final Map<Object, Integer> balances = new HashMap<>();
    private final List<Runnable> postponed = new ArrayList<>();
    private boolean observesFlushes;
    private long transactionNumber;
    private long lastRollbackStart;

    SessionRows(SharedSessionContractImplementor session) {
        this.session = session;
    }

    public void recordNewRow(String rootEntity, Object id) {
        if (newRows.size() > MAX_NEW_ROWS) {
            newRows.clear();
        }
        newRows.add(Arrays.asList(rootEntity, id));
    }

    /** Returns true only for a row that this transaction has inserted. */
    public boolean isNewRow(String rootEntity, Object id) {
        return newRows.contains(List.of(rootEntity, id));
    }

    /** Counts a select for the role's keys, and returns their number in this transaction. */
    public int countSelect(RoleHandle role) {
        return selects.merge(role, 1, Integer::sum);
    }

    public void recordInsert(RoleHandle role) {
        inserted.add(role);
    }

    boolean hasInserted(RoleHandle role) {
        return inserted.contains(role);
    }

    /** Notes a query space whose changes the statements lock themselves, so that Hibernate's reports of it add nothing. */
    public void ignoreReportsOf(String space) {
        ignoredSpaces.add(space);
    }

    public boolean ignoresReportsOf(String space) {
        return ignoredSpaces.contains(space);
    }

    public void recordUpdate(String table) {
        updatedTables.add(table);
    }

    public boolean hasUpdated(String table) {
        return updatedTables.contains(table);
    }

    public void recordChange(RoleHandle role) {
        firstChanges.putIfAbsent(role, transactionNumber);
    }

    /** Returns whether the store may take one of the session's earlier transactions for a conflict. */
    public boolean hasChangedEarlier(RoleHandle role) {
        return firstChanges.getOrDefault(role, transactionNumber) < transactionNumber;
    }

    /** Counts an insert (1) or delete (-1) of a row, and runs {@code locking} unless the flush inserts it as often as it deletes it. */
    public void lockUnlessRestored(Object row, int count, Runnable locking) {
        balances.merge(row, count, Integer::sum);
        postpone(() -> {
            if (balances.getOrDefault(row, count) != 0) {
                locking.run();
            }
        });
    }

    /** Runs {@code locking} after the current insert or flush. The session's locks must be deferred. */
    public void postpone(Runnable locking) {
        postponed.add(locking);
        if (!observesFlushes) {
            observesFlushes = true;
            session.getEventListenerManager().addListener(new SessionEventListener() {
                @Override
                public void flushEnd(int entities, int collections) {
                    settle();
                }

                @Override
                public void partialFlushEnd(int entities, int collections) {
                    settle();
                }
            });
        }
    }

    /** Runs what was postponed. */
    public void settle() {
        if (!postponed.isEmpty()) {
            List<Runnable> due = List.copyOf(postponed);
            due.forEach(Runnable::run);
            postponed.clear();
            balances.clear();
        }
    }

    void recordRollback(long transactionStart) {
        lastRollbackStart = transactionStart;
    }

    /** Returns false if state that was read since this timestamp may have been rolled back. */
    public boolean isAfterRollbacks(long since) {
        return since > lastRollbackStart;
    }

    void afterCompletion() {
        transactionNumber++;
        selects.clear();
        inserted.clear();
        updatedTables.clear();
        ignoredSpaces.clear();
        newRows.clear();
        balances.clear();
        postponed.clear();
    }
}
