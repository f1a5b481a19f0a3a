package io.concordcache.raft.ratis.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The log rolls over while an fsync begins, with the file semantics of Unix and of Windows. */
@Timeout(60)
class LogSyncerTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @TempDir
    Path directory;

    /** Holds the fsync thread after it has chosen its file, ends that file, and returns the outcomes of this and later fsyncs. */
    private static List<String> rollOverDuringFsync(LogFile file, boolean movesOpenFiles) {
        CompletableFuture<Void> begun = new CompletableFuture<>();
        CompletableFuture<Void> rolledOver = new CompletableFuture<>();
        List<String> outcomes = new CopyOnWriteArrayList<>();
        LogSyncer.Target target = new LogSyncer.Target() {
            @Override
            public LogFile beginSync() {
                boolean first = begun.complete(null);
                rolledOver.join();
                return first ? file : null;
            }

            @Override
            public void done() {
                outcomes.add("durable");
            }

            @Override
            public void failed(IOException cause) {
                outcomes.add("failed");
            }
        };
        LogSyncer forcing = new LogSyncer(target, true, movesOpenFiles);
        try {
            forcing.scheduleSync();
            assertThat(begun).succeedsWithin(TIMEOUT);
            forcing.syncAndClose(file);
        } catch (IOException e) {
            assertThat(movesOpenFiles)
                    .as("only on Windows does the writer fsync")
                    .isFalse();
        } finally {
            rolledOver.complete(null);
            forcing.close();
        }
        await().atMost(TIMEOUT).until(forcing::isTerminated);
        return outcomes;
    }

    /** A failed fsync may have dropped its pages, so a later one that succeeds proves nothing. */
    @Test
    void aFailureThatNoWriteWaitedForFailsTheNextWaiter() {
        List<String> outcomes = new CopyOnWriteArrayList<>();
        LogSyncer.Target target = new LogSyncer.Target() {
            @Override
            public LogFile beginSync() {
                return null;
            }

            @Override
            public boolean hasWaiters() {
                return !outcomes.isEmpty();
            }

            @Override
            public void done() throws IOException {
                if (outcomes.isEmpty()) {
                    outcomes.add("unnoticed");
                    throw new IOException("injected");
                }
                outcomes.add("durable");
            }

            @Override
            public void failed(IOException cause) {
                outcomes.add("failed");
            }
        };
        LogSyncer syncer = new LogSyncer(target, false);
        try {
            syncer.scheduleSync();
            await().atMost(TIMEOUT).until(() -> !outcomes.isEmpty());
            syncer.scheduleAwaitedSync();
            await().atMost(TIMEOUT).untilAsserted(() -> assertThat(outcomes).containsExactly("unnoticed", "failed"));
        } finally {
            syncer.close();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRolloverClosesTheFileWithoutFailingTheFsync(boolean movesOpenFiles) throws IOException {
        LogFile file = LogFile.create(directory.resolve("log"));
        assertThat(rollOverDuringFsync(file, movesOpenFiles)).containsOnly("durable");
        assertThatIOException().isThrownBy(() -> file.append(new byte[1], 0, 1));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aFileThatCannotBeSyncedIsNeverReportedDurable(boolean movesOpenFiles) throws IOException {
        LogFile file = LogFile.create(directory.resolve("log"));
        file.close();
        assertThat(rollOverDuringFsync(file, movesOpenFiles))
                .hasSizeGreaterThan(1)
                .containsOnly("failed");
    }
}
