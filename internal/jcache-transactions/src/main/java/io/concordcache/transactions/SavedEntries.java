package io.concordcache.transactions;

import io.concordcache.spi.CacheAccess;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The entries of one cache that precautions have removed, and that come back if their methods turn out to have changed nothing. Not thread-safe. */
final class SavedEntries {
    private final CacheAccess.Update update;
    private final Set<Object> saved = new HashSet<>();
    private final Set<Object> unchanged = new HashSet<>();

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

    void markUnchanged(Object id) {
        unchanged.add(id);
    }

    /** Precedes the end of the update. */
    void restore() {
        unchanged.stream().filter(saved::contains).forEach(update::restore);
    }
}
