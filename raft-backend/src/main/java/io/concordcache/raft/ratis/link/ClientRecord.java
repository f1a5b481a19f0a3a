package io.concordcache.raft.ratis.link;

import io.concordcache.raft.store.MemberDiagnostics;
import io.concordcache.raft.wire.Request;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** What the status shows about the client on one connection. Times are nanoseconds of one monotonic clock. Thread-safe. */
public final class ClientRecord {
    private static final long REMEMBERED_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int MAX_TEXT = 40;
    private static final int MAX_CERTIFICATES = 2;

    private Request.@Nullable Introduction introduction;

    private boolean isAwaited;
    private long awaitedSince;

    /** No write waits longer than this for the pending acknowledgement. */
    private long maxWait;

    private long longestDelay;
    private long longestDelayAt;

    /** Keeps a bounded and printable form, because the client chooses the content. */
    public synchronized void introduce(Request.Introduction given) {
        introduction = new Request.Introduction(
                printable(given.client()),
                printable(given.release()),
                given.certificates().stream().limit(MAX_CERTIFICATES).toList());
    }

    private static String printable(String text) {
        return text.substring(0, Math.min(text.length(), MAX_TEXT)).replaceAll("[^\\x20-\\x7e]", "?");
    }

    /** Records that an invalidation was sent, for which writes wait until the lease of this length expires. */
    public synchronized void invalidationSent(long now, long leaseNanos) {
        settleIfExpired(now);
        if (!isAwaited) {
            isAwaited = true;
            awaitedSince = now;
            maxWait = leaseNanos;
        }
    }

    public synchronized void invalidationAcknowledged(long now) {
        settleIfExpired(now);
        if (isAwaited) {
            settle(now);
        }
    }

    private void settleIfExpired(long now) {
        if (isAwaited && now - awaitedSince >= maxWait) {
            settle(awaitedSince + maxWait);
        }
    }

    private void settle(long end) {
        isAwaited = false;
        if (end - awaitedSince >= recentDelay(end)) {
            longestDelay = end - awaitedSince;
            longestDelayAt = end;
        }
    }

    private long recentDelay(long now) {
        return now - longestDelayAt < REMEMBERED_NANOS ? longestDelay : 0;
    }

    synchronized MemberDiagnostics.Connection describe(String address, long now) {
        settleIfExpired(now);
        long millis = TimeUnit.NANOSECONDS.toMillis(Math.max(recentDelay(now), isAwaited ? now - awaitedSince : 0));
        Request.Introduction known = introduction;
        return known == null
                ? new MemberDiagnostics.Connection(null, address, null, millis, List.of())
                : new MemberDiagnostics.Connection(
                        known.client(), address, known.release(), millis, known.certificates());
    }
}
