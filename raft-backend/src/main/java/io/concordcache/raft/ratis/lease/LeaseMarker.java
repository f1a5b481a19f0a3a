package io.concordcache.raft.ratis.lease;

import io.concordcache.raft.files.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells the next run of a member that clients may hold leases of which it does not know. */
public interface LeaseMarker {
    /** The marker of a member whose state does not survive a restart. */
    LeaseMarker NONE = new LeaseMarker() {
        @Override
        public @Nullable Duration read() {
            return null;
        }

        @Override
        public boolean write(Duration longest) {
            return true;
        }

        @Override
        public void delete() {}
    };

    /** Returns the longest lease of the previous run, zero if that is unknown, or null if there is no marker. */
    @Nullable
    Duration read();

    /** Returns false if the marker cannot be stored. */
    boolean write(Duration longest);

    void delete();

    /** Returns the marker in this data directory. */
    static LeaseMarker in(Path directory) {
        return new MarkerFile(directory.resolve("client-leases"));
    }

    /** A file that holds the duration in nanoseconds. */
    record MarkerFile(Path file) implements LeaseMarker {
        private static final Logger LOG = LoggerFactory.getLogger(LeaseMarker.class);

        @Override
        public @Nullable Duration read() {
            try {
                return Files.exists(file)
                        ? Duration.ofNanos(Long.parseLong(Files.readString(file).strip()))
                        : null;
            } catch (IOException | NumberFormatException e) {
                LOG.debug("cannot read the lease marker file; assuming the current lease duration", e);
                return Duration.ZERO;
            }
        }

        @Override
        public boolean write(Duration longest) {
            try {
                DurableFiles.replace(file, String.valueOf(longest.toNanos()).getBytes(StandardCharsets.UTF_8));
                return true;
            } catch (IOException e) {
                LOG.debug("cannot write the lease marker file; refusing client leases", e);
                return false;
            }
        }

        @Override
        public void delete() {
            try {
                Files.deleteIfExists(file);
            } catch (IOException e) {
                LOG.debug("cannot delete the lease marker file; the next start will wait one lease period", e);
            }
        }
    }
}
