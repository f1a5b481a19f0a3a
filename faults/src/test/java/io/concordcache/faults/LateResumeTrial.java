package io.concordcache.faults;

import io.concordcache.faults.operator.ListenerFault;
import io.concordcache.faults.operator.ListenerRun;
import io.concordcache.raft.cluster.Skew;
import io.concordcache.raft.wire.ChangeCursor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Pauses the follower that serves a listener of a {@link ListenerRun}. After the loss of a leader, the skipped entry would be the first
 * of a new term, which has no events. A loss with a reported gap does not count as caught.
 */
public final class LateResumeTrial implements CanaryTrial {
    private static final int MAX_ATTEMPTS = 10;

    /** Returns the position after the next log entry. Instrumented clients call this. */
    public static @Nullable ChangeCursor skipEntry(@Nullable ChangeCursor cursor) {
        return cursor == null
                ? null
                : new ChangeCursor(cursor.cluster(), cursor.index(), cursor.stamp(), Integer.MAX_VALUE);
    }

    @Override
    public CanaryRun.Result run(Canary canary, long seed, long seconds, Path output) throws IOException {
        long began = System.nanoTime();
        Path agent = Skew.standaloneAgent(
                Canary.Agent.class, Files.createDirectories(output).toAbsolutePath());
        ListenerRun.Result result = ListenerRun.run(
                new ListenerRun.Settings(
                        seed,
                        Collections.nCopies(MAX_ATTEMPTS, ListenerFault.PAUSE_SERVER),
                        seconds,
                        ListenerRun.DEFAULT_RATE,
                        List.of("-javaagent:" + agent + "=" + canary.name())),
                output);
        CanaryRun.Outcome outcome = CanaryRun.Outcome.NOTHING_FOUND;
        if (!result.failure().isEmpty()) {
            System.out.println("  " + result.failure());
            outcome = result.hasWrongEvents() ? CanaryRun.Outcome.CAUGHT : CanaryRun.Outcome.ERROR;
        }
        return new CanaryRun.Result(
                outcome, result.faults(), result.puts(), TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - began));
    }
}
