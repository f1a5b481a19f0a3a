package io.concordcache.raft.member.history;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lists the watched caches in the data directory, so that replaying the log after a restart rebuilds their history. It is only a hint:
 * without it, listeners read from other members or are notified of a gap. Thread-safe.
 */
public final class WatchFile {
    private static final Logger LOG = LoggerFactory.getLogger(WatchFile.class);

    private final @Nullable Path file;
    private List<Long> saved = List.of();

    /** Takes a null directory if no log survives a restart. */
    public WatchFile(@Nullable Path directory) {
        file = directory == null ? null : directory.resolve("watched-caches");
    }

    synchronized List<Long> load() {
        try {
            if (file != null && Files.exists(file)) {
                saved = Files.readAllLines(file).stream().map(Long::valueOf).toList();
            }
        } catch (IOException | NumberFormatException e) {
            LOG.debug("cannot read {}", file, e);
        }
        return saved;
    }

    synchronized void save(Supplier<List<Long>> watched) {
        List<Long> cacheIds = watched.get();
        try {
            if (file != null && !cacheIds.equals(saved)) {
                Files.write(file, cacheIds.stream().map(String::valueOf).toList());
                saved = cacheIds;
            }
        } catch (IOException e) {
            LOG.debug("cannot write {}", file, e);
        }
    }
}
