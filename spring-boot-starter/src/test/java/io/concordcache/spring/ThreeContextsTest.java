package io.concordcache.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.member.LocalCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Three application contexts in one JVM, as in an integration test of an application. */
@Tag("slow")
@Timeout(120)
class ThreeContextsTest {
    @Test
    void contextsThatStartTogetherFormACluster() throws Exception {
        List<String> addresses = LocalCluster.freeMembers("a", "b", "c").stream()
                .map(member -> member.host() + ":" + member.port())
                .toList();
        CyclicBarrier together = new CyclicBarrier(3);
        AtomicInteger computed = new AtomicInteger();
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            List<Future<?>> instances = new ArrayList<>();
            for (String address : addresses) {
                instances.add(threads.submit(() -> Boot.with()
                        .withUserConfiguration(Quotes.Application.class)
                        .withPropertyValues(
                                "concord.members=" + String.join(",", addresses), "concord.member=" + address)
                        .run(context -> {
                            Quotes quotes = context.getBean(Quotes.class);
                            together.await(60, TimeUnit.SECONDS);
                            synchronized (computed) {
                                quotes.quote("tea");
                                computed.addAndGet(quotes.asked());
                            }
                            together.await(60, TimeUnit.SECONDS);
                        })));
            }
            for (Future<?> instance : instances) {
                instance.get(90, TimeUnit.SECONDS);
            }
        } finally {
            threads.shutdownNow();
        }
        assertThat(computed).hasValue(1);
    }
}
