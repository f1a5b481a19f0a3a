package io.concordcache.raft.ratis.link;

import io.concordcache.raft.store.admin.MemberDiagnostics;
import io.concordcache.raft.wire.StatusRequest;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** What a member knows about the client on one connection, mostly for the status. Times are nanoseconds of one monotonic clock. Thread-safe. */
public final class ClientRecord {
    private static final long REMEMBERED_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int MAX_TEXT = 40;
    private static final int MAX_CERTIFICATES = 2;

    private StatusRequest.@Nullable Introduction introduction;

    private volatile boolean checksGuards;

    /** When each unacknowledged invalidation was sent, by its number, oldest first. */
    private final Map<Long, Long> awaited = new LinkedHashMap<>();

    /** No write waits longer than this for an acknowledgement. */
    private long maxWait;

    private long longestDelay;
    private long longestDelayAt;

    /** Keeps a bounded and printable form, because the client chooses the content. */
    public synchronized void introduce(StatusRequest.Introduction given) {
        introduction = new StatusRequest.Introduction(
                printable(given.client()),
                printable(given.release()),
                given.certificates().stream().limit(MAX_CERTIFICATES).toList());
    }

    /** Records the client's release, also if it has no role yet. Release 0.7.0 is the only one that connects and ignores query guards. */
    public void setRelease(String release) {
        checksGuards = !release.equals("0.7.0");
    }

    /** Returns whether the client is known to check query guards before it serves a query result. */
    public boolean checksGuards() {
        return checksGuards;
    }

    private static String printable(String text) {
        return text.substring(0, Math.min(text.length(), MAX_TEXT)).replaceAll("[^\\x20-\\x7e]", "?");
    }

    /** Records that an invalidation was sent, for which writes wait until the lease of this length expires. */
    public synchronized void invalidationSent(long number, long now, long leaseNanos) {
        settleExpired(now);
        awaited.put(number, now);
        maxWait = leaseNanos;
    }

    /** Records the acknowledgement of one invalidation, or of all if the number is 0, which releases the lease. */
    public synchronized void invalidationAcknowledged(long number, long now) {
        settleExpired(now);
        if (number == 0) {
            awaited.values().forEach(since -> settle(since, now));
            awaited.clear();
        }
        Long since = awaited.remove(number);
        if (since != null) {
            settle(since, now);
        }
    }

    private void settleExpired(long now) {
        for (Iterator<Long> each = awaited.values().iterator(); each.hasNext(); ) {
            long since = each.next();
            if (now - since < maxWait) {
                return;
            }
            each.remove();
            settle(since, since + maxWait);
        }
    }

    private void settle(long since, long end) {
        if (end - since >= recentDelay(end)) {
            longestDelay = end - since;
            longestDelayAt = end;
        }
    }

    private long recentDelay(long now) {
        return now - longestDelayAt < REMEMBERED_NANOS ? longestDelay : 0;
    }

    synchronized MemberDiagnostics.Connection describe(String address, long now) {
        settleExpired(now);
        long pending = awaited.isEmpty() ? 0 : now - awaited.values().iterator().next();
        long millis = TimeUnit.NANOSECONDS.toMillis(Math.max(recentDelay(now), pending));
        StatusRequest.Introduction known = introduction;
        return known == null
                ? new MemberDiagnostics.Connection(null, address, null, millis, List.of())
                : new MemberDiagnostics.Connection(
                        known.client(), address, known.release(), millis, known.certificates());
    }
}
