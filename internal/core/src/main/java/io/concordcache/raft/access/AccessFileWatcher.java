package io.concordcache.raft.access;

import io.concordcache.raft.store.StartException;
import io.concordcache.raft.tls.FileChangeDetector;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds a member's current grants, and reloads them when the access file changes. Thread-safe, except for
 * {@link #reloadIfChanged}.
 */
public final class AccessFileWatcher {
    private static final Logger LOG = LoggerFactory.getLogger(AccessFileWatcher.class);

    private final Path file;
    private final FileChangeDetector watch;
    private volatile Grants grants;

    private AccessFileWatcher(Path file) {
        this.file = file;
        this.watch = new FileChangeDetector(List.of(file));
        this.grants = AccessFile.read(file);
    }

    /**
     * Reads the file.
     *
     * @throws StartException naming the file, the line and the problem
     */
    public static AccessFileWatcher open(Path file) {
        return new AccessFileWatcher(file);
    }

    public Grants grants() {
        return grants;
    }

    /**
     * Reloads the file if it has changed, and keeps the previous grants if it is invalid. Returns whether it was
     * reloaded.
     */
    public boolean reloadIfChanged() {
        if (!watch.hasChanged()) {
            return false;
        }
        try {
            grants = AccessFile.read(file);
            LOG.info("access: reloaded {}", file);
            return true;
        } catch (StartException e) {
            LOG.warn("access: cannot load the changed file; keeping the previous grants: {}", e.getMessage());
            return false;
        }
    }
}
