package io.concordcache.raft.ratis.log;

import io.concordcache.raft.files.DurableFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Delays each fsync of the log files below a directory. One instance at a time per JVM. */
public final class SlowDisk implements AutoCloseable {

    private final CountDownLatch closed = new CountDownLatch(1);

    private volatile boolean hasDelayed;

    public SlowDisk(Path root, Duration latency) {
        this(root, "log_", latency);
    }

    /** Delays the files whose names have this prefix instead. */
    public SlowDisk(Path root, String prefix, Duration latency) {
        DurableFiles.observe(path -> {
            if (path.startsWith(root) && path.getFileName().toString().startsWith(prefix)) {
                hasDelayed = true;
                try {
                    var _ = closed.await(latency.toNanos(), TimeUnit.NANOSECONDS);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            }
        });
    }

    public boolean hasDelayed() {
        return hasDelayed;
    }

    @Override
    public void close() {
        DurableFiles.observe(null);
        closed.countDown();
    }
}
