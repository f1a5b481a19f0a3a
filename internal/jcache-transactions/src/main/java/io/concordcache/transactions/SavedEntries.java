package io.concordcache.transactions;

import io.concordcache.spi.CacheAccess;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The entries of one cache that precautions have removed, and that come back if their methods turn out to have changed nothing. Not thread-safe. */
final class SavedEntries {
    /** The outcomes of the transaction after which an entry is still right. */
    enum When {
        ALWAYS,
        AFTER_ROLLBACK
    }

    private final CacheAccess.Update update;
    private final Set<Object> saved = new HashSet<>();
    private final Map<Object, When> unchanged = new HashMap<>();

    SavedEntries(CacheAccess.Update update) {
        this.update = update;
    }

    /** See {@link CacheAccess.Update#save}. */
    void save(List<Object> ids, boolean mayWait) {
        if (!ids.isEmpty()) {
            update.save(ids, mayWait);
            saved.addAll(ids);
        }
    }

    /** Precedes a change of the entry. */
    void forget(Object id) {
        saved.remove(id);
    }

    void forgetAll() {
        saved.clear();
    }

    void markUnchanged(Object id, When when) {
        unchanged.put(id, when);
    }

    /** Precedes the end of the update. */
    void restore(boolean isCommitted) {
        unchanged.forEach((id, when) -> {
            if (saved.contains(id) && (when == When.ALWAYS || !isCommitted)) {
                update.restore(id);
            }
        });
    }
}
