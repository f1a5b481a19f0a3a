package io.concordcache.jcache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.store.Member;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import javax.cache.Cache;
import javax.cache.CacheManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An application that keeps running while a majority of its cluster's members lose their data. */
@Tag("slow")
class LostMajorityTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final ConcordCachingProvider provider = new ConcordCachingProvider();
    private final List<Member> members = LocalCluster.freeMembers(3);

    @AfterEach
    void close() {
        provider.close();
    }

    private CompletableFuture<CacheManager> start(int member) {
        URI uri = LocalCluster.memberUri(
                members, members.get(member - 1), "members.away=1s&lost-majority=start-empty&operation-timeout=2s");
        return LocalCluster.inBackground(
                () -> provider.getCacheManager(uri, getClass().getClassLoader()));
    }

    private List<CacheManager> started(int... of) {
        List<CompletableFuture<CacheManager>> starts =
                IntStream.of(of).mapToObj(this::start).toList();
        return starts.stream()
                .map(start -> assertThat(start).succeedsWithin(PATIENCE).actual())
                .toList();
    }

    @Test
    void cachesAreRecreatedEmpty() {
        List<CacheManager> managers = started(1, 2, 3);
        var types = ConcordConfiguration.builder(String.class, Integer.class).build();
        Cache<String, Integer> read = managers.get(2).createCache("read", types);
        Cache<String, Integer> written = managers.get(2).createCache("written", types);
        JCacheFixture.Recorder recorder = new JCacheFixture.Recorder();
        written.registerCacheEntryListener(recorder.configuration(false));
        for (int i = 0; i < 100; i++) {
            read.put("a" + i, i);
            written.put("a" + i, i);
        }
        managers.get(0).close();
        managers.get(1).close();
        List<CacheManager> others = started(1, 2);
        await().atMost(PATIENCE)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(read.get("a1")).isNull());
        written.put("b", 2);
        assertThat(written.get("a1")).isNull();
        assertThat(others.get(0)
                        .getCache("written", String.class, Integer.class)
                        .get("b"))
                .isEqualTo(2);
        others.get(1).getCache("written", String.class, Integer.class).put("b", 3);
        assertThat(written.get("b")).isEqualTo(3);
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(recorder.events).contains("UPDATED b 2->3"));
        assertThat((Object) managers.get(2).getCache("read")).isSameAs(read);
    }
}
