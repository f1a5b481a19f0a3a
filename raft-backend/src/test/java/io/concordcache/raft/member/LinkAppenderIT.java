package io.concordcache.raft.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.link.Link;
import io.concordcache.raft.store.ReadLevel;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
@Tag("slow")
class LinkAppenderIT {
    /** The stack frames, innermost first, of a thread that sends a body larger than a link's buffer. */
    private static final List<String> SENDS_LARGE = List.of("write", "put", "send");

    private static final int MIN_WRITES = 40;

    /** The writes continue up to this number while no stack sample has shown a large send. */
    private static final int MAX_WRITES = 400;

    /**
     * Ratis notifies appenders under the server's lock, which every leader operation needs. So only as much as the
     * socket accepts at once may be sent there; otherwise a follower that does not read would block the leader.
     */
    @Test
    void theNotifyingThreadSendsNothingLarge() throws Exception {
        String value = "x".repeat(2 << 20);
        try (LocalCluster cluster = LocalCluster.start(3)) {
            MemberStore leader = cluster.store(cluster.leader());
            long cache = TextCache.create(leader);
            AtomicInteger inline = new AtomicInteger();
            AtomicInteger apart = new AtomicInteger();
            CompletableFuture<Integer> writes = CompletableFuture.supplyAsync(() -> {
                int count = 0;
                while (count < MIN_WRITES || (count < MAX_WRITES && inline.get() + apart.get() == 0)) {
                    count++;
                    TextCache.put(leader, cache, "k", value + count);
                }
                return count;
            });
            while (!writes.isDone()) {
                for (Map.Entry<Thread, StackTraceElement[]> thread :
                        Thread.getAllStackTraces().entrySet()) {
                    if (sendsLarge(thread.getValue())) {
                        boolean notifies = Stream.of(thread.getValue())
                                .anyMatch(call -> call.getMethodName().equals("notifyLogAppender"));
                        (notifies ? inline : apart).incrementAndGet();
                    }
                }
            }
            int last = writes.join();
            assertThat(TextCache.get(cluster.follower(), cache, "k", ReadLevel.LINEARIZABLE))
                    .endsWith("x" + last);
            assertThat(inline).hasValue(0);
            assertThat(apart).hasPositiveValue();
        }
    }

    private static boolean sendsLarge(StackTraceElement[] stack) {
        return Stream.of(stack)
                .filter(call -> call.getClassName().equals(Link.class.getName()))
                .limit(SENDS_LARGE.size())
                .map(StackTraceElement::getMethodName)
                .toList()
                .equals(SENDS_LARGE);
    }
}
