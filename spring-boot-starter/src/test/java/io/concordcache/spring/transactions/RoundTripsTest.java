package io.concordcache.spring.transactions;

import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.jcache.ConcordCachingProvider;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.settings.RecordCopier;
import io.concordcache.raft.store.Member;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import reactor.core.publisher.Mono;

/** Counts the round trips for which a client's changing method waits, by the time that it takes over a slow link. */
@Tag("long")
@Timeout(120)
class RoundTripsTest {
    private static final Duration ROUND_TRIP = Duration.ofMillis(40);
    private static final int ATTEMPTS = 3;

    /** A busy host only adds time, so the fastest attempt counts. */
    private static final int MAX_ATTEMPTS = 20;

    private static final Runnable NOTHING = () -> {};

    /** @param unlocked makes the call's changes without an annotation, and so without locking ahead */
    private record Call(String name, Consumer<String> annotated, Consumer<String> unlocked) {}

    private static List<Call> calls(SpringMethods methods, SpringMethods direct, CacheManager manager) {
        Cache prices = manager.getCache("prices");
        Cache pages = manager.getCache("pages");
        Cache tokens = manager.getCache("tokens");
        Consumer<String> put = key -> prices.put(key, "new");
        Consumer<String> evictInTransaction = key -> direct.newTransaction(() -> prices.evict(key));
        return List.of(
                new Call("evict", key -> methods.evict(key, NOTHING), prices::evict),
                new Call("early evict", key -> methods.evictEarly(key, NOTHING), prices::evict),
                new Call("put", key -> methods.put(key, "new", NOTHING), put),
                new Call("noEvictFor", key -> methods.evictUnlessForbidden(key, NOTHING), prices::evict),
                new Call(
                        "Mono",
                        key -> methods.evictMono(key, () -> Mono.just("done")).block(),
                        prices::evict),
                new Call("clear", key -> methods.clear(NOTHING), key -> prices.clear()),
                new Call(
                        "two evictions",
                        methods::evictBoth,
                        key -> direct.newTransaction(() -> {
                            pages.evict(key);
                            prices.evict(key);
                        })),
                new Call("two puts", methods::putBoth, put.andThen(key -> pages.put(key, "new"))),
                new Call(
                        "three caches",
                        methods::changeThreeCaches,
                        put.andThen(pages::evict).andThen(key -> tokens.put(key, "new"))),
                new Call("transactional evict", key -> methods.transactionalEvict(key, NOTHING), evictInTransaction),
                new Call(
                        "transactional clear",
                        key -> methods.transactionalClear(NOTHING),
                        key -> direct.newTransaction(prices::clear)),
                new Call("key from the result", key -> methods.evictByResult(key, NOTHING), evictInTransaction));
    }

    @Test
    void lockingCostsAtMostOneRoundTrip() throws IOException {
        List<Member> ports = LocalCluster.freeMembers("m1", "listen");
        Member server = ports.get(0);
        InetSocketAddress listen =
                new InetSocketAddress(server.host(), ports.get(1).port());
        URI uri = URI.create("concord://" + server.address());
        try (var _ = new DelayingRelay(server.port(), listen.getPort(), ROUND_TRIP);
                var _ = LocalCluster.start(
                        List.of(server), settings -> RecordCopier.with(settings, Map.of("listen", listen)));
                ConcordCachingProvider provider = new ConcordCachingProvider();
                AnnotationConfigApplicationContext context = SpringRulesContract.newContext(
                        provider.getCacheManager(uri, null).unwrap(ConcordCacheManager.class),
                        SpringRulesContract.Defaults.class);
                // Its direct puts must not make the annotated methods ask about an entry's origin.
                AnnotationConfigApplicationContext direct = SpringRulesContract.newContext(
                        context.getBean(ConcordCacheManager.class), SpringRulesContract.Defaults.class)) {
            SoftAssertions softly = new SoftAssertions();
            SpringMethods methods = context.getBean(SpringMethods.class);
            for (Call call : calls(methods, direct.getBean(SpringMethods.class), direct.getBean(CacheManager.class))) {
                // They alternate, because the near caches that hold a key can add a round trip to both.
                long annotated = Long.MAX_VALUE;
                long unlocked = Long.MAX_VALUE;
                for (int i = 0; i < ATTEMPTS || (annotated > unlocked + 1 && i < MAX_ATTEMPTS); i++) {
                    annotated = Math.min(annotated, roundTrips(methods, call.annotated));
                    unlocked = Math.min(unlocked, roundTrips(methods, call.unlocked));
                }
                System.out.println(call.name + ": " + annotated + " round trips instead of " + unlocked);
                softly.assertThat(annotated).as(call.name).isBetween(1L, unlocked + 1);
            }
            softly.assertAll();
        }
    }

    private static long roundTrips(SpringMethods methods, Consumer<String> call) {
        String key = UUID.randomUUID().toString();
        methods.get(key, () -> "old");
        methods.get(key, () -> "old");
        long began = System.nanoTime();
        call.accept(key);
        return (System.nanoTime() - began) / ROUND_TRIP.toNanos();
    }
}
