package io.concordcache.raft.tls;

import io.concordcache.raft.log.DaemonThreads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Detects changes to files by polling. It reports a change only once the files have settled, because several files are
 * rarely replaced at the same moment. Not thread-safe.
 */
public final class FileChangeDetector {
    /** The polling interval. */
    public static final long LOOK_MILLIS = 1000;

    private final List<Path> files;
    /** The attributes of the files when they were last read, valid or not. */
    private List<Stamp> read;
    /** The attributes at the last poll. */
    private List<Stamp> seen;

    private record Stamp(Object time, long size, Object key) {}

    /** Runs a task at the polling interval on a thread of this name, until the returned executor is shut down. */
    public static ScheduledExecutorService startPolling(String threadName, Runnable look) {
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(DaemonThreads.named(threadName));
        var _ = timer.scheduleWithFixedDelay(look, LOOK_MILLIS, LOOK_MILLIS, TimeUnit.MILLISECONDS);
        return timer;
    }

    /** Creates a watch. Call this before reading the files. */
    public FileChangeDetector(List<Path> files) {
        this.files = List.copyOf(files);
        read = stamps();
        seen = read;
    }

    /** Polls the files. Returns true once per change, at the first poll that finds no further change. */
    public boolean hasChanged() {
        List<Stamp> now = stamps();
        boolean settled = now.equals(seen);
        seen = now;
        if (!settled || now.equals(read)) {
            return false;
        }
        read = now;
        return true;
    }

    private List<Stamp> stamps() {
        List<Stamp> stamps = new ArrayList<>();
        for (Path file : files) {
            try {
                BasicFileAttributes is = Files.readAttributes(file, BasicFileAttributes.class);
                stamps.add(new Stamp(is.lastModifiedTime(), is.size(), String.valueOf(is.fileKey())));
            } catch (IOException e) {
                stamps.add(new Stamp("", -1, "gone"));
            }
        }
        return stamps;
    }
}
